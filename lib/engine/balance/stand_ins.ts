/** Pushes, hand-overs and holders of copies claim partitions without the plan. Those claims ask here first. */
import type { NodeId } from "../../base/mod.ts";
import { findPresence } from "../../cluster/state/mod.ts";
import type { RouterParts } from "../record_router.ts";
import type { Fitness } from "./fitness.ts";
import type { OfferRequest } from "./messages.ts";
import { findMobility } from "./mobility.ts";

export type StandInOptions = Pick<RouterParts, "plane" | "records"> & {
  readonly fitness: Fitness;
  /** Returns the sources whose partitions the node can take now. */
  readonly offer: (target: NodeId, request: OfferRequest) => Promise<readonly string[]>;
};

/** Other owners for the sources that `intended` cannot run. A source that no node can run has no entry. */
export async function findStandIns(
  { plane, records, fitness, offer }: StandInOptions,
  intended: NodeId,
  sourceIds: readonly string[],
): Promise<ReadonlyMap<string, NodeId>> {
  const { localState: state, localMembers } = plane;
  const standIns = new Map<string, NodeId>();
  const isOwn = intended === records.nodeId;
  const isCrashing = isOwn && fitness.standing === "crashing" && records.copies.placement.isWorker;
  const doubtful = sourceIds.filter((id) =>
    (isCrashing || fitness.needsCheck(id)) &&
    findMobility(state, records.pipelines, id) !== "pinned"
  );
  if (doubtful.length === 0) return standIns;
  const open = new Set(doubtful);
  if (!isCrashing) {
    const runnable =
      await (isOwn ? fitness.findRunnable(doubtful) : offer(intended, { sourceIds: doubtful }));
    for (const id of runnable) open.delete(id);
  }
  const others = localMembers.filter(({ id }) =>
    id !== intended && findPresence(state.presences, id)?.isAway !== true
  );
  for (const members of [others.filter((it) => it.voter), others.filter((it) => it.worker)]) {
    if (open.size === 0) break;
    await Promise.all(members.map(async ({ id: nodeId }) => {
      const taken = await offer(nodeId, { sourceIds: [...open] });
      for (const id of taken) if (open.delete(id)) standIns.set(id, nodeId);
    }));
  }
  return standIns;
}
