// Pipelines of a soak, and the records that pass through them.

import { Buffer } from "node:buffer";
import type { Stage } from "../../../../proto/gen/conveyor_etl/router/Stage.ts";
import { PROTOS } from "../../../support/cluster.ts";
import { until } from "../../../support/until.ts";
import { collectPayloads, UserService } from "../../../support/user_services.ts";
import type { World } from "./churn.ts";

const { CreatePipeline, DeletePipeline, GetPipeline } = PROTOS.admin;

const POLL_MS = 250;

export function service(name: string): Stage {
  return { service_selector: { service_name: name } };
}

/** Disposing deletes the pipeline. */
export async function createPipeline(
  { clients, freshName }: World,
  id: string,
  { source, sink, nodeId = 0 }: { source: Stage; sink: Stage; nodeId?: number },
): Promise<AsyncDisposable> {
  const filter = { builtin: "filter", config: { where: "has(record.json.id)" } };
  const stage = (type: "SOURCE" | "TRANSFORM" | "SINK", step: Stage): Stage => {
    const stageId = freshName("stage");
    // The API requires this service name of a built-in step.
    const builtIn = service(`${id}/${stageId}`);
    return { ...builtIn, ...step, id: stageId, stage_type: `STAGE_TYPE_${type}` };
  };
  const stages = [stage("SOURCE", source), stage("TRANSFORM", filter), stage("SINK", sink)];
  const edges = stages.slice(1).map((to, index) => ({
    from_stage: stages[index]!.id!,
    to_stage: to.id!,
  }));
  const config = { id, name: id, enabled: true, stages, edges, node_id: nodeId };
  const created = await clients.callOnce(CreatePipeline, { config });
  if (created?.success === false && !/exists/.test(created.error)) throw new Error(created.error);
  return {
    async [Symbol.asyncDispose](): Promise<void> {
      await clients.callOnce(DeletePipeline, { pipeline_id: id, force: true });
    },
  };
}

export function toLines(ids: readonly string[]): string {
  return ids.map((id) => `${JSON.stringify({ id })}\n`).join("");
}

/** A sink that accepts whatever it gets, like a service that checks no service id. */
export function startSink({ tally }: World, name: string, port = 0): Promise<UserService> {
  const receive = (payloads: readonly string[]): void => {
    for (const payload of payloads) tally.receive(name, JSON.parse(payload).id);
  };
  return UserService.sink(collectPayloads(receive), port);
}

/** Pushes one batch until it is acknowledged. The node recognizes a repeat by its sequence numbers. */
export async function push(
  { clients }: World,
  ids: readonly string[],
  { sourceId, partition, first }: { sourceId: string; partition: number; first: number },
): Promise<void> {
  const records = ids.map((id, index) => ({
    id: { source_id: sourceId, partition, sequence_number: first + index },
    payload: Buffer.from(JSON.stringify({ id })),
  }));
  const { record_acks: acks } = await clients.exchange(
    PROTOS.source.PushRecords,
    { batch: { records } },
    ({ ack }) => ack ?? undefined,
  );
  const rejected = acks.find(({ status }) => status === "ACK_STATUS_REJECTED");
  if (rejected !== undefined) throw new Error(`a push was rejected: ${rejected.error_message}`);
}

export async function waitForArrival({ tally }: World, ids: readonly string[]): Promise<void> {
  const poll = () => tally.haveArrived(ids) || undefined;
  await until(`${ids[0]} and later records arrive`, poll, { everyMs: POLL_MS });
}

/** Waits until all nodes have the sink's answers. A sink that ends earlier gets records again. */
export async function waitUntilFinished({ clients }: World, id: string): Promise<void> {
  await until(`pipeline ${id} finishes its records`, async () => {
    const ledger = (await clients.call(GetPipeline, { pipeline_id: id })).status?.ledger;
    return (ledger?.waiting === "0" && ledger.unreachable_nodes.length === 0) || undefined;
  }, { everyMs: POLL_MS });
}
