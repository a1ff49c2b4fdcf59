import { Buffer } from "node:buffer";
import { until } from "../../../../tests/support/until.ts";
import { systemClock } from "../../../base/system.ts";
import { testContext } from "../../../steps/fixtures_test.ts";
import { type OpenSource, openSource } from "../../../engine/catalog/open_step.ts";
import { POSTGRES_CHANGES } from "../changes_source.ts";
import { StageNotices } from "../../../steps/stage_notices.ts";
import {
  IN_TRIAL,
  ON_NODE,
  type Progress,
  type ResumePoint,
  type SourceKind,
  type SourceRecord,
} from "../../../steps/step.ts";

/** A source of changes in a pipeline that finishes each record at once, unless `isHeld`. */
export class TestChanges implements AsyncDisposable {
  readonly status = new StageNotices(systemClock);
  records: SourceRecord[] = [];
  committed: ResumePoint | undefined;
  isHeld = false;
  onRecords: () => void = () => {};
  #stop = new AbortController();
  #running: Promise<void> = Promise.resolve();
  #error: Error | undefined;

  constructor(
    readonly pipelineId: string,
    public options: object,
    private readonly kind: SourceKind = POSTGRES_CHANGES as SourceKind,
  ) {}

  open(endsWithInput: boolean): OpenSource {
    const { pipelineId, status } = this;
    const context = testContext({ pipelineId, status, mode: endsWithInput ? IN_TRIAL : ON_NODE });
    return openSource(this.kind, this.options, context);
  }

  /** Reads what is there, and returns it as lines. */
  async read(): Promise<string[]> {
    this.start(true);
    await this.#running;
    if (this.#error !== undefined) throw this.#error;
    return this.lines;
  }

  start(endsWithInput = false): void {
    [this.records, this.#stop, this.#error] = [[], new AbortController(), undefined];
    const commit = (position: Uint8Array) => {
      const sequence = this.records.at(-1)?.sequence ?? this.committed?.sequence ?? 0n;
      if (!this.isHeld) this.committed = { sequence, position };
    };
    const push = (records: Iterable<SourceRecord>) => {
      this.records.push(...records);
      this.onRecords();
      return Promise.resolve(commit(this.records.at(-1)!.position));
    };
    const progress: Progress = {
      usedUpTo: 0n,
      rebase: () => {},
      committed: () => ({
        offset: this.committed?.sequence ?? 0n,
        position: this.committed?.position,
      }),
      mark: commit,
    };
    const read = { partition: 0, from: this.committed, push, signal: this.#stop.signal, progress };
    this.#running = this.open(endsWithInput).run(read)
      .catch((error: Error) => void (this.#error = error));
  }

  /** Such as `insert orders {"id":1}`. */
  get lines(): string[] {
    return this.records.map(({ metadata, payload }) =>
      `${metadata?.get("op")} ${metadata?.get("table")} ${Buffer.from(payload)}`
    );
  }

  waitFor(count: number): Promise<string[]> {
    return until(`${count} changes`, () => {
      if (this.#error !== undefined) throw this.#error;
      return this.records.length >= count ? this.lines : undefined;
    }, { state: () => this.lines.join("\n") });
  }

  async stop(): Promise<void> {
    this.#stop.abort();
    await this.#running;
  }

  cleanUp(): Promise<string | undefined> {
    return this.open(true).use((it) => it.cleanUp(new AbortController().signal));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
    if (this.kind.remoteState !== undefined) await this.cleanUp().catch(() => {});
  }
}
