import type { Millis, NodeId } from "../../../lib/base/mod.ts";
import { isInternalSource } from "../../../lib/cluster/state/mod.ts";
import type { Invariant, SimulationView } from "../invariant.ts";
import type { CommittedEntry } from "../ledger.ts";
import type { NodeProcess } from "../machine.ts";

export const REPEAT_CHECKS = {
  once: "without a crash, no sink gets a confirmed record again",
  counted: "the repeats of a move are counted",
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
  /** Undefined in a run with one pipeline. */
  readonly pipelineId?: string;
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

type Written = { total: number; sinceMove: number; nodeId: NodeId; at: Millis };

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
  /** With the pipeline of each. */
  readonly #repeatedRecords = new Map<string, string | undefined>();
  /** What the nodes have reported. */
  readonly #counts: { readonly pipelineId: unknown; readonly count: number }[] = [];

  constructor(private readonly world: SimulationView) {
    this.isActive = world.settings.isOrderly;
  }

  /** Whether a write counts although its call is cancelled now. */
  isCutShort(process: NodeProcess, startedAt: Millis): boolean {
    const hasMajority = process.records?.router.mayCall === true;
    return process.isStopping && hasMajority && this.world.now - startedAt < PATIENCE_MS;
  }

  onWritten({ nodeId }: NodeProcess, write: Write): void {
    const { sink, record, part, copies, retriedAt = -1, heldSince } = write;
    if (!this.isActive) return;
    const { world } = this;
    const name = `${record}.${part} at ${sink}`;
    const before = this.#written.get(name);
    const last = before !== undefined && before.at > retriedAt ? before : undefined;
    const hasMoved = last?.nodeId !== nodeId || last.at <= (this.#lostAt.get(nodeId) ?? -1);
    const total = (last?.total ?? 0) + 1;
    const sinceMove = hasMoved ? 1 : last.sinceMove + 1;
    this.#written.set(name, { total, sinceMove, nodeId, at: heldSince ?? world.now });
    if (copies === Infinity) world.coverage.count(WRITES.unlimited);
    else if (last !== before) world.coverage.count(WRITES.behindRetry);
    else world.coverage.count(WRITES.checked);
    if (sinceMove > copies) world.fail(REPEAT_CHECKS.once, `${name} is written ${total} times`);
    else if (total > copies) this.#repeatedRecords.set(record, write.pipelineId);
  }

  onCommit({ command }: CommittedEntry): void {
    if (!this.isActive) return;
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
      if (owner === undefined && isStopping && !this.removedNodes.has(before)) continue;
      this.#lostAt.set(before, Math.max(world.now, this.#lostAt.get(before) ?? 0));
    }
  }

  onLog(_message: string, fields: Readonly<Record<string, unknown>>): void {
    const count = Number(fields["repeated"] ?? 0);
    if (count > 0) this.#counts.push({ pipelineId: fields["pipeline"], count });
  }

  /** Call when nothing waits. */
  finish(): void {
    if (!this.isActive) return;
    this.isActive = false;
    const { size } = this.#repeatedRecords;
    if (size > 0) this.world.coverage.count("records repeated by a move", size);
    if (this.#counts.length > 0 && this.#lostAt.size === 0) {
      this.world.fail(REPEAT_CHECKS.counted, "repeats are counted, but no partition has moved");
    }
    for (const [id, repeated] of Map.groupBy(this.#repeatedRecords, ([, id]) => id)) {
      // The status says "up to": a count includes records that the next owner need not send.
      const counted = this.#counts.filter(({ pipelineId }) => id === undefined || id === pipelineId)
        .reduce((sum, { count }) => sum + count, 0);
      if (repeated.length <= counted) continue;
      const problem = `${counted} are counted of ${repeated.map(([record]) => record)}`;
      this.world.fail(REPEAT_CHECKS.counted, problem);
    }
  }
}
