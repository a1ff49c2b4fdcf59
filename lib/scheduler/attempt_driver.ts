import {
  ConveyorError,
  formatDuration,
  messageOf,
  type Millis,
  STOP_GRACE_MS,
} from "../base/mod.ts";
import { pollUntil, sleep, waitAtMost } from "../base/wait.ts";
import { appendToLog, type EndAttempt, type Job, jobIdOf, type Run } from "../cluster/state/mod.ts";
import type { SchedulerOptions } from "./options.ts";
import type { AttemptResult, RunListener, RunProcess } from "./run_host.ts";

const RETRY_MS: Millis = 250;
/** A renewal also carries the progress. */
const MAX_RENEWAL_MS: Millis = 2_000;
const RENEWALS_PER_LEASE = 5;
/** A process that has not ended this long after it was asked to is killed. */
const KILL_AFTER_MS: Millis = 3_000;
const TRANSIENT: readonly string[] = [
  "unavailable",
  "outcome_unknown",
  "deadline_exceeded",
  "resource_exhausted",
];

/** One attempt on this node, from its claim to the command that ends it. */
export class AttemptDriver implements RunListener {
  /** Resolves with whether the claim has won. Never rejects. */
  readonly ended: Promise<boolean>;
  /** Set once the claim has won. */
  directoryId: string | undefined;
  readonly #key: { readonly jobId: string; readonly attemptId: string };
  #process: RunProcess | undefined;
  #startedAt: Millis = Infinity;
  #timeoutMs: Millis = Infinity;
  /** Why this node has asked the process to end. */
  #stop: { readonly reason: string; readonly isFailure: boolean } | undefined;
  #progress: Pick<Run["report"], "finished" | "share"> = { finished: 0, share: undefined };
  #log = "";
  #letterCount = 0;
  /** Set when the attempt makes no more proposals. */
  #isOver = false;

  constructor(private readonly options: SchedulerOptions, job: Job) {
    this.#key = { jobId: jobIdOf(job), attemptId: options.createAttemptId() };
    this.ended = this.#run(job).finally(() => this.#isOver = true);
  }

  /** Call it after each change of the jobs, and regularly. */
  check(): void {
    if (this.#process === undefined) return;
    const run = this.#findJob()?.current;
    if (run === undefined) this.#process.kill();
    else if (run.isCancelling) this.#askToStop("the run was cancelled", true);
    else if (this.options.clock.monotonic() - this.#startedAt >= this.#timeoutMs) {
      const limit = formatDuration(this.#timeoutMs);
      this.#askToStop(`the run has not ended within its timeout of ${limit}`, true);
    }
  }

  /** Ends the attempt because the node is stopping. Without a leader, it leaves that to the lease. */
  async handOver(): Promise<void> {
    const { nodeId, timers } = this.options;
    this.#askToStop(`node ${nodeId} has stopped during the run`, false);
    await waitAtMost(timers, KILL_AFTER_MS + STOP_GRACE_MS, this.ended);
    this.#isOver = true;
  }

  onProgress(progress: Pick<Run["report"], "finished" | "share">): void {
    this.#progress = progress;
  }

  onOutput(text: string): void {
    this.#log = appendToLog(this.#log, text);
  }

  async onDeadLetters(lines: readonly string[]): Promise<void> {
    const command = {
      type: "add_job_letters",
      ...this.#key,
      letterCount: this.#letterCount,
      lines,
    } as const;
    await this.#retry(() => this.options.plane.propose(command));
    this.#letterCount += lines.length;
  }

  async #run(seen: Job): Promise<boolean> {
    const { clock, leaseMs, host, logger } = this.options;
    const leaseEnd = clock.monotonic() + leaseMs;
    const job = await this.#claim(seen);
    if (job?.current === undefined) return false;
    const { current: run, memory, spec: { settings } } = job;
    const fields = { job: this.#key.jobId, run: run.number, attempt: run.attempts };
    logger.info("run started", fields);
    this.directoryId = memory.directoryId;
    this.#log = run.attempts === 1 ? "" : appendToLog(run.report.log, `attempt ${run.attempts}:\n`);
    this.#startedAt = clock.monotonic();
    this.#timeoutMs = settings.timeoutMs;
    const process = this.#process = host.start({ job, run, leaseEnd }, this);
    if (this.#stop !== undefined) process.stop();
    void this.#renew(process);
    const result = this.#explain(await process.ended);
    this.#process = undefined;
    try {
      await this.#retry(() => this.#end(result));
      logger.info("run ended", { ...fields, ending: result.ending });
    } catch (error) {
      logger.warn("the end of a run is not stored", { ...fields, error: messageOf(error) });
    }
    return true;
  }

  /** Returns the job if the attempt has become its current one. */
  async #claim({ version, current }: Job): Promise<Job | undefined> {
    const { plane, timers, nodeId, leaseMs } = this.options;
    const { number, attempts } = current as Run;
    const claim = {
      type: "start_attempt",
      ...this.#key,
      version,
      number,
      attempts,
      nodeId,
      leaseMs,
    } as const;
    const error = await plane.propose(claim).then(() => undefined, (error: unknown) => error);
    const isDecided = (): boolean => {
      const job = plane.localState.jobs.get(claim.jobId);
      return job?.current !== current || job?.version !== version || this.#isOver;
    };
    // The answer can be lost, or arrive before this node has applied the command.
    const mayHaveWon = error === undefined ||
      (error instanceof ConveyorError && error.code === "outcome_unknown");
    await pollUntil(timers, isDecided, {
      timeoutMs: mayHaveWon ? leaseMs / 2 : RETRY_MS,
      intervalMs: 5,
    });
    return this.#findJob();
  }

  async #renew(process: RunProcess): Promise<void> {
    const { plane, timers, clock, leaseMs } = this.options;
    let storedLog = "";
    // A renewal whose answer is lost must not delay the next one.
    const renew = async (): Promise<void> => {
      const sentAt = clock.monotonic();
      const log = this.#log;
      const report = { ...this.#progress, log: log === storedLog ? undefined : log };
      await plane.propose({ type: "renew_attempt", ...this.#key, ...report });
      storedLog = log;
      process.extendLease(sentAt + leaseMs);
    };
    for (;;) {
      await sleep(timers, Math.min(MAX_RENEWAL_MS, leaseMs / RENEWALS_PER_LEASE));
      if (this.#isOver) return;
      renew().catch(() => {});
    }
  }

  #askToStop(reason: string, isFailure: boolean): void {
    if (this.#stop !== undefined) return;
    this.#stop = { reason, isFailure };
    this.#process?.stop();
    const cancel = this.options.timers.after(KILL_AFTER_MS, () => this.#process?.kill());
    void this.ended.then(cancel);
  }

  /** A process that has not finished does not know why it was stopped. */
  #explain(result: AttemptResult): AttemptResult {
    const isFinished = result.ending !== "failed" && result.ending !== "stopped";
    if (isFinished || this.#stop === undefined) return result;
    const { reason, isFailure } = this.#stop;
    const report = { ...result.report, error: reason, cause: reason };
    return { ...result, ending: isFailure ? "failed" : "stopped", report };
  }

  async #end({ directory, report, ...result }: AttemptResult): Promise<void> {
    const { plane } = this.options;
    const isLogged = report.error.split("\n").every((line) => this.#log.includes(line));
    const log = isLogged ? this.#log : appendToLog(this.#log, `${report.error}\n`);
    const end = (upload: EndAttempt["upload"], isKeptOnNode: boolean): Promise<unknown> =>
      plane.propose({
        type: "end_attempt",
        ...this.#key,
        ...result,
        report: { ...report, log },
        upload,
        isKeptOnNode,
      });
    if (!(directory instanceof Uint8Array)) return void await end(undefined, directory === "kept");
    await plane.upload(directory, (upload) => end(upload, false), {}).catch((error: unknown) => {
      // A full state must not keep the run open.
      const isFull = error instanceof ConveyorError && error.code === "resource_exhausted";
      if (!isFull) throw error;
      return end(undefined, true);
    });
  }

  /** Repeats a proposal that is idempotent, while the attempt is the current one of its job. */
  async #retry(propose: () => Promise<unknown>): Promise<void> {
    for (;;) {
      try {
        return void await propose();
      } catch (error) {
        const isTransient = error instanceof ConveyorError && TRANSIENT.includes(error.code);
        if (!isTransient || this.#isOver || this.#findJob() === undefined) throw error;
        await sleep(this.options.timers, RETRY_MS);
      }
    }
  }

  /** Undefined unless this attempt is the current one of the job, as far as this node knows. */
  #findJob(): Job | undefined {
    const job = this.options.plane.localState.jobs.get(this.#key.jobId);
    return job?.current?.attempt?.id === this.#key.attemptId ? job : undefined;
  }
}
