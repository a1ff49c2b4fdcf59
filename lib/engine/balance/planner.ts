import { BALANCE_LIMITS, type Clock, type Millis, type NodeId } from "../../base/mod.ts";
import type { ControlPlane } from "../../cluster/node/api.ts";
import { findPresence, getOwnership, type PartitionId } from "../../cluster/state/mod.ts";
import { findOverdue, Silences } from "../copies/core/mod.ts";
import { partitionKey } from "../copies/ownership/partition_queue.ts";
import type { PipelineView } from "../routing/pipeline_view.ts";
import { type Placement, planCluster } from "./core/mod.ts";
import type { AssignRequest, Move, MoveRequest, Workload, WorkloadReport } from "./messages.ts";
import { findPlanInput } from "./plan_input.ts";

export type PlannerOptions = {
  readonly plane: ControlPlane;
  readonly clock: Clock;
  readonly pipelines: PipelineView;
  readonly ownerTimeoutMs: Millis;
  /** False for `records.balance: false`. */
  readonly movesPartitions: boolean;
  /** See `ClusterFacts.listed`. */
  readonly listPartitions: () => ReadonlyMap<string, readonly number[]>;
  /** These two resolve also if the node does not respond. */
  readonly assign: (target: NodeId, request: AssignRequest) => Promise<unknown>;
  readonly move: (owner: NodeId, request: MoveRequest) => Promise<unknown>;
};

type Nodes = {
  /** The nodes that can take partitions. */
  readonly available: readonly NodeId[];
  readonly gone: readonly NodeId[];
  readonly absentVoters: readonly NodeId[];
  /** False while a node may be restarting, or has not reported yet. */
  readonly isSettled: boolean;
};

/** Plans the owners of all partitions while this node is the leader, and asks the nodes to carry that out. */
export class Planner {
  readonly #workloads = new Map<NodeId, Workload>();
  readonly #silences = new Silences();
  readonly #releasedAt = new Map<string, Millis>();
  #plannedNodes = "";
  #isDue = true;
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
    const { plane, pipelines, listPartitions } = this.options;
    const nodes = await this.#findNodes();
    if (!this.#isDue && JSON.stringify(nodes) === this.#plannedNodes) return;
    this.#plannedNodes = JSON.stringify(nodes);
    pipelines.update(plane.localState);
    const { active, endedOrphans } = findPlanInput({
      state: plane.localState,
      pipelines,
      listed: listPartitions(),
      workloads: this.#workloads,
      gone: new Set(nodes.gone),
    });
    const plan = planCluster(nodes.available, active);
    const endedPlan = planCluster(nodes.available, endedOrphans);
    const assignments = [...plan.assignments, ...endedPlan.assignments];
    const moves = this.options.movesPartitions ? plan.moves : [];
    // A request can fail, so the next round checks the result.
    this.#isDue = assignments.length + moves.length > 0;
    await Promise.all([this.#assign(assignments), this.#move(moves, nodes)]);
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
      gone,
      absentVoters: members.filter(({ id, voter }) => voter && !isPresent(id)).map(({ id }) => id),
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
      Map.groupBy(due.map((it) => this.#withEpoch(it)), ({ target }) => target),
      ([target, partitions]) => assign(target, { partitions, minRevision }),
    ));
  }

  async #move(moves: readonly Placement[], { isSettled, absentVoters }: Nodes): Promise<void> {
    const { clock, ownerTimeoutMs, move } = this.options;
    const now = clock.monotonic();
    this.#unevenSince = moves.length === 0 ? undefined : this.#unevenSince ?? now;
    const unevenMs = now - (this.#unevenSince ?? now);
    if (!isSettled || unevenMs < Math.min(BALANCE_LIMITS.settleMs, ownerTimeoutMs)) return;
    const byOwner = Map.groupBy(moves, ({ owner }) => owner as NodeId);
    await Promise.all(Array.from(byOwner, async ([owner, all]) => {
      const openCount = this.#workloads.get(owner)?.moving.length ?? 0;
      const next = all.slice(0, Math.max(0, BALANCE_LIMITS.concurrentMoves - openCount));
      if (next.length === 0) return;
      await move(owner, { moves: next.map((it) => this.#withEpoch(it)), absentVoters });
    }));
  }

  #withEpoch({ sourceId, partition, target }: Placement): Move {
    const { epoch } = this.options.plane.localState.offsets.ownership(sourceId, partition);
    return { sourceId, partition, epoch, target };
  }
}
