import {
  type Cancel,
  type Clock,
  ConveyorError,
  type LogIndex,
  type Millis,
  type NodeId,
  type Term,
} from "../../../base/mod.ts";
import {
  changeMembers,
  encodeMembership,
  type Entry,
  isAwaited,
  type Membership,
  type MembershipChange,
  startedMembers,
} from "../../raft/mod.ts";
import { findWorker, type ForgetNode, isReservedId, isWorker } from "../../state/mod.ts";
import type { RaftDriver } from "../consensus/raft_driver.ts";
import { CatchUp } from "./catch_up.ts";
import type { ManagerParts } from "../manager_parts.ts";

export type MemberManagerOptions = ManagerParts & {
  readonly nodeId: NodeId;
  /** This node's Raft address, as the others reach it. */
  readonly address: string;
  readonly driver: Pick<RaftDriver, "core" | "step">;
  readonly clock: Pick<Clock, "monotonic">;
  readonly electionTimeout: Millis;
  readonly intervalMs: Millis;
  readonly isHealthy: (id: NodeId) => boolean;
  /** Whether the node may still deliver records of its partitions. */
  readonly isActiveOwner: (id: NodeId) => boolean;
};

type Removal = Extract<MembershipChange, { readonly type: "remove" | "leave" }>;

type PendingChange = {
  readonly term: Term;
  readonly resolve: (index: LogIndex) => void;
  readonly reject: (error: ConveyorError) => void;
};

/** Changes the members of the cluster while this node is the leader, one at a time. */
export class MemberManager {
  readonly #catchUp: CatchUp;
  /** Changes in the log, by index. */
  readonly #pending = new Map<LogIndex, PendingChange>();
  /** Proposed, and not applied yet. */
  readonly #removals = new Set<ForgetNode>();
  #isRunning = false;
  #cancelCheck: Cancel | undefined;

  constructor(private readonly options: MemberManagerOptions) {
    this.#catchUp = new CatchUp(options.electionTimeout);
  }

  /** Call when this node becomes the leader. */
  start(): void {
    if (this.#isRunning) return;
    this.#isRunning = true;
    this.#scheduleCheck();
  }

  stop(): void {
    this.#isRunning = false;
    this.#cancelCheck?.();
    this.#cancelCheck = undefined;
    this.#catchUp.clear();
    for (const { reject } of this.#pending.values()) reject(outcomeUnknown());
    this.#pending.clear();
  }

  /** Call after every applied entry. */
  onApplied({ index, term, kind }: Entry): void {
    if (kind === "membership") this.#scheduleCheck();
    const change = this.#pending.get(index);
    if (change === undefined) return;
    this.#pending.delete(index);
    if (change.term === term) change.resolve(index);
    else change.reject(notNow());
  }

  /**
   * Returns the index of the committed change; 0 if nothing had to be changed. Throws ConveyorError;
   * `unavailable` if it can succeed later.
   */
  async change(change: MembershipChange): Promise<LogIndex> {
    const { applier, nodeId } = this.options;
    const membership = this.#membership();
    if (change.type === "add") {
      this.#checkAdded(change.id, change.address, membership);
      return await this.#propose(change);
    }
    // Its removal may say that it never started.
    if (change.type === "start" && this.#isBeingRemoved(change.id)) throw notNow();
    if (change.type === "join") this.#checkEnrolled(change.id, change.incarnation);
    if (change.type !== "remove" && change.type !== "leave") return await this.#propose(change);
    if (isWorker(applier.state.removedNodes.workers, change.id)) {
      return await this.#removeWorker(change, membership);
    }
    if (this.#plan(change) === undefined) return this.#confirmUnchanged();
    const { removedNodes } = applier.state;
    // A leader that is being removed starts no other removal: no voter might remain.
    if (change.id === nodeId || (removedNodes.has(nodeId) && !removedNodes.has(change.id))) {
      this.options.driver.step({ type: "transfer_leadership" });
      throw new ConveyorError("unavailable", `node ${nodeId} hands over the lead first; try again`);
    }
    this.#checkInactive(change.id);
    // If this node fails in between, the next leader finds a removed node among the members.
    if (!removedNodes.has(change.id)) await this.#forget(change, membership);
    return await this.#propose(change);
  }

  /** Also removes a worker that has got its id, but has never joined. */
  async #removeWorker(change: Removal, membership: Membership): Promise<LogIndex> {
    if (change.type === "remove") this.#checkInactive(change.id);
    const { removedNodes } = this.options.applier.state;
    if (!removedNodes.has(change.id)) await this.#forget(change, membership);
    // Many workers can leave at once, and only one change of members is possible at a time.
    this.#scheduleCheck();
    return await this.#propose(change);
  }

  #checkInactive(id: NodeId): void {
    const { applier, isActiveOwner } = this.options;
    if (applier.state.offsets.ownedCount(id) === 0 || !isActiveOwner(id)) return;
    const message = `node ${id} may still deliver records; try again in some seconds`;
    throw new ConveyorError("unavailable", message);
  }

  #checkEnrolled(id: NodeId, incarnation: string): void {
    const { workers } = this.options.applier.state.removedNodes;
    if (findWorker(workers, id)?.incarnation === incarnation) return;
    throw new ConveyorError("failed_precondition", `node ${id} is not a worker of this cluster`);
  }

  async #forget(change: Removal, membership: Membership): Promise<void> {
    const nodeId = change.id;
    const keepsRecords = change.type === "leave" || change.keepsRecords;
    const members = startedMembers(membership);
    const isUnstarted = !members.includes(nodeId);
    const command: ForgetNode = {
      type: "forget_node",
      nodeId,
      members,
      ...((isUnstarted || keepsRecords) && { isUnstarted }),
      ...(keepsRecords && { keepsRecords }),
    };
    this.#removals.add(command);
    try {
      await this.options.propose(command);
    } finally {
      this.#removals.delete(command);
    }
    if (this.options.applier.state.removedNodes.has(nodeId)) return;
    const message =
      `node ${nodeId} may have the only copy of some records; try again in some seconds`;
    throw new ConveyorError("unavailable", message);
  }

  #isBeingRemoved(id: NodeId): boolean {
    if (!this.#membership().members.some((member) => member.id === id)) return false;
    return this.options.applier.state.removedNodes.has(id) ||
      this.#removals.values().some(({ nodeId }) => nodeId === id);
  }

  /**
   * Transfers leadership from node `from`, to `target` if it is given. Does nothing if another node leads
   * already.
   */
  transfer(from: NodeId, target: NodeId | undefined): void {
    const { driver, nodeId, isHealthy } = this.options;
    if (nodeId !== from || nodeId === target) return;
    const { members } = this.#membership();
    const isPossible = members.some(({ id, voter }) =>
      voter && id !== nodeId && (target === undefined || id === target) && isHealthy(id)
    );
    if (!isPossible) {
      throw new ConveyorError(
        "failed_precondition",
        target === undefined
          ? `no other voter responds; node ${nodeId} keeps the lead`
          : `node ${target} is not a voter that responds; node ${nodeId} keeps the lead`,
      );
    }
    driver.step({ type: "transfer_leadership", ...(target !== undefined && { target }) });
    throw new ConveyorError("unavailable", `node ${nodeId} has not handed over the lead in time`);
  }

  #membership(): Membership {
    const { membership } = this.options.driver.core;
    if (this.#isRunning && membership !== undefined) return membership;
    throw new ConveyorError("unavailable", "this node is not the leader; try again");
  }

  #checkAdded(id: NodeId, address: string, { members }: Membership): void {
    const { applier, address: ownAddress } = this.options;
    const { workers } = applier.state.removedNodes;
    if (isReservedId(workers, id)) {
      const message = `the id ${id} is reserved for workers: choose one below ${workers.baseId}`;
      throw new ConveyorError("failed_precondition", message);
    }
    if (applier.state.removedNodes.has(id)) {
      const message = `node ${id} was removed, and its id is not used again: choose another id`;
      throw new ConveyorError("failed_precondition", message);
    }
    if (members.length > 1 || !isLoopback(ownAddress) || isLoopback(address)) return;
    throw new ConveyorError(
      "failed_precondition",
      `other machines cannot reach this node at ${ownAddress}: restart it with --raft-addr HOST:PORT`,
    );
  }

  #plan(change: MembershipChange): Membership | undefined {
    const { isHealthy, nodeId, address } = this.options;
    const membership = this.#membership();
    const isSelf = (id: NodeId) => id === nodeId;
    const members = changeMembers(membership, change, (id) => isSelf(id) || isHealthy(id));
    if (members === undefined) return undefined;
    // The address of a single node can have changed since it was first started.
    return {
      ...membership,
      members: members.map((member) => isSelf(member.id) ? { ...member, address } : member),
    };
  }

  async #propose(change: MembershipChange): Promise<LogIndex> {
    const membership = this.#plan(change);
    if (membership === undefined) return this.#confirmUnchanged();
    const entry = { kind: "membership", data: encodeMembership(membership) } as const;
    const { promise, resolve, reject } = Promise.withResolvers<LogIndex>();
    const { driver } = this.options;
    const first = driver.core.lastPosition.index + 1;
    // First, since a single node can apply the entry at once.
    this.#pending.set(first, { term: driver.core.status.term, resolve, reject });
    const effects = driver.step({ type: "propose", entries: [entry] });
    if (!effects.some(({ type }) => type === "proposed")) {
      this.#pending.delete(first);
      reject(notNow());
    }
    return await promise;
  }

  /** A repeated change has succeeded only once its first attempt is committed: that can be undone. */
  #confirmUnchanged(): LogIndex {
    if (this.#membership().index > this.options.driver.core.commitIndex) throw notNow();
    return 0;
  }

  #scheduleCheck(): void {
    if (!this.#isRunning) return;
    this.#cancelCheck ??= this.options.timers.after(this.options.intervalMs, () => {
      this.#cancelCheck = undefined;
      this.#check();
    });
  }

  /** Promotes learners that have caught up, and completes removals of an earlier leader. */
  #check(): void {
    const { driver: { core }, applier, clock } = this.options;
    const { members } = this.#membership();
    const learners = members.filter((member) =>
      !member.voter && !member.worker && !isAwaited(member)
    );
    const removed = members.filter(({ id }) => applier.state.removedNodes.has(id));
    if (learners.length + removed.length > 0) this.#scheduleCheck();
    const matches = new Map(core.peers().map(({ id, matchIndex }) => [id, matchIndex]));
    const last = core.lastPosition.index;
    const caughtUp = learners.filter(({ id }) =>
      this.#catchUp.hasCaughtUp(id, matches.get(id) ?? 0, last, clock.monotonic())
    );
    const [next] = [
      ...removed.map(({ id }) => ({ type: "remove", id }) as const),
      ...caughtUp.map(({ id }) => ({ type: "promote", id }) as const),
    ];
    // A change that is not possible now is tried again.
    if (next !== undefined) this.change(next).catch(() => {});
  }
}

export function isLoopback(address: string): boolean {
  return /^(127\.|localhost:|\[::1\])/.test(address);
}

function notNow(): ConveyorError {
  return new ConveyorError("unavailable", "another change of members is in progress; try again");
}

function outcomeUnknown(): ConveyorError {
  const message =
    "the leader changed before the change of members was committed; it may be in effect";
  return new ConveyorError("outcome_unknown", message);
}
