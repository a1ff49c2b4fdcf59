import { type Millis, type NodeId, nodeId } from "../../lib/base/mod.ts";
import type { Effect, Entry, LogPosition } from "../../lib/cluster/raft/mod.ts";
import type { Command } from "../../lib/cluster/state/mod.ts";
import { VirtualTime } from "../support/virtual_time.ts";
import { identify } from "./commands.ts";
import { Coverage } from "./coverage.ts";
import * as format from "./format.ts";
import type { Acknowledgement, Invariant, SimulationView } from "./invariant.ts";
import { AcknowledgedWrites } from "./invariants/acknowledged_writes.ts";
import { Assignments } from "./invariants/assignments.ts";
import { AtMostOnce } from "./invariants/at_most_once.ts";
import { ClusterFormation } from "./invariants/cluster_formation.ts";
import { CommitRule } from "./invariants/commit_rule.ts";
import { CommittedEntriesKept } from "./invariants/committed_entries_kept.ts";
import { Drains } from "./invariants/drains.ts";
import { ElectionSafety } from "./invariants/election_safety.ts";
import { Evictions } from "./invariants/evictions.ts";
import { FencedCheckpoints } from "./invariants/fenced_checkpoints.ts";
import { FencedOwners } from "./invariants/fenced_owners.ts";
import { HungDisks } from "./invariants/hung_disks.ts";
import { LeaderCompleteness } from "./invariants/leader_completeness.ts";
import { LeaderStepsDown } from "./invariants/leader_steps_down.ts";
import { Leases } from "./invariants/leases.ts";
import { LinearizableReads } from "./invariants/linearizable_reads.ts";
import { LogMatching } from "./invariants/log_matching.ts";
import { MembershipChanges } from "./invariants/membership_changes.ts";
import { MessageLimits } from "./invariants/message_limits.ts";
import { MonotonicOffsets } from "./invariants/monotonic_offsets.ts";
import { PartitionOwners } from "./invariants/partition_owners.ts";
import { PersistBeforeSend } from "./invariants/persist_before_send.ts";
import { PipelineVersions } from "./invariants/pipeline_versions.ts";
import { RecordDelivery } from "./invariants/record_delivery.ts";
import { SnapshotMembership } from "./invariants/snapshot_membership.ts";
import { SnapshotTransfers } from "./invariants/snapshot_transfers.ts";
import { StateMachineSafety } from "./invariants/state_machine_safety.ts";
import { Watches } from "./invariants/watches.ts";
import { Ledger } from "./ledger.ts";
import { Machine, type NodeProcess } from "./machine.ts";
import { SimulatedNetwork } from "./network.ts";
import { Repeats } from "./orderly/repeats.ts";
import { Random } from "./random.ts";
import { SimulatedSink } from "./records/sink.ts";
import type { RecordEnvironment } from "./records/record_environment.ts";
import type { OldCluster } from "./restore/old_cluster.ts";
import type { RunSettings } from "./settings.ts";
import { Trace } from "./trace.ts";

/** The first violated invariant of a run. */
export type Violation = { readonly invariant: string; readonly problem: string };

/** Simulated machines, network and time. Reports all events to the invariants. */
export class World implements SimulationView {
  readonly time = new VirtualTime();
  readonly trace = new Trace(() => this.time.monotonic());
  readonly ledger: Ledger;
  readonly coverage = new Coverage();
  /** In the order of their creation, including those that are switched off. */
  readonly machines: Machine[] = [];
  readonly #machinesById = new Map<number, Machine>();
  readonly network: SimulatedNetwork;
  readonly formation = new ClusterFormation(this);
  readonly electionSafety = new ElectionSafety(this);
  readonly linearizableReads = new LinearizableReads(this);
  readonly leases = new Leases(this);
  readonly drains = new Drains(this);
  readonly watches = new Watches(this);
  readonly pipelines = new PipelineVersions(this);
  readonly partitionOwners = new PartitionOwners(this);
  readonly records = new RecordDelivery(this);
  readonly leaderStepsDown = new LeaderStepsDown(this);
  readonly hungDisks = new HungDisks(this);
  readonly membershipChanges = new MembershipChanges(this);
  /** Called in this order. */
  readonly invariants: Invariant[] = [
    this.formation,
    this.electionSafety,
    new LogMatching(this),
    new LeaderCompleteness(this),
    new CommittedEntriesKept(this),
    new CommitRule(this),
    new MonotonicOffsets(this),
    new PersistBeforeSend(this),
    new StateMachineSafety(this),
    new AcknowledgedWrites(this),
    new AtMostOnce(this),
    new SnapshotMembership(this),
    new SnapshotTransfers(this),
    new MessageLimits(this),
    new Assignments(this),
    this.linearizableReads,
    this.leases,
    this.drains,
    this.watches,
    this.pipelines,
    this.partitionOwners,
    this.records,
    this.leaderStepsDown,
    this.hungDisks,
    this.membershipChanges,
    new FencedOwners(this),
    new FencedCheckpoints(this),
    new Evictions(this, this.partitionOwners),
  ];
  readonly repeats: Repeats;
  /** Whether all faults are over. */
  isHealed = false;
  /** Whether the operator has requested a change of members. */
  hasChangedMembers = false;
  violation: Violation | undefined;
  readonly #diskRandom: Random;
  /** Gets the records of all sources. */
  readonly sink: SimulatedSink;
  /** Replaces that sink, and the stores of records. */
  recordEnvironment: RecordEnvironment | undefined;

  /** With `oldCluster`, the cluster starts as one node that restores its backup. */
  constructor(readonly settings: RunSettings, readonly oldCluster?: OldCluster) {
    const { seed, nodes, network } = settings;
    this.#diskRandom = this.random("disk");
    this.invariants.push(this.repeats = new Repeats(this));
    this.sink = new SimulatedSink(this);
    const founders = Array.from({ length: oldCluster ? 1 : nodes }, () => this.addMachine());
    for (const machine of founders) machine.peers = founders.filter((other) => other !== machine);
    this.ledger = new Ledger(oldCluster?.restoreOn(founders[0]!));
    this.network = new SimulatedNetwork(this.time, new Random(seed, "network"), network, {
      sent: (from, to, message) => {
        const process = this.processOf(from);
        if (process === undefined) return;
        this.trace.note(`${process.name} sends ${to} ${format.message(message)}`);
        this.#notify((invariant) => invariant.onSend?.(process, to, message));
      },
      lost: (from, to) => {
        this.coverage.count("lost messages");
        this.trace.note(`lost from n${from} to n${to}`);
      },
    });
    this.#notify((invariant) => invariant.onStart?.());
  }

  /** `addWorker` passes the identity that the cluster has given a worker. */
  addMachine(worker?: Pick<Machine, "nodeId" | "incarnation">): Machine {
    const { drift, disk } = this.settings;
    const id = worker?.nodeId ?? nodeId(this.machines.filter((it) => !it.isWorker).length + 1);
    const random = this.random(`machine ${id}`);
    const skew = {
      rate: 1 + random.between(-drift, drift),
      wallError: drift === 0 ? 0 : random.between(-60_000, 60_000),
    };
    const machine = new Machine(id, skew, { ...disk }, worker?.incarnation);
    this.#machinesById.set(id, machine);
    this.machines.push(machine);
    return machine;
  }

  machineOf(id: number): Machine | undefined {
    return this.#machinesById.get(id);
  }

  /** As `activeMachines`, without workers. */
  get activeVoters(): Machine[] {
    return this.activeMachines.filter(({ isWorker }) => !isWorker);
  }

  /** Machines that are switched on. */
  get activeMachines(): Machine[] {
    return this.machines.filter(({ isOff }) => !isOff);
  }

  get now(): Millis {
    return this.time.monotonic();
  }

  /** A separate generator for each part, so that changes in one do not affect the others. */
  random(part: string): Random {
    return new Random(this.settings.seed, part);
  }

  get diskRandom(): Random {
    return this.#diskRandom;
  }

  processOf(id: NodeId): NodeProcess | undefined {
    return this.machineOf(id)?.process;
  }

  /** Running processes. */
  get processes(): NodeProcess[] {
    // Invariants ask after every event, and `flatMap` is slow.
    const processes: NodeProcess[] = [];
    for (const { process } of this.machines) if (process?.isAlive) processes.push(process);
    return processes;
  }

  get servingProcesses(): NodeProcess[] {
    return this.processes.filter(({ isServing }) => isServing);
  }

  /** The leader with the highest term. */
  get leader(): NodeProcess | undefined {
    const leaders = this.processes.filter(({ status }) => status.role === "leader");
    return leaders.sort((a, b) => b.status.term - a.status.term)[0];
  }

  fail(invariant: string, problem: string): void {
    if (this.violation !== undefined || this.settings.disabledInvariants.has(invariant)) return;
    this.trace.note(`VIOLATION ${invariant}: ${problem}`);
    this.violation = { invariant, problem };
  }

  #notify(notify: (invariant: Invariant) => void): void {
    for (const invariant of this.invariants) notify(invariant);
  }

  onExit(process: NodeProcess): void {
    this.#notify((invariant) => invariant.onExit?.(process));
  }

  onEffect(process: NodeProcess, effect: Effect): void {
    this.trace.note(`${process.name} ${format.effect(effect)}`);
    this.#notify((invariant) => invariant.onEffect?.(process, effect));
    switch (effect.type) {
      case "persist":
        if (effect.entries.some(({ kind }) => kind !== "command")) this.#updateVoters(process);
        return this.ledger.shadow(process).write(effect.entries);
      case "apply":
        for (const entry of effect.entries) this.onApply(process, entry);
        return;
      case "status_changed":
        process.status = effect.status;
        return;
      default:
        return;
    }
  }

  #updateVoters({ nodeId, voters }: NodeProcess): void {
    // A single voter leads before its start has returned.
    this.network.isolation.setVoters(nodeId, voters.length === 0 ? [nodeId] : voters);
  }

  onApply(process: NodeProcess, entry: Entry): void {
    this.#notify((invariant) => invariant.onApply?.(process, entry));
    const log = this.ledger.shadow(process);
    log.applied = log.appliedFromLog = entry.index;
    if (entry.index !== this.ledger.index + 1) return;
    const term = Math.max(process.status.term, process.machine.log.hardState.term);
    const committed = this.ledger.commit(entry, term, this.now);
    const { command } = committed;
    if (command !== undefined) this.trace.note(`${entry.index}: ${identify(command)}`);
    this.#notify((invariant) => invariant.onCommit?.(committed, process));
  }

  onReset(process: NodeProcess, base: LogPosition): void {
    this.trace.note(`${process.name} resets its log to ${format.position(base)}`);
    this.coverage.count("snapshots installed");
    const isOutdated = this.ledger.index - base.index > this.settings.cluster.snapshotInterval;
    if (isOutdated) this.coverage.count("snapshots installed under load");
    this.#notify((invariant) => invariant.onReset?.(process, base));
    this.ledger.shadow(process).reset(base);
  }

  onCompact(process: NodeProcess, base: LogPosition): void {
    this.#notify((invariant) => invariant.onCompact?.(process, base));
    this.ledger.shadow(process).compact(base);
  }

  onSnapshot(machine: Machine): void {
    const position = machine.snapshots.published?.snapshot.position;
    this.trace.note(
      `n${machine.nodeId} stores a snapshot at ${position && format.position(position)}`,
    );
    this.coverage.count("snapshots published");
    this.#notify((invariant) => invariant.onSnapshot?.(machine));
  }

  onAcknowledged(write: Acknowledgement): void {
    this.coverage.count("writes acknowledged");
    this.#notify((invariant) => invariant.onAcknowledged?.(write));
  }

  onRefused(command: Command): void {
    this.coverage.count("writes refused");
    this.#notify((invariant) => invariant.onRefused?.(command));
  }

  onRead(revision: number, floor: number): void {
    this.coverage.count("linearizable reads");
    this.#notify((invariant) => invariant.onRead?.(revision, floor));
  }

  onLog(process: NodeProcess, message: string, fields: Readonly<Record<string, unknown>>): void {
    this.#notify((invariant) => invariant.onLog?.(process, message, fields));
  }

  onEventDone(): void {
    this.#notify((invariant) => invariant.onEventDone?.());
  }

  onEnd(): void {
    if (this.violation !== undefined) return;
    this.#notify((invariant) => invariant.onEnd?.());
  }
}
