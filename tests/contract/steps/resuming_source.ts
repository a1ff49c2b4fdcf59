import { Buffer } from "node:buffer";
import { systemClock } from "../../../lib/base/system.ts";
import { findStep, openSource } from "../../../lib/engine/catalog/mod.ts";
import { testContext } from "../../../lib/steps/fixtures_test.ts";
import {
  ON_NODE,
  type Progress,
  type Push,
  type ResumePoint,
  StageNotices,
} from "../../../lib/steps/mod.ts";
import { uniqueName } from "../../support/shared_servers.ts";
import { until } from "../../support/until.ts";

/** Runs a source of records `{ id }` as a node does: its position and its notices survive a restart. */
export class ResumingSource implements AsyncDisposable {
  /** The records of all runs. */
  readonly ids: number[] = [];
  /** The notices of vanished input, by key. */
  readonly notices = new Map<string, string>();
  committed: ResumePoint | undefined;
  readonly #pipelineId: string = uniqueName();
  #status: StageNotices | undefined;
  #abort: AbortController = new AbortController();
  #running: Promise<void> = Promise.resolve();
  #error: unknown;

  constructor(
    private readonly name: string,
    private readonly options: object,
    private readonly folder: string,
  ) {}

  get isWaitingForTransaction(): boolean {
    return /transaction/.test(this.#status?.wait?.reason ?? "");
  }

  start(): void {
    const { signal } = this.#abort = new AbortController();
    const status = this.#status = new StageNotices(systemClock, {
      store: (key, text) => {
        this.notices.set(key, text);
        return Promise.resolve();
      },
    });
    const push: Push = (records) => {
      for (const { sequence, position, payload } of records) {
        // A node drops a record whose number it knows.
        if (sequence <= this.#offset) continue;
        this.ids.push(JSON.parse(Buffer.from(payload).toString()).id);
        this.committed = { sequence, position };
      }
      return Promise.resolve();
    };
    const progress: Progress = {
      usedUpTo: this.#offset,
      rebase: () => {},
      committed: () => ({ offset: this.#offset, position: this.committed?.position }),
      mark: (position) => void (this.committed = { sequence: this.#offset, position }),
    };
    const context = testContext({
      pipelineId: this.#pipelineId,
      folder: this.folder,
      mode: ON_NODE,
      status,
    });
    const source = openSource(findStep("source", this.name)!, this.options, context);
    this.#error = undefined;
    this.#running = source.run({ partition: 0, from: this.committed, push, signal, progress })
      .catch((error: unknown) => void (this.#error = error));
  }

  /** Throws if the run has failed. */
  has(id: number): boolean {
    if (this.#error !== undefined) throw this.#error;
    return this.ids.includes(id);
  }

  async waitFor(id: number): Promise<void> {
    await until(`record ${id}`, () => this.has(id) || undefined, {
      state: () => `read: ${this.ids}; wait: ${this.#status?.wait?.reason}`,
    });
  }

  async readUpTo(id: number): Promise<void> {
    this.start();
    await this.waitFor(id).finally(() => this.stop());
  }

  async stop(): Promise<void> {
    this.#abort.abort();
    await this.#running;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  get #offset(): bigint {
    return this.committed?.sequence ?? 0n;
  }
}
