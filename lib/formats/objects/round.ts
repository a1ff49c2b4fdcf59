/** The objects that a sink has open at one time, from their first record until all are written. */
import { backoffPause, type Cancel, type Millis } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import { held, type Hold } from "../../steps/hold.ts";
import {
  findFailureKind,
  PermanentError,
  type SinkContext,
  type StepResult,
} from "../../steps/step.ts";
import { type Content, spoolContent } from "./content.ts";
import { OpenObjects } from "./open_objects.ts";

/** One attempt to write an object under a new name. A repetition must not write it a second time. */
export type Put = (content: Content, signal: AbortSignal) => Promise<void>;

export type RoundOptions = {
  readonly context: SinkContext;
  readonly everyMs: Millis;
  /** The round before it, which is written first. */
  readonly after: Promise<void> | undefined;
  readonly putterOf: (target: string) => Put;
  /** Called when it starts to fail. */
  readonly onFailure: () => void;
};

const [MIN_RETRY_MS, MAX_RETRY_MS] = [100, 5_000];
const DISK_RETRY_MS = 10_000;

export class Round implements Hold {
  readonly objects: OpenObjects;
  readonly ended: Promise<void>;
  readonly result: StepResult = held(this);
  state: Hold["state"] = "pending";
  /** Whether it takes records. */
  isOpen = true;
  /** Of the last attempt, if that has failed. */
  error: Error | undefined;
  readonly #flushed = Promise.withResolvers<void>();
  readonly #abort = new AbortController();
  readonly #cancelTimer: Cancel;
  readonly #closesAt: Millis;
  readonly #notice = Symbol();
  #isRetired = false;

  constructor(private readonly options: RoundOptions) {
    const { context: { clock, timers, spoolDir }, everyMs } = options;
    this.objects = new OpenObjects(spoolDir);
    this.#closesAt = clock.monotonic() + everyMs;
    this.#cancelTimer = timers.after(everyMs, () => this.flush());
    this.ended = this.#run(options.after);
  }

  get stageId(): string {
    return this.options.context.stageId;
  }

  get remainingMs(): Millis {
    return this.isOpen ? this.#closesAt - this.options.context.clock.monotonic() : 0;
  }

  flush(): void {
    this.isOpen = false;
    this.#cancelTimer();
    this.#flushed.resolve();
  }

  abandon(): void {
    this.flush();
    this.#abort.abort();
  }

  /** The sink was changed or removed, perhaps because it fails: the next failure is the last. */
  retire(): void {
    this.#isRetired = true;
    if (this.state === "failing") this.abandon();
    else this.flush();
  }

  async #run(after: Promise<void> | undefined): Promise<void> {
    const { objects, options: { putterOf, context } } = this;
    const { signal } = this.#abort;
    await Promise.all([this.#flushed.promise, after]);
    let writtenCount = 0;
    try {
      for (const object of objects.byKey.values()) {
        if (object.bytes === 0) continue;
        const put = putterOf(object.target);
        await this.#retry(async () => {
          const content = await spoolContent(objects.encode(object), context.spoolDir, signal);
          await this.#retry(() => put(content, signal), MAX_RETRY_MS).finally(content.close);
        }, DISK_RETRY_MS);
        writtenCount++;
      }
      this.state = "written";
    } catch {
      this.state = "lost";
      if (writtenCount > 0) this.#warnOfRepeats(writtenCount);
    }
    context.status.report({ kind: "wait", key: this.#notice, text: undefined });
    this.error = undefined;
    await objects.close().catch(() => {});
    objects.byKey.clear();
  }

  #warnOfRepeats(count: number): void {
    const warning =
      `the records of ${count} ${count === 1 ? "object" : "objects"} are written a second ` +
      "time: a stop or an edit came while the sink could not write the others of the same interval";
    this.options.context.status.report({
      kind: "warning",
      code: "records_sent_again",
      isEvent: true,
      key: Symbol(),
      text: warning,
    });
  }

  async #retry(attempt: () => Promise<void>, maxPauseMs: Millis): Promise<void> {
    const { context, onFailure } = this.options;
    const { status, timers, pipelineId, stageId, redact = String } = context;
    const { signal } = this.#abort;
    for (let attempts = 1;; attempts++) {
      const pauseMs = backoffPause({ initial: MIN_RETRY_MS, max: maxPauseMs }, attempts);
      try {
        signal.throwIfAborted();
        await attempt();
        [this.state, this.error] = ["pending", undefined];
        return status.report({ kind: "wait", key: this.#notice, text: undefined });
      } catch (thrown) {
        if (signal.aborted || this.#isRetired) throw thrown;
        const error = thrown as Error;
        if (error.message !== this.error?.message) {
          const fields = { pipeline: pipelineId, stage: stageId, error: error.message };
          context.logger.warn("cannot write an object; retrying", fields);
        }
        [this.state, this.error] = ["failing", error];
        status.report({
          kind: "wait",
          key: this.#notice,
          text: redact(error.message),
          failureKind: findFailureKind(error),
          isPermanent: error instanceof PermanentError,
        });
        onFailure();
      }
      await sleep(timers, pauseMs, signal);
      await context.refresh?.().catch(() => {});
    }
  }
}
