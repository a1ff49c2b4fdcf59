import { status as Code } from "@grpc/grpc-js";
import type { ReplayDeadRecordsRequest } from "../../../../proto/gen/conveyor_etl/router/ReplayDeadRecordsRequest.ts";
import {
  addPart,
  type ChangeTally,
  describeChange,
  findBlockage,
  NO_DISCARDS,
  pollReplay,
  startReplay,
} from "../../../api/operations/mod.ts";
import { CLI_LIMITS } from "../../../base/mod.ts";
import { sleep } from "../../../base/wait.ts";
import { loadProtos } from "../../../api/grpc/rpc/protos.ts";
import { CallError, type ClusterClient } from "../client.ts";
import { CommandError } from "../errors.ts";
import { formatCount } from "../output/format.ts";
import type { Io } from "../io.ts";
import { findPipeline } from "../pipelines/pipelines.ts";
import { ProgressLine } from "../output/progress.ts";
import { awaitJobReplay } from "./job_replay.ts";
import type { Search } from "./search.ts";

/** Replays dead letters in parts, so that it can be stopped, and waits for what becomes of them. */
export class Replay {
  readonly #progress: ProgressLine;
  #tally: ChangeTally = NO_DISCARDS;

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
  ): Promise<ChangeTally> {
    const { client, pipelineId, io } = this;
    try {
      const isForced = requests.some(({ force }) => force);
      const { tally, job, deadLetterCount } = await startReplay(client, pipelineId, isForced);
      this.#tally = tally;
      for (const request of requests) await this.#send(request, total ?? deadLetterCount);
      if (job === undefined) return await this.#wait();
      this.#progress.clear();
      const failed = this.#tally.count === 0 ? 0 : await awaitJobReplay(client, job, io);
      return { ...this.#tally, state: "replayed", failed };
    } finally {
      this.#progress.clear();
    }
  }

  async #send(request: ReplayDeadRecordsRequest, total: number): Promise<void> {
    let { after = "" } = request;
    for (let failedPolls = 0;;) {
      const part = { ...request, limit: CLI_LIMITS.replayedRecords, after };
      try {
        const { replayed, next, unreachable_nodes } = await this.#call(part, total);
        this.#tally = addPart(this.#tally, Number(replayed), unreachable_nodes);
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
    this.#progress.show(`${this.#tally.count} of ${formatCount(total, "record")} requeued`);
    return await this.client.call(loadProtos().admin.ReplayDeadRecords, part);
  }

  /** Adds what was done, and why there is no room. */
  async #explain(error: unknown): Promise<unknown> {
    if (!(error instanceof CommandError)) return error;
    const isFull = error instanceof CallError && error.code === Code.RESOURCE_EXHAUSTED;
    const status = isFull && (await findPipeline(this.client, this.pipelineId))?.status;
    const blockage = status ? findBlockage(status) : "";
    const { count } = this.#tally;
    const done = count > 0 ? `${formatCount(count, "record")} replayed; ` : "";
    return new CommandError(`${done}${error.message}${blockage && `; ${blockage}`}`);
  }

  async #wait(): Promise<ChangeTally> {
    for (let tally = this.#tally;;) {
      tally = await pollReplay(this.client, this.pipelineId, tally);
      if (tally.state === "replayed") return tally;
      this.#progress.show(`${describeChange(tally).result}, ${tally.waiting} waiting`);
      await sleep(this.io.timers, CLI_LIMITS.statusPollMs);
    }
  }
}
