import { BALANCE_LIMITS, LOAD_LIMITS, type Millis, type NodeId } from "../../base/mod.ts";
import { findPresence, getOwnership, type PartitionId } from "../../cluster/state/mod.ts";
import { findOverdue, Silences } from "../replication/core/mod.ts";
import { partitionKey } from "../ownership/partition_queue.ts";
import type { PipelineView } from "../routing/pipeline_view.ts";
import {
  findBaseLoad,
  LoadMemory,
  NO_LOAD,
  type Placement,
  planCluster,
  type PlannedNode,
  type PlannedPartition,
} from "./core/mod.ts";
import type { AssignRequest, Move, MoveRequest, Workload, WorkloadReport } from "./messages.ts";
import { findPlanInput } from "./plan_input.ts";
import type { NodeParts } from "../node_parts.ts";

export type PlannerOptions = Pick<NodeParts, "plane" | "clock"> & {
  readonly pipelines: PipelineView;
  readonly ownerTimeoutMs: Millis;
  /** False for `records.balance: false`. */
  readonly movesPartitions: boolean;
  /** The voters that leave pipelines to workers. */
  readonly findReserves: () => readonly NodeId[];
  /** See `ClusterFacts.listed`. */
  readonly listPartitions: () => ReadonlyMap<string, readonly number[]>;
  /** These two resolve also if the node does not respond. */
  readonly assign: (target: NodeId, request: AssignRequest) => Promise<unknown>;
  readonly move: (owner: NodeId, request: MoveRequest) => Promise<unknown>;
};

type Nodes = {
  /** The nodes that can take partitions. */
  readonly available: readonly NodeId[];
  /** The nodes that keep their partitions. */
  readonly owners: readonly NodeId[];
  readonly gone: readonly NodeId[];
  readonly absentVoters: readonly NodeId[];
  /** False while a node may be restarting, or has not reported yet. */
  readonly isSettled: boolean;
  /** Whether a node is silent, but not gone. */
  readonly hasLateNode: boolean;
};

/** Plans the owners of all partitions while this node is the leader, and asks the nodes to carry that out. */
export class Planner {
  /** The partitions of the last plan for which all nodes had reported. */
  active: readonly PlannedPartition[] | undefined;
  readonly #loads = new LoadMemory();
  readonly #workloads = new Map<NodeId, Workload>();
  readonly #silences = new Silences();
  readonly #releasedAt = new Map<string, Millis>();
  #plannedNodes = "";
  #isDue = true;
  /** A plan with load depends on the time, as `LoadMemory` does. */
  #expiresAt: Millis = Infinity;
  #unevenSince: Millis | undefined;

  constructor(private readonly options: PlannerOptions) {}

  onChange(): void {
    this.#isDue = true;
  }

  onReport({ nodeId, ...workload }: WorkloadReport): void {
    this.#workloads.set(nodeId, workload);
    this.onChange();
  }

  onOwnersChanged(ids: readonly PartitionId[]): void {
    const { plane, clock } = this.options;
    for (const id of ids) {
      const isReleased = getOwnership(plane.localState, id).owner === undefined;
      if (isReleased) this.#releasedAt.set(partitionKey(id), clock.monotonic());
    }
    this.onChange();
  }

  /** Costs O(nodes) and sends nothing, unless something has changed. Calls must not overlap. */
  async run(): Promise<void> {
    const { plane, pipelines, listPartitions, clock } = this.options;
    const nodes = await this.#findNodes();
    const now = clock.monotonic();
    if (now >= this.#expiresAt) this.onChange();
    if (!this.#isDue && JSON.stringify(nodes) === this.#plannedNodes) return;
    this.#plannedNodes = JSON.stringify(nodes);
    pipelines.update(plane.localState);
    const { active, endedOrphans } = findPlanInput({
      state: plane.localState,
      pipelines,
      listed: listPartitions(),
      workloads: this.#workloads,
      gone: new Set(nodes.gone),
      loads: this.#loads,
      now,
    });
    this.#loads.keepOnly(new Set(active.map(partitionKey)), new Set(nodes.owners));
    const hasLoad = active.reduce((sum, { load }) => sum + load, 0) >= LOAD_LIMITS.gain;
    this.#expiresAt = hasLoad ? now + LOAD_LIMITS.sampleMs : Infinity;
    if (nodes.isSettled) this.active = active;
    const planned = this.#describe(nodes.available, now);
    const plan = planCluster(planned, active);
    const endedPlan = planCluster(planned, endedOrphans);
    const assignments = [...plan.assignments, ...endedPlan.assignments];
    const moves = this.options.movesPartitions ? plan.moves : [];
    // A request can fail, so the next round checks the result.
    this.#isDue = assignments.length + moves.length > 0;
    await Promise.all([this.#assign(assignments), this.#move(moves, nodes)]);
  }

  #describe(ids: readonly NodeId[], now: Millis): PlannedNode[] {
    const reserves = this.options.findReserves();
    return ids.map((nodeId) => {
      const { standing = "ready", load = NO_LOAD } = this.#workloads.get(nodeId) ?? {};
      return {
        nodeId,
        standing,
        isReserve: reserves.includes(nodeId),
        baseLoad: findBaseLoad(load),
        isMeasured: this.#loads.isMeasured(now, nodeId),
      };
    });
  }

  async #findNodes(): Promise<Nodes> {
    const { plane, clock, ownerTimeoutMs } = this.options;
    const { members: statuses } = await plane.status();
    const { presences, removedNodes } = plane.localState;
    const members = plane.localMembers.filter(({ id, voter, worker }) =>
      (voter || worker) && !removedNodes.has(id)
    );
    const ids = members.map(({ id }) => id);
    for (const id of this.#workloads.keys()) if (removedNodes.has(id)) this.#workloads.delete(id);
    const silences = this.#silences.observe(clock.monotonic(), statuses);
    const gone = findOverdue(silences, ownerTimeoutMs);
    const isPresent = (id: NodeId): boolean =>
      !silences.has(id) && findPresence(presences, id)?.isAway !== true;
    // A new leader has no reports yet, and must not take all new partitions itself.
    const takesWork = (id: NodeId): boolean => this.#workloads.get(id)?.takesWork !== false;
    const hasReported = (id: NodeId): boolean => isPresent(id) && this.#workloads.has(id);
    return {
      available: ids.filter((id) => isPresent(id) && takesWork(id)),
      owners: ids.filter((id) => !gone.includes(id)),
      gone,
      absentVoters: members.filter(({ id, voter }) => voter && !isPresent(id)).map(({ id }) => id),
      hasLateNode: silences.size > gone.length,
      isSettled: members.every(({ id, voter }) =>
        hasReported(id) || gone.includes(id) ||
        (!voter && plane.localState.offsets.ownedCount(id) === 0)
      ),
    };
  }

  async #assign(assignments: readonly Placement[]): Promise<void> {
    const { plane, clock, assign } = this.options;
    for (const [key, at] of this.#releasedAt) {
      if (clock.monotonic() - at >= BALANCE_LIMITS.releasedMs) this.#releasedAt.delete(key);
    }
    const due = assignments.filter((id) => !this.#releasedAt.has(partitionKey(id)));
    const minRevision = plane.localState.revision;
    await Promise.all(Array.from(
      Map.groupBy(due, ({ target }) => target),
      ([target, some]) => {
        const partitions = some.map((it) => this.#withEpoch(it));
        const unrunnable = some.filter(({ unfit }) => unfit.includes(target)).map((it) =>
          it.sourceId
        );
        return assign(target, {
          partitions,
          minRevision,
          ...unrunnable.length > 0 && { unrunnable },
        });
      },
    ));
  }

  async #move(moves: readonly Placement[], nodes: Nodes): Promise<void> {
    const { isSettled, hasLateNode, absentVoters } = nodes;
    const { clock, ownerTimeoutMs, move } = this.options;
    const now = clock.monotonic();
    // An overloaded leader reads answers late, and must get rid of work nevertheless.
    if (moves.length > 0) this.#unevenSince ??= now;
    else if (!hasLateNode) this.#unevenSince = undefined;
    const unevenMs = now - (this.#unevenSince ?? now);
    if (!isSettled) return;
    const isLasting = unevenMs >= Math.min(BALANCE_LIMITS.settleMs, ownerTimeoutMs);
    const due = isLasting ? moves : moves.filter(({ reason }) => reason === "rescue");
    const byOwner = Map.groupBy(due, ({ owner }) => owner as NodeId);
    await Promise.all(Array.from(byOwner, async ([owner, all]) => {
      const openCount = this.#workloads.get(owner)?.moving.length ?? 0;
      const next = all.slice(0, Math.max(0, BALANCE_LIMITS.concurrentMoves - openCount));
      if (next.length === 0) return;
      for (const it of next) {
        if (it.reason === "load") this.#loads.onMoveForLoad(now, partitionKey(it), owner);
      }
      await move(owner, { moves: next.map((it) => this.#withEpoch(it)), absentVoters });
    }));
  }

  #withEpoch({ sourceId, partition, target, reason }: Placement): Move {
    const { epoch } = this.options.plane.localState.offsets.ownership(sourceId, partition);
    return { sourceId, partition, epoch, target, ...reason === "rescue" && { isRescue: true } };
  }
}
