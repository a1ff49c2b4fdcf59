/** Waits for runs. They are replicated, so any node can answer, also after a change of leader. */
import { status as Code } from "@grpc/grpc-js";
import { CLI_LIMITS } from "../../../base/mod.ts";
import { sleep } from "../../../base/wait.ts";
import { loadProtos } from "../../../api/grpc/rpc/protos.ts";
import { ignoreNotFound } from "../../../api/operations/find_job.ts";
import type { JobData, PeriodData, RunData } from "../../../api/table/mod.ts";
import { CallError, type ClusterClient, NoNodeError } from "../client.ts";
import { CommandError } from "../errors.ts";
import type { Io } from "../io.ts";
import { escapeControlCharacters } from "../output/format.ts";
import { getJob, getRun, type LoggedRun } from "./job_client.ts";

const PASSING_CODES: readonly Code[] = [
  Code.UNAVAILABLE,
  Code.CANCELLED,
  Code.DEADLINE_EXCEEDED,
  Code.RESOURCE_EXHAUSTED,
];

export class RunFollower {
  #lastNote = "";

  constructor(
    private readonly client: ClusterClient,
    private readonly jobId: string,
    private readonly io: Io,
  ) {}

  /** Returns the run once it has ended; undefined if the history has dropped it by then. */
  async awaitRun(number: number): Promise<LoggedRun | undefined> {
    const requestedAt = this.io.clock.monotonic();
    for (;;) {
      const { last_run: last, waits_for } = await this.#getJob(number);
      if (last?.number !== number || hasEnded(last)) break;
      const waitedMs = this.io.clock.monotonic() - requestedAt;
      if (waits_for !== "" && waitedMs >= CLI_LIMITS.quietWaitMs) {
        const cause = last.error && `; attempt ${last.attempts} has failed: ${last.error}`;
        this.#note(`run ${number} waits for ${waits_for}${cause}`);
      }
      await sleep(this.io.timers, CLI_LIMITS.runPollMs);
    }
    return await this.#retry(() => getRun(this.client, this.jobId, number).catch(ignoreNotFound));
  }

  /**
   * Yields each run of a backfill when it has ended, and undefined for a run that the history has dropped. It ends
   * before the end of `range` if the backfill is cancelled.
   */
  async *followBackfill(
    range: PeriodData,
    lastNumber: number,
  ): AsyncGenerator<LoggedRun | undefined> {
    for (let number = lastNumber + 1;;) {
      const { last_run: last, backfill } = await this.#getJob(number - 1);
      if (last === null || last.number < number) {
        if (backfill?.end !== range.end) return;
        await sleep(this.io.timers, CLI_LIMITS.runPollMs);
        continue;
      }
      const run = await this.awaitRun(number++);
      if (run !== undefined && run.trigger !== "backfill") continue;
      yield run;
      if (run?.status === "cancelled" || run?.period?.end === range.end) return;
    }
  }

  /** Yields each run after `lastNumber` that replays dead letters, until none waits for a replay. */
  async *followReplays(lastNumber: number): AsyncGenerator<LoggedRun | undefined> {
    const request = { job_id: this.jobId };
    for (let number = lastNumber + 1;;) {
      const { status } = await this.#retry(() =>
        this.client.call(loadProtos().jobs.GetJob, request)
      );
      const last = status?.last_run;
      const isWaiting = (status?.replays_waiting ?? 0) > 0;
      if (!last || last.number < number) {
        if (!isWaiting) return;
        await sleep(this.io.timers, CLI_LIMITS.runPollMs);
        continue;
      }
      // A run that follows the replay can take hours.
      if (!isWaiting && last.number === number && last.trigger !== "replay") return;
      const run = await this.awaitRun(number++);
      if (run === undefined || run.trigger === "replay") yield run;
    }
  }

  /** Throws CommandError if the job lacks a run that it had. */
  async #getJob(knownNumber: number): Promise<JobData> {
    const job = await this.#retry(() => getJob(this.client, this.jobId));
    if ((job.last_run?.number ?? 0) >= knownNumber) return job;
    throw new CommandError(`job ${this.jobId} was deleted or restored during its run`);
  }

  async #retry<T>(read: () => Promise<T>): Promise<T> {
    const { clock, timers } = this.io;
    const giveUpAt = clock.monotonic() + CLI_LIMITS.runOutageMs;
    for (;;) {
      try {
        return await read();
      } catch (error) {
        const isOfNode = error instanceof CallError && PASSING_CODES.includes(error.code);
        if (!isOfNode && !(error instanceof NoNodeError)) throw error;
        if (clock.monotonic() >= giveUpAt) {
          const remedy = `the outcome is unknown; see "get runs ${this.jobId}"`;
          throw new CommandError(`${error.message}\n${remedy}`);
        }
        if (isOfNode) this.client.selectNextServer();
        this.#note("the cluster is unavailable; still waiting");
        await sleep(timers, CLI_LIMITS.runPollMs);
      }
    }
  }

  #note(text: string): void {
    if (text !== this.#lastNote) this.io.err(`${escapeControlCharacters(text)}\n`);
    this.#lastNote = text;
  }
}

function hasEnded({ status }: Pick<RunData, "status">): boolean {
  return status !== "waiting" && status !== "running";
}
