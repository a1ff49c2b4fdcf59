import { STEP_LIMITS } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import { CutoverRefused } from "./apply.ts";
import type { Move } from "./move.ts";

/** Notices writes by the changes that the pipeline reads, so other tables and databases do not count. */
export class WriteWatch implements Disposable {
  readonly offset: bigint | undefined;
  /** Aborted by the first change that is seen. */
  readonly signal: AbortSignal;
  readonly #written = new AbortController();
  readonly #stopped = new AbortController();
  readonly #startMs: number;

  /** The mirror has caught up. */
  constructor(private readonly move: Move) {
    this.offset = move.pipeline.offset();
    this.signal = AbortSignal.any([move.signal, this.#written.signal]);
    this.#startMs = move.clock.monotonic();
    move.pipeline.nextChange(this.#stopped.signal)
      .then(
        (table) => this.#written.abort(this.#refusal([`table ${table} has changed`])),
        () => {},
      );
  }

  /** Throws if the source has been written to since the start, or is about to be. */
  async confirm(): Promise<void> {
    const { origin, pipeline, tables, clock, timers, report } = this.move;
    report("checking that the source is no longer written to");
    const leftMs = this.#startMs + STEP_LIMITS.cutoverQuietMs - clock.monotonic();
    if (leftMs > 0) await sleep(timers, leftMs, this.signal);
    // First: a transaction that ends after this is in the log that is then awaited.
    const writers = await origin.writers(tables);
    if (writers.length > 0) throw this.#refusal(writers);
    const written = Promise.withResolvers<void>();
    this.signal.addEventListener("abort", () => written.resolve());
    this.signal.throwIfAborted();
    await Promise.race([
      this.move.catchUp(tables.slice(-1).map((it) => it.sqlName)),
      written.promise,
    ]);
    this.signal.throwIfAborted();
    if (pipeline.offset() !== this.offset) {
      throw this.#refusal([`\`tap ${this.move.pipelineId}\` shows the changes`]);
    }
  }

  [Symbol.dispose](): void {
    this.#stopped.abort();
  }

  #refusal(signs: readonly string[]): CutoverRefused {
    return new CutoverRefused(
      signs.map((sign) =>
        `the source is still written to: ${sign}; stop the application, its jobs and other writers`
      ),
    );
  }
}
