import { status as Code } from "@grpc/grpc-js";
import type { ReplayDeadRecordsRequest } from "../../../../proto/gen/conveyor_etl/router/ReplayDeadRecordsRequest.ts";
import type { PipelineStatus__Output } from "../../../../proto/gen/conveyor_etl/router/PipelineStatus.ts";
import type { JobStatus__Output } from "../../../../proto/gen/conveyor_etl/job/JobStatus.ts";
import { findJob } from "../../../api/operations/find_job.ts";
import { CLI_LIMITS } from "../../../base/mod.ts";
import { sleep } from "../../../base/wait.ts";
import { loadProtos } from "../../../api/grpc/rpc/protos.ts";
import { CallError, type ClusterClient } from "../client.ts";
import { CommandError } from "../errors.ts";
import { formatCount } from "../output/format.ts";
import type { Io } from "../io.ts";
import { findPipeline, pipelineNotFound } from "../pipelines/pipelines.ts";
import { ProgressLine } from "../output/progress.ts";
import { awaitJobReplay } from "./job_replay.ts";
import type { Search } from "./search.ts";

export type ReplayResult = {
  readonly replayed: number;
  /** Dead letters again. */
  readonly failed: number;
  /** Not finished, because a stage is blocked. */
  readonly waiting: number;
  /** Why records wait. */
  readonly blockedBy: string;
  /** Nodes that did not respond; their dead letters stay. */
  readonly unreachable: ReadonlySet<string>;
};

/** Replays dead letters in parts, so that it can be stopped, and waits for what becomes of them. */
export class Replay {
  readonly #progress: ProgressLine;
  readonly #unreachable = new Set<string>();
  #replayed = 0;

  constructor(
    private readonly client: ClusterClient,
    private readonly pipelineId: string,
    private readonly io: Io,
    private readonly search?: Search,
  ) {
    this.#progress = new ProgressLine(io);
  }

  /** `total` is for the progress. Each request is repeated until all its dead letters are replayed. */
  async run(
    requests: readonly ReplayDeadRecordsRequest[],
    total: number | undefined,
  ): Promise<ReplayResult> {
    try {
      const job = (await findJob(this.client, this.pipelineId))?.status;
      if (job) return await this.#replayJob(job, requests, total);
      const before = await this.#status();
      const records = total ?? Object.values(before.stage_statuses)
        .reduce((sum, { records_dead }) => sum + Number(records_dead), 0);
      for (const request of requests) await this.#send(request, records);
      return await this.#wait(Number(before.ledger?.replays_failed ?? 0));
    } finally {
      this.#progress.clear();
    }
  }

  async #replayJob(
    before: JobStatus__Output,
    requests: readonly ReplayDeadRecordsRequest[],
    total: number | undefined,
  ): Promise<ReplayResult> {
    for (const request of requests) await this.#send(request, total ?? before.dead_letters);
    const replayed = this.#replayed;
    this.#progress.clear();
    const failed = replayed === 0 ? 0 : await awaitJobReplay(this.client, before, this.io);
    return { replayed, failed, waiting: 0, blockedBy: "", unreachable: this.#unreachable };
  }

  async #send(request: ReplayDeadRecordsRequest, total: number): Promise<void> {
    let after = "";
    for (let failedPolls = 0;;) {
      const part = { ...request, limit: CLI_LIMITS.replayedRecords, after };
      try {
        const { replayed, next, unreachable_nodes } = await this.#call(part, total);
        this.#replayed += Number(replayed);
        for (const id of unreachable_nodes) this.#unreachable.add(id);
        if (next === "") return;
        [after, failedPolls] = [next, 0];
      } catch (error) {
        // While the pipeline is full, delivery makes room, unless a stage is blocked.
        const isFull = error instanceof CallError && error.code === Code.RESOURCE_EXHAUSTED;
        if (!isFull || ++failedPolls > CLI_LIMITS.blockedPolls) throw await this.#explain(error);
        await sleep(this.io.timers, CLI_LIMITS.statusPollMs);
      }
    }
  }

  async #call(part: ReplayDeadRecordsRequest, total: number) {
    if (this.search !== undefined) {
      const response = await this.search.call(this.client, "requeued", part);
      return { ...response, replayed: response.matched };
    }
    this.#progress.show(`${this.#replayed} of ${formatCount(total, "record")} requeued`);
    return await this.client.call(loadProtos().admin.ReplayDeadRecords, part);
  }

  /** Adds what was done, and why there is no room. */
  async #explain(error: unknown): Promise<unknown> {
    if (!(error instanceof CommandError)) return error;
    const isFull = error instanceof CallError && error.code === Code.RESOURCE_EXHAUSTED;
    const blockage = isFull ? findBlockage(await this.#status()) : "";
    const done = this.#replayed > 0 ? `${formatCount(this.#replayed, "record")} replayed; ` : "";
    return new CommandError(`${done}${error.message}${blockage && `; ${blockage}`}`);
  }

  async #wait(failedBefore: number): Promise<ReplayResult> {
    let [polls, leastWaiting] = [0, Infinity];
    for (;;) {
      const status = await this.#status();
      const waiting = Number(status.ledger?.replays_waiting ?? 0);
      const failed = Number(status.ledger?.replays_failed ?? 0) - failedBefore;
      const blockedBy = findBlockage(status);
      // The counts omit these nodes, so they would read as if all records were delivered.
      const silent = status.ledger?.unreachable_nodes.find((id) => !this.#unreachable.has(id));
      // A sink that fails whole calls is blocked again and again, while its records use up their retries.
      const isMoving = silent === undefined && (blockedBy === "" || waiting < leastWaiting);
      if (silent === undefined) leastWaiting = Math.min(leastWaiting, waiting);
      polls = isMoving ? 0 : polls + 1;
      const isStuck = polls >= CLI_LIMITS.blockedPolls;
      if (silent !== undefined && isStuck) {
        throw new CommandError(
          `${
            formatCount(this.#replayed, "record")
          } requeued, outcome unknown: node ${silent} does ` +
            "not respond; check with `dead list` when it is back",
        );
      }
      if (this.#replayed === 0 || (waiting === 0 && silent === undefined) || isStuck) {
        return {
          replayed: this.#replayed,
          failed: Math.max(0, failed),
          waiting,
          blockedBy: waiting > 0 ? blockedBy : "",
          unreachable: this.#unreachable,
        };
      }
      this.#progress.show(`${formatCount(this.#replayed, "record")} requeued, ${waiting} waiting`);
      await sleep(this.io.timers, CLI_LIMITS.statusPollMs);
    }
  }

  async #status(): Promise<PipelineStatus__Output> {
    const found = await findPipeline(this.client, this.pipelineId);
    if (!found?.status) throw pipelineNotFound(this.pipelineId);
    return found.status;
  }
}

export async function findOverwriteHazard(
  client: ClusterClient,
  pipelineId: string,
): Promise<string | undefined> {
  const { config } = await findPipeline(client, pipelineId) ?? {};
  const { parsePipelineConfig } = await import("../../../api/grpc/pipelines/requests.ts");
  const { findReplayHazard } = await import("../../../engine/catalog/mod.ts");
  const spec = config && parsePipelineConfig(config);
  return spec ? findReplayHazard(spec) : undefined;
}

function findBlockage({ stage_statuses }: PipelineStatus__Output): string {
  const [blocked] = Object.entries(stage_statuses).filter(([, { blocked_by }]) =>
    blocked_by !== ""
  );
  return blocked === undefined ? "" : `${blocked[0]}: ${blocked[1].blocked_by}`;
}
