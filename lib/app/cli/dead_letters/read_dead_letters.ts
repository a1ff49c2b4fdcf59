import type { DeadRecord__Output } from "../../../../proto/gen/conveyor_etl/router/DeadRecord.ts";
import { loadProtos } from "../../../api/grpc/rpc/protos.ts";
import type { ClusterClient } from "../client.ts";
import { CommandError } from "../errors.ts";
import { findPipeline, pipelineNotFound } from "../pipelines/pipelines.ts";
import { formatRecordId, indexByIds } from "../../../api/operations/mod.ts";
import { findJob } from "../../../api/operations/find_job.ts";
import type { Selection } from "./selection.ts";

/** Reads dead letters page by page. Throws CommandError at the end if some can be missing, and at once if payloads are needed but hidden. */
export async function* readDeadLetters(
  client: ClusterClient,
  selection: Selection,
  { needsPayloads = false }: { readonly needsPayloads?: boolean } = {},
): AsyncGenerator<DeadRecord__Output> {
  const { ListDeadRecords } = loadProtos().admin;
  const { ids, search } = selection;
  const request = { ...selection, ids: ids.map(({ id }) => id) };
  const findIds = indexByIds(ids, (id) => id);
  const unreachable = new Set<string>();
  let after = "";
  let count = 0;
  do {
    const page = search === undefined
      ? await client.call(ListDeadRecords, { ...request, after })
      : await search.call(client, "found", { ...request, after });
    if (needsPayloads && "payloads_hidden" in page && page.payloads_hidden) {
      throw new CommandError(
        "payloads need the role operator; a node without tokens obeys only the user who runs it",
      );
    }
    const letters = page.records.filter((letter) => ids.length === 0 || findIds(letter).length > 0);
    yield* letters;
    count += letters.length;
    for (const id of page.unreachable_nodes) unreachable.add(id);
    after = page.next;
  } while (after !== "");
  checkComplete(selection, count, unreachable);
}

/** Throws CommandError if nodes did not respond, unless all selected dead letters were found on others. */
export function checkComplete(
  { ids }: Selection,
  count: number,
  unreachable: ReadonlySet<string>,
): void {
  if (unreachable.size === 0 || (ids.length > 0 && count >= ids.length)) return;
  const nodes = [...unreachable].join(", ");
  const effect = "are included only as far as other nodes have copies";
  throw new CommandError(`node ${nodes} does not respond; its dead letters ${effect}`);
}

/** Throws CommandError if nothing was found and the pipeline, the stage or a record does not exist. */
export async function checkFound(
  client: ClusterClient,
  { pipeline_id, stage_id, ids }: Selection,
  count: number,
): Promise<void> {
  if (count > 0) return;
  const pipeline = await findPipeline(client, pipeline_id);
  const job = pipeline === undefined ? await findJob(client, pipeline_id) : undefined;
  if (pipeline === undefined && job === undefined) throw pipelineNotFound(pipeline_id);
  const kind = job === undefined ? "pipeline" : "job";
  const stages = (pipeline?.config ?? job?.config?.pipeline)?.stages.map(({ id }) => id) ?? [];
  if (stage_id !== "" && !stages.includes(stage_id)) {
    throw new CommandError(
      `${kind} "${pipeline_id}" has no stage "${stage_id}"; its stages are ${stages.join(", ")}`,
    );
  }
  if (ids.length === 0) return;
  const names = ids.map(({ id, checksum }) => formatRecordId(id, checksum)).join(", ");
  throw new CommandError(`no dead letter of ${kind} ${pipeline_id}: ${names}`);
}
