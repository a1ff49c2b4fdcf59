import type { Millis, NodeId } from "../../../lib/base/mod.ts";
import { internalSourceOf } from "../../../lib/cluster/state/mod.ts";
import type { StepContext } from "../../../lib/steps/step.ts";
import type { Invariant } from "../invariant.ts";
import type { CommittedEntry } from "../ledger.ts";
import type { World } from "../world.ts";
import { type Pipeline, sourceIdOf } from "./pipelines.ts";

export const BALANCE_CHECKS = {
  even: "the work is even within a minute",
  quiet: "no partition moves in a quiet cluster",
  fewest: "a new node causes the fewest moves",
  once: "a move or a stop repeats no record",
  pushes: "a move for balance refuses no push",
  complete: "every record arrives",
  load: "busy pipelines get their own nodes within a minute",
  needed: "the leader knows how many nodes the work needs",
  barred: "no partition is on a node that should not run it",
  back: "a partition that blocks after its move goes back",
} as const;

/** A written record is committed within this time, also if it waits for an object. */
const COMMIT_MS: Millis = 12_000;

/** A stop or a pause of a node, and the time in which others take over. */
type Outage = { readonly nodeId: NodeId; readonly from: Millis; readonly until: Millis };
type Write = { readonly nodeId: NodeId; readonly at: Millis };

/** Judges by the committed owners, and by what sinks and senders see. */
export class BalanceOracle implements Invariant {
  readonly name = "balance";
  readonly pipelines: Pipeline[] = [];
  readonly outages: Outage[] = [];
  /** Nodes that must not get a partition now. */
  readonly barred = new Set<NodeId>();
  moveCount = 0;
  readonly #owners = new Map<string, NodeId>();
  /** By pipeline, sink and partition; then by the number of the record. */
  readonly #writes = new Map<string, Map<number, Write>>();
  /** The highest acknowledged number, by pipeline. */
  readonly #acknowledged = new Map<Pipeline, number>();

  constructor(private readonly world: World) {}

  onCommit({ command }: CommittedEntry): void {
    if (command?.type !== "claim_partitions") return;
    for (const { sourceId, partition } of command.partitions) {
      const { owner } = this.world.ledger.reference.offsets.ownership(sourceId, partition);
      if (owner === undefined) continue;
      if (this.barred.has(owner)) this.world.fail(BALANCE_CHECKS.barred, `n${owner}: ${sourceId}`);
      const before = this.#owners.get(`${partition} ${sourceId}`) ?? owner;
      this.#owners.set(`${partition} ${sourceId}`, owner);
      if (before === owner) continue;
      this.moveCount++;
      if (this.#hasOutageSince(this.world.now)) continue;
      this.world.coverage.count(`moves of a ${sourceId.split("-")[0]}`);
    }
  }

  onWritten({ timers, pipelineId, stageId }: StepContext, texts: readonly string[]): void {
    const { world } = this;
    const process = world.processes.find(({ clock }) => clock === timers);
    if (process === undefined) return;
    for (const text of texts) {
      const [partition, number] = text.split(" ");
      const key = `${pipelineId} ${stageId} ${partition}`;
      const writes = this.#writes.get(key) ?? new Map<number, Write>();
      const before = writes.get(Number(number));
      const write = { nodeId: process.nodeId, at: world.now };
      this.#writes.set(key, writes.set(Number(number), write));
      if (before === undefined) world.coverage.count("records accepted");
      else if ([before, write].some((it) => this.#wasInterrupted(it))) {
        world.coverage.count("repeats after an outage");
      } else world.fail(BALANCE_CHECKS.once, `${key} ${number} was written by n${before.nodeId}`);
    }
  }

  onAccepted(pipeline: Pipeline, number: number): void {
    this.#acknowledged.set(pipeline, number);
  }

  /** `since`: when the sender has last had an answer. */
  onFailedPush({ id }: Pipeline, since: Millis, reason: string): void {
    if (this.#hasOutageSince(since)) this.world.coverage.count("pushes failed in an outage");
    else this.world.fail(BALANCE_CHECKS.pushes, `${id}: ${reason}`);
  }

  ownerOf(pipeline: Pipeline): NodeId | undefined {
    return this.world.ledger.reference.offsets.ownership(sourceIdOf(pipeline), 0).owner;
  }

  /** The partitions that count, by running node. `movable` has the nodes with one that is not pinned. */
  countShares(): { shares: Map<NodeId, number>; movable: Set<NodeId>; orphans: string[] } {
    const { ledger: { reference: { offsets, pipelines } }, processes } = this.world;
    const shares = new Map(processes.map(({ nodeId }) => [nodeId, 0]));
    for (const id of this.barred) shares.delete(id);
    const movable = new Set<NodeId>();
    const orphans: string[] = [];
    for (const pipeline of this.pipelines) {
      if (!pipelines.get(pipeline.id)?.spec.enabled) continue;
      const sourceId = sourceIdOf(pipeline);
      const stored = offsets.get(internalSourceOf(sourceId)) ?? offsets.get(sourceId);
      for (let partition = 0; partition < pipeline.partitionCount; partition++) {
        const owner = stored?.get(partition)?.ownership?.owner;
        if (owner !== undefined && shares.has(owner)) {
          if (pipeline.input === "ending") continue;
          shares.set(owner, shares.get(owner)! + 1);
          if (pipeline.node === 0) movable.add(owner);
        } else if (pipeline.node === 0 || shares.has(pipeline.node as NodeId)) {
          orphans.push(sourceId);
        }
      }
    }
    return { shares, movable, orphans };
  }

  findImbalance(): string | undefined {
    const { shares, movable, orphans } = this.countShares();
    if (orphans.length > 0) return `no running node has ${orphans[0]}`;
    const least = Math.min(...shares.values());
    const isEven = movable.values().every((id) => shares.get(id)! <= least + 1);
    return isEven ? undefined : `the nodes have ${[...shares.values()].join(", ")} partitions`;
  }

  findMissing(): string | undefined {
    for (const [key, writes] of this.#writes) {
      if (Math.max(...writes.keys()) > writes.size) return `${key} has a hole`;
    }
    for (const [{ id, hasHolds }, number] of this.#acknowledged) {
      for (const sink of hasHolds ? ["table", "lake"] : ["table"]) {
        const key = `${id} ${sink} payload`;
        if (!this.#writes.get(key)?.has(number)) return `${key} lacks ${number}`;
      }
    }
    return undefined;
  }

  /** A partition that has an owner must also be read. */
  findUnread(since: Millis): string | undefined {
    const { ledger: { reference: { pipelines } }, machines } = this.world;
    for (const { id, input, node, partitionCount } of this.pipelines) {
      if (input === "ending" || input === "webhook" || input === "service") continue;
      if (!pipelines.get(id)?.spec.enabled || machines[node - 1]?.isRunning === false) continue;
      for (let partition = 0; partition < partitionCount; partition++) {
        const writes = this.#writes.get(`${id} table ${partition}`);
        if (!writes?.values().some(({ at }) => at >= since)) {
          return `${id} ${partition} is not read`;
        }
      }
    }
    return undefined;
  }

  #wasInterrupted({ nodeId, at }: Write): boolean {
    return this.outages.some((it) =>
      it.nodeId === nodeId && at > it.from - COMMIT_MS && at < it.until
    );
  }

  #hasOutageSince(since: Millis): boolean {
    return this.outages.some(({ until }) => until > since);
  }
}
