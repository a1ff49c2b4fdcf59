import type { Semaphore } from "../../../base/concurrency.ts";
import { type Backoff, backoffPause, messageOf, type Millis } from "../../../base/mod.ts";
import { sleep } from "../../../base/wait.ts";
import { FileError } from "../../../formats/file_text.ts";
import { reportReadAgain } from "../../../steps/read_again.ts";
import { type SourceContext, StepUnavailableError } from "../../../steps/step.ts";
import { countUnreadBytes, LOG_LIMITS, nextLookAt, nextRead, statusOf } from "./core/mod.ts";
import type { FollowedLog } from "./followed_log.ts";
import type { LogFolder } from "./log_folder.ts";
import type { LogPusher } from "./log_pusher.ts";
import type { LogWatcher, LookResult } from "./log_watcher.ts";
import type { PollSchedule } from "./poll_schedule.ts";

export type LogFollowerOptions = {
  readonly partition: number;
  readonly log: FollowedLog;
  readonly folder: LogFolder;
  readonly watcher: LogWatcher;
  readonly pusher: LogPusher;
  readonly polls: PollSchedule;
  /** Limits the logs that have read records and wait for room. */
  readonly slots: Semaphore;
  readonly context: SourceContext;
  /** Ends the run. The follower aborts it when one of its loops ends. */
  readonly abort: AbortController;
};

const RETRY: Backoff = { initial: 50, max: 2_000 };
/** A rotation takes a moment, so the first retries after it are quick. */
const QUICK_RETRIES = 500;
const QUICK_RETRY_MS: Millis = 2;
/** Time for which a job waits for a rotation to settle. Its next run reads the rest. */
const JOB_WAIT_MS: Millis = 2 * LOG_LIMITS.restMs;

/** Wakes a loop, also if it is not waiting yet. */
class Alarm {
  #ringing = Promise.withResolvers<void>();

  readonly ring = (): void => this.#ringing.resolve();

  async wait(): Promise<void> {
    await this.#ringing.promise;
    this.#ringing = Promise.withResolvers();
  }
}

/** The driver of one log. One loop watches its files while the other waits for room, so a slow sink misses no rotation. */
export class LogFollower {
  readonly #toLook = new Alarm();
  readonly #toPush = new Alarm();
  /** Other logs that wait for a search. */
  readonly #requests: (() => void)[] = [];
  /** Why the last look has failed. */
  #failure: string | undefined;
  #warning: string | undefined;
  /** The largest backlog that a job has seen. */
  #totalBytes = 0;

  constructor(private readonly options: LogFollowerOptions) {}

  /** Throws when the run is aborted. */
  async run(): Promise<void> {
    const { log, folder, abort, partition, context: { status } } = this.options;
    abort.signal.addEventListener("abort", this.#toLook.ring);
    abort.signal.addEventListener("abort", this.#toPush.ring);
    const loops = [this.#lookLoop(), this.#pushLoop()];
    try {
      await Promise.race(loops);
    } finally {
      const isStopped = abort.signal.aborted;
      abort.abort();
      await Promise.allSettled(loops);
      await folder.close();
      for (const resolve of this.#requests.splice(0)) resolve();
      status.report({ kind: "wait", key: partition, text: undefined });
      if (log.settings.lifetime === "endless") {
        status.report({ kind: "warning", key: partition, text: undefined });
        if (isStopped) reportReadAgain(status, partition, undefined);
      }
    }
  }

  requestSearch(): Promise<void> {
    if (this.options.abort.signal.aborted) return Promise.resolve();
    this.#toLook.ring();
    return new Promise((resolve) => this.#requests.push(resolve));
  }

  async #lookLoop(): Promise<void> {
    const { abort: { signal }, context: { timers } } = this.options;
    for (let retries = 0;;) {
      signal.throwIfAborted();
      const requestCount = this.#requests.length;
      const result = await this.#look(requestCount > 0, retries);
      const isAnswered = result === "done" || this.#failure !== undefined;
      if (isAnswered) this.#requests.splice(0, requestCount).forEach((resolve) => resolve());
      this.#toPush.ring();
      retries = result === "done" ? 0 : retries + 1;
      const pauseMs = result === "again" ? QUICK_RETRY_MS : backoffPause(RETRY, retries);
      await (result === "done" ? this.#waitForChange() : sleep(timers, pauseMs, signal));
    }
  }

  /** On a node, a failure does not end the run since that would close files with unread lines. */
  async #look(mustSearch: boolean, retries: number): Promise<LookResult> {
    const { log: { settings }, watcher } = this.options;
    try {
      const result = await watcher.look(mustSearch);
      if (result === "again" && retries >= QUICK_RETRIES) {
        throw new FileError("is renamed or truncated whenever it is read; rotate it less often");
      }
      this.#failure = undefined;
      return result;
    } catch (error) {
      const problem = error instanceof FileError ? error.about(settings.name) : undefined;
      if (settings.lifetime !== "endless") {
        throw problem ? new StepUnavailableError(problem) : error;
      }
      this.#failure = problem?.text ?? messageOf(error);
      return "later";
    }
  }

  async #waitForChange(): Promise<void> {
    const { log: { state, settings }, watcher, polls, context: { clock, timers } } = this.options;
    const isPending = state.atPath === "taken" || state.atPath === "undecided";
    const waitMs = Math.min(
      nextLookAt(settings, state) - clock.monotonic(),
      isPending ? LOG_LIMITS.restMs : Infinity,
    );
    const cancel = waitMs === Infinity
      ? undefined
      : timers.after(Math.max(0, waitMs) + 1, this.#toLook.ring);
    // A job reads what was there at its start, or a busy log would never let it end.
    const stopPolls = settings.lifetime === "endless"
      ? polls.watch((checksAll) => watcher.poll(checksAll), this.#toLook.ring)
      : undefined;
    await this.#toLook.wait();
    cancel?.();
    await stopPolls?.();
  }

  async #pushLoop(): Promise<void> {
    const { log, folder, pusher, slots, abort: { signal } } = this.options;
    for (let storedKey = -1;;) {
      signal.throwIfAborted();
      const { state } = log;
      const hasTask = nextRead(log.settings, state) !== undefined;
      // New files are stored before the wait for a slot, so that their loss during a stop is noticed.
      const newestKey = state.files.at(-1)?.key ?? -1;
      if (state.atPath !== "unknown" && (!hasTask || newestKey !== storedKey)) await pusher.store();
      storedKey = newestKey;
      this.#showStatus();
      if (hasTask) {
        await slots.run(() => pusher.pushNext());
        if (folder.needsLook(log.state)) this.#toLook.ring();
      } else if (state === log.state && this.#hasJobEnded()) return;
      else await this.#toPush.wait();
    }
  }

  #showStatus(): void {
    const { log: { settings, state }, partition: key, context: { status } } = this.options;
    const { problem = this.#failure, warning } = statusOf(settings, state);
    if (warning !== this.#warning) {
      status.report({ kind: "warning", code: "line_incomplete", key, text: warning });
    }
    this.#warning = warning;
    if (settings.lifetime === "endless") {
      status.report({ kind: "wait", key, text: problem, failureKind: "input_file" });
    } else this.#showProgress(countUnreadBytes(state));
  }

  #showProgress(unreadBytes: number): void {
    const { partition, context: { status } } = this.options;
    this.#totalBytes = Math.max(this.#totalBytes, unreadBytes);
    status.setProgress(partition, this.#totalBytes - unreadBytes, this.#totalBytes);
  }

  /** Throws if the log cannot be read. */
  #hasJobEnded(): boolean {
    const { log: { settings, state } } = this.options;
    if (settings.lifetime === "endless" || state.atPath === "unknown") return false;
    if (state.files.some(({ phase }) => phase.kind === "missing" && phase.cause === "change")) {
      return false;
    }
    const { problem, isSettling } = statusOf(settings, state);
    if (problem !== undefined) throw new StepUnavailableError(problem);
    const isWaiting = isSettling || state.atPath === "undecided";
    return !isWaiting || state.observedAt - state.startedAt >= JOB_WAIT_MS;
  }
}
