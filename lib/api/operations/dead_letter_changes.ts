/** What becomes of a replay or discard of dead letters, and its words for commands and the web page. */
import type { GetPipelineResponse__Output } from "../../../proto/gen/conveyor_etl/router/GetPipelineResponse.ts";
import type { JobStatus__Output } from "../../../proto/gen/conveyor_etl/job/JobStatus.ts";
import type { PipelineStatus__Output } from "../../../proto/gen/conveyor_etl/router/PipelineStatus.ts";
import { CLI_LIMITS, ConveyorError } from "../../base/mod.ts";
import type { GrpcCaller } from "../grpc/mod.ts";
import { loadProtos } from "../grpc/rpc/protos.ts";
import { formatCount } from "../table/mod.ts";
import { findJob, ignoreNotFound } from "./find_job.ts";

/** Sums up the parts of a replay or discard. A client of the HTTP API passes it from one request to the next. */
export type ChangeTally = {
  /** `requeued`: their delivery has not ended. `requested`: a run of the job will replay them. */
  readonly state: "discarded" | "requested" | "requeued" | "replayed";
  readonly count: number;
  /** Dead letters again. */
  readonly failed: number;
  readonly waiting: number;
  /** Why records wait. */
  readonly blocked_by: string;
  /** Nodes that did not respond; their dead letters stay. */
  readonly unreachable_nodes: number[];
  /** The `replays_failed` of the pipeline at the start. */
  readonly failed_before: number;
  /** Polls in a row in which no record has finished. */
  readonly stalled_polls: number;
};

export const NO_DISCARDS: ChangeTally = {
  state: "discarded",
  count: 0,
  failed: 0,
  waiting: 0,
  blocked_by: "",
  unreachable_nodes: [],
  failed_before: 0,
  stalled_polls: 0,
};

type ReplayStart = {
  readonly tally: ChangeTally;
  readonly job: JobStatus__Output | undefined;
  /** The dead letters that the pipeline or job has before the replay. */
  readonly deadLetterCount: number;
};

/** Call it before the first part. Throws `failed_precondition` if a replay can overwrite newer rows. */
export async function startReplay(
  caller: GrpcCaller,
  pipelineId: string,
  isForced: boolean,
): Promise<ReplayStart> {
  const job = (await findJob(caller, pipelineId))?.status;
  // The node checks the replay of a job itself.
  if (job) {
    const tally: ChangeTally = { ...NO_DISCARDS, state: "requested" };
    return { tally, job, deadLetterCount: job.dead_letters };
  }
  const { config, status } = await readPipeline(caller, pipelineId) ?? {};
  if (config && !isForced) await checkOverwrites(config);
  const failed_before = Number(status?.ledger?.replays_failed ?? 0);
  return {
    tally: { ...NO_DISCARDS, state: "requeued", failed_before },
    job: undefined,
    deadLetterCount: Object.values(status?.stage_statuses ?? {})
      .reduce((sum, { records_dead }) => sum + Number(records_dead), 0),
  };
}

export function addPart(
  tally: ChangeTally,
  count: number,
  unreachable: readonly (string | number)[],
): ChangeTally {
  const nodes = new Set([...tally.unreachable_nodes, ...unreachable.map(Number)]);
  const sum = tally.count + count;
  const waiting = tally.state === "requeued" ? sum : 0;
  return { ...tally, count: sum, waiting, unreachable_nodes: [...nodes] };
}

/**
 * Reads what has become of requeued records. Repeat it every `statusPollMs` until the state is `replayed`.
 * Throws `failed_precondition` if the outcome is unknown.
 */
export async function pollReplay(
  caller: GrpcCaller,
  pipelineId: string,
  tally: ChangeTally,
): Promise<ChangeTally> {
  if (tally.count === 0) return { ...tally, state: "replayed" };
  const unknown = (cause: string): ConveyorError =>
    new ConveyorError("failed_precondition", `${formatTally(tally)}, outcome unknown: ${cause}`);
  const status = (await readPipeline(caller, pipelineId))?.status;
  if (!status) throw unknown(`pipeline ${JSON.stringify(pipelineId)} was deleted`);
  const { ledger } = status;
  const waiting = Number(ledger?.replays_waiting ?? 0);
  const blockage = findBlockage(status);
  // The counts omit these nodes, so they would read as if all records were delivered.
  const silent = ledger?.unreachable_nodes.find((id) =>
    !tally.unreachable_nodes.includes(Number(id))
  );
  // A sink that fails whole calls is blocked again and again, while its records use up their retries.
  const isMoving = silent === undefined && (blockage === "" || waiting < tally.waiting);
  const stalled_polls = isMoving ? 0 : tally.stalled_polls + 1;
  const isStuck = stalled_polls >= CLI_LIMITS.blockedPolls;
  if (silent !== undefined) {
    if (!isStuck) return { ...tally, stalled_polls };
    throw unknown(`node ${silent} does not respond; check with \`dead list\` when it is back`);
  }
  return {
    ...tally,
    state: waiting === 0 || isStuck ? "replayed" : "requeued",
    failed: Math.max(0, Number(ledger?.replays_failed ?? 0) - tally.failed_before),
    waiting,
    blocked_by: waiting > 0 ? blockage : "",
    stalled_polls,
  };
}

/** Each part is "" if it does not apply. */
export function describeChange(
  tally: ChangeTally,
): { readonly result: string; readonly waiting: string; readonly absent: string } {
  const { failed, waiting, blocked_by: cause, unreachable_nodes: nodes } = tally;
  return {
    result: formatTally(tally) + (failed > 0 ? `, ${failed} failed again` : ""),
    waiting: cause && `${formatCount(waiting, "record")} waiting for ${cause}`,
    absent: nodes.length === 0 ? "" : `node ${nodes.join(", ")} does not respond; its dead ` +
      'letters are left out until it is back, or removed with "cluster remove"',
  };
}

/** Returns the first blocked stage with its cause; "" if there is none. */
export function findBlockage({ stage_statuses }: PipelineStatus__Output): string {
  const blocked = Object.entries(stage_statuses).find(([, { blocked_by }]) => blocked_by !== "");
  return blocked === undefined ? "" : `${blocked[0]}: ${blocked[1].blocked_by}`;
}

function formatTally({ state, count }: ChangeTally): string {
  return state === "requested"
    ? `replay of ${
      formatCount(count, "record")
    } requested; a dead letter is listed until its run has ended`
    : `${formatCount(count, "record")} ${state}`;
}

function readPipeline(
  caller: GrpcCaller,
  pipeline_id: string,
): Promise<GetPipelineResponse__Output | undefined> {
  return caller.call(loadProtos().admin.GetPipeline, { pipeline_id }).catch(ignoreNotFound);
}

async function checkOverwrites(
  config: NonNullable<GetPipelineResponse__Output["config"]>,
): Promise<void> {
  const { parsePipelineConfig } = await import("../grpc/pipelines/requests.ts");
  const { findReplayHazard } = await import("../../engine/catalog/mod.ts");
  const spec = parsePipelineConfig(config);
  const hazard = spec && findReplayHazard(spec);
  if (hazard === undefined) return;
  const remedy = "discard the dead letters whose key has had a later record, then add --force";
  throw new ConveyorError("failed_precondition", `${hazard}; ${remedy}`);
}
