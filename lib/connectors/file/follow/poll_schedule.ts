import type { Cancel, Millis, Timers } from "../../../base/mod.ts";
import { FILE_LIMITS } from "../limits.ts";

/** Returns whether the log has changed. `checksAll`: see `LogFolder.hasChanged`. */
export type Poll = (checksAll: boolean) => Promise<boolean>;

const FIRST_POLL_MS: Millis = 25;
const ROUND_MS: Millis = 1_000;
const MAX_ROUND_MS: Millis = 5_000;
/** The number of rounds between two polls of rotated files that have long been quiet. */
const FULL_ROUNDS = 10;

/**
 * Polls the logs of a source: one that has just changed often, and all quiet ones together. Events are no
 * alternative: network file systems send none, and Deno compares each event with every watched folder.
 */
export class PollSchedule {
  readonly #quiet = new Set<(checksAll: boolean) => Promise<void>>();
  #cancelRound: Cancel | undefined;
  #roundCount = 0;

  constructor(private readonly timers: Timers) {}

  /** The longest time between two polls of a log. */
  get intervalMs(): Millis {
    const ms = this.#quiet.size / FILE_LIMITS.logPollsPerSecond * 1_000;
    return Math.min(MAX_ROUND_MS, Math.max(ROUND_MS, ms));
  }

  /** Polls until the log has changed or the poll fails. The returned function ends that, and waits for an open poll. */
  watch(poll: Poll, onChange: () => void): () => Promise<void> {
    let isWatching = true;
    let polling: Promise<void> | undefined;
    let cancelTimer: Cancel;
    const check = (checksAll: boolean): Promise<void> =>
      polling = poll(checksAll).then((hasChanged) => hasChanged ? onChange() : undefined, onChange);
    const checkAfter = (pauseMs: Millis): void => {
      if (!isWatching) return;
      if (pauseMs >= ROUND_MS) {
        this.#quiet.add(check);
        return this.#scheduleRound();
      }
      const next = (): void => checkAfter(2 * pauseMs);
      cancelTimer = this.timers.after(pauseMs, () => void check(false).then(next));
    };
    checkAfter(FIRST_POLL_MS);
    return async () => {
      isWatching = false;
      cancelTimer();
      this.#quiet.delete(check);
      if (this.#quiet.size === 0) {
        this.#cancelRound?.();
        this.#cancelRound = undefined;
      }
      await polling;
    };
  }

  #scheduleRound(): void {
    if (this.#quiet.size === 0) return;
    this.#cancelRound ??= this.timers.after(this.intervalMs, () => void this.#runRound());
  }

  async #runRound(): Promise<void> {
    const own = this.#cancelRound;
    const checksAll = ++this.#roundCount % FULL_ROUNDS === 0;
    for (const check of [...this.#quiet]) if (this.#quiet.has(check)) await check(checksAll);
    if (this.#cancelRound === own) this.#cancelRound = undefined;
    this.#scheduleRound();
  }
}
