import type { Millis, NodeId } from "../../../lib/base/mod.ts";
import { isInternalSource } from "../../../lib/cluster/state/mod.ts";
import type { Invariant, SimulationView } from "../invariant.ts";
import type { CommittedEntry } from "../ledger.ts";
import type { NodeProcess } from "../machine.ts";

export const REPEAT_CHECKS = {
  once: "without a crash, no sink gets a confirmed record again",
  counted: "the repeats of a move are counted",
  real: "a node counts only records that it can have repeated",
} as const;

/** Names in the coverage. */
export const WRITES = {
  checked: "writes checked for repeats",
  unlimited: "writes excused by a replay or an edit",
  behindRetry: "writes excused by an earlier retry",
} as const;

/** A stop must wait at least so long for the answer to a call. */
const PATIENCE_MS: Millis = 250;

/** A record, or a part of it, that a sink has written. */
export type Write = {
  readonly sink: string;
  readonly pipelineId: string;
  /** Names the pipeline and the source record. */
  readonly record: string;
  readonly part: number;
  /** How often the pipeline leads it to the sink; Infinity if the user has asked for repeats. */
  readonly copies: number;
  /** When an ordered service has last got an earlier record for a retry. Older writes follow that again. */
  readonly retriedAt?: Millis | undefined;
  /** When the sink has got it, if it has held it since. */
  readonly heldSince?: Millis | undefined;
};

type Written = {
  readonly total: number;
  readonly sinceMove: number;
  readonly nodeId: NodeId;
  /** The node that had written it before the last move, and so has to count the repeat. */
  readonly earlierId: NodeId;
  readonly at: Millis;
};

/** What one node has done for one pipeline. */
type Account = {
  readonly pipelineId: string;
  readonly nodeId: NodeId;
  readonly written: Set<string>;
  /** The records that were written again after a move. */
  readonly repeated: Set<string>;
  /** The counts of repeats that it has reported. */
  readonly counts: number[];
};

/** Judges by what the sinks have written. Only a partition that has moved may be repeated. */
export class Repeats implements Invariant {
  readonly name = "repeats";
  /** False from the first crash or reset on. */
  isActive: boolean;
  /** The operator has asked to remove them, which moves their partitions, also during a stop. */
  readonly removedNodes = new Set<NodeId>();
  readonly #written = new Map<string, Written>();
  readonly #owners = new Map<string, NodeId>();
  /** When each node has last lost a partition. */
  readonly #lostAt = new Map<NodeId, Millis>();
  readonly #accounts = new Map<string, Account>();
  /** These nodes were removed while they were stopped, so they could count no repeat. */
  readonly #removedWhileDown = new Set<NodeId>();
  /** The last exit, election or change of members. */
  #disturbedAt: Millis = 0;

  constructor(private readonly world: SimulationView) {
    this.isActive = world.settings.isOrderly;
  }

  /** Whether a write counts although its call is cancelled now. */
  isCutShort(process: NodeProcess, startedAt: Millis): boolean {
    // A node's own word only adds to its duty: it is excused only if the cluster was disturbed.
    const hasMajority = process.records?.router.mayCall === true || this.#isCalmAround(process);
    return process.isStopping && hasMajority && this.world.now - startedAt < PATIENCE_MS;
  }

  onWritten({ nodeId }: NodeProcess, write: Write): void {
    const { sink, pipelineId, record, part, copies, retriedAt = -1, heldSince } = write;
    if (!this.isActive) return;
    const { world } = this;
    const name = `${record}.${part} at ${sink}`;
    const before = this.#written.get(name);
    const last = before !== undefined && before.at > retriedAt ? before : undefined;
    const hasMoved = last?.nodeId !== nodeId || last.at <= (this.#lostAt.get(nodeId) ?? -1);
    const total = (last?.total ?? 0) + 1;
    const sinceMove = hasMoved ? 1 : last.sinceMove + 1;
    const at = heldSince ?? world.now;
    // The earlier owner can finish an object after the next owner's write.
    const firstId = last === undefined || at < last.at ? nodeId : last.nodeId;
    const earlierId = hasMoved ? firstId : last.earlierId;
    this.#written.set(name, { total, sinceMove, nodeId, earlierId, at });
    this.#accountOf(pipelineId, nodeId).written.add(record);
    if (copies === Infinity) world.coverage.count(WRITES.unlimited);
    else if (last !== before) world.coverage.count(WRITES.behindRetry);
    else world.coverage.count(WRITES.checked);
    if (sinceMove > copies) world.fail(REPEAT_CHECKS.once, `${name} is written ${total} times`);
    else if (total > copies) this.#accountOf(pipelineId, earlierId).repeated.add(record);
  }

  onExit(): void {
    this.#disturbedAt = this.world.now;
  }

  onCommit({ command }: CommittedEntry): void {
    if (!this.isActive) return;
    if (command === undefined) this.#disturbedAt = this.world.now;
    if (command?.type === "forget_node") this.#onForgotten(command.nodeId);
    if (command?.type !== "claim_partitions" && command?.type !== "release_partitions") return;
    const { world } = this;
    for (const { sourceId, partition } of command.partitions) {
      const key = `${sourceId}/${partition}`;
      const before = this.#owners.get(key);
      const { owner } = world.ledger.reference.offsets.ownership(sourceId, partition);
      if (owner !== undefined) this.#owners.set(key, owner);
      // The records without numbers of a node that was alone move to an internal source.
      if (before === undefined && isInternalSource(sourceId) && world.settings.nodes === 1) {
        this.#lostAt.set(world.machines[0]!.nodeId, Infinity);
      }
      if (before === undefined || before === owner) continue;
      // A stop is no reason to give up a partition whose records would be repeated.
      const isStopping = world.machineOf(before)?.process?.isStopping;
      if (owner === undefined && isStopping && !this.#isLeaving(before)) continue;
      this.#lostAt.set(before, Math.max(world.now, this.#lostAt.get(before) ?? 0));
    }
  }

  onLog(
    { nodeId }: NodeProcess,
    _message: string,
    fields: Readonly<Record<string, unknown>>,
  ): void {
    const count = Number(fields["repeated"] ?? 0);
    if (count > 0) this.#accountOf(`${fields["pipeline"]}`, nodeId).counts.push(count);
  }

  /**
   * Call when nothing waits. The status says "up to", since it also counts dead letters and records that a sink
   * holds. `countUnwritten` returns how many of these a pipeline can have had.
   */
  finish(countUnwritten: (pipelineId: string) => number): void {
    if (!this.isActive) return;
    this.isActive = false;
    const { world } = this;
    for (const { pipelineId, nodeId, written, repeated, counts } of this.#accounts.values()) {
      const sum = counts.reduce((sum, count) => sum + count, 0);
      const claim = `n${nodeId} has counted ${counts.join(" + ") || 0} repeats of ${pipelineId}`;
      if (repeated.size > 0) world.coverage.count("records repeated by a move", repeated.size);
      if (sum < repeated.size && !this.#removedWhileDown.has(nodeId)) {
        world.fail(REPEAT_CHECKS.counted, `${claim}: ${[...repeated]}`);
      }
      if (sum === 0) continue;
      if (!this.#mayCount(nodeId)) world.fail(REPEAT_CHECKS.real, `${claim} without a move`);
      // Each stop during a hand-over counts the same records again.
      const limit = written.size + countUnwritten(pipelineId);
      if (Math.max(...counts) > limit) world.fail(REPEAT_CHECKS.real, `${claim}, but had ${limit}`);
    }
  }

  /** A node that leaves the cluster counts before its partitions move. */
  #mayCount(nodeId: NodeId): boolean {
    return this.#lostAt.has(nodeId) || (this.#isLeaving(nodeId) && this.#lostAt.size > 0);
  }

  /** A worker leaves the cluster with each stop. */
  #isLeaving(nodeId: NodeId): boolean {
    return this.removedNodes.has(nodeId) || this.world.machineOf(nodeId)?.isWorker === true;
  }

  #onForgotten(nodeId: NodeId): void {
    const isDown = this.world.machineOf(nodeId)?.isRunning === false;
    if (isDown && this.removedNodes.has(nodeId)) this.#removedWhileDown.add(nodeId);
  }

  #isCalmAround({ machine }: NodeProcess): boolean {
    const { now, machines, settings } = this.world;
    return now - this.#disturbedAt > settings.ownerTimeout &&
      machines.every((it) => it === machine || it.isOff || it.process?.isServing);
  }

  #accountOf(pipelineId: string, nodeId: NodeId): Account {
    const key = `${pipelineId} ${nodeId}`;
    const account: Account = this.#accounts.get(key) ??
      { pipelineId, nodeId, written: new Set(), repeated: new Set(), counts: [] };
    this.#accounts.set(key, account);
    return account;
  }
}
