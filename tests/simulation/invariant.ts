import type { Clock, LogIndex, Millis, NodeId, Revision, Timers } from "../../lib/base/mod.ts";
import type { Effect, Entry, LogPosition, Message } from "../../lib/cluster/raft/mod.ts";
import type { Command } from "../../lib/cluster/state/mod.ts";
import type { Coverage } from "./coverage.ts";
import type { CommittedEntry, Ledger } from "./ledger.ts";
import type { Machine, NodeProcess } from "./machine.ts";
import type { SimulatedNetwork } from "./network.ts";
import type { RunSettings } from "./settings.ts";

/** The part of the simulation that invariants use. */
export type SimulationView = {
  readonly settings: RunSettings;
  readonly time: Clock & Timers;
  readonly now: Millis;
  readonly machines: readonly Machine[];
  machineOf(id: number): Machine | undefined;
  /** Processes that clients can call. */
  readonly servingProcesses: readonly NodeProcess[];
  readonly network: SimulatedNetwork;
  readonly ledger: Ledger;
  readonly coverage: Coverage;
  /** Ends the run with a violation. */
  fail(invariant: string, problem: string): void;
};

/** A write that a node acknowledged to a client. */
export type Acknowledgement = {
  readonly command: Command;
  readonly revision: Revision;
  readonly by: NodeProcess;
};

/**
 * A property that must always hold. The simulation calls the methods for every event, before the
 * ledger records it; the invariant calls `fail` when the property is violated.
 */
export interface Invariant {
  readonly name: string;
  /** No process runs yet. The ledger has the initial state. */
  onStart?(): void;
  onExit?(process: NodeProcess): void;
  /** The core has returned an effect, which is not carried out yet. */
  onEffect?(process: NodeProcess, effect: Effect): void;
  onSend?(process: NodeProcess, to: NodeId, message: Message): void;
  /** A process applies an entry, also during recovery. */
  onApply?(process: NodeProcess, entry: Entry): void;
  /** The first process applies an entry. Called after the ledger has recorded it. */
  onCommit?(entry: CommittedEntry, process: NodeProcess): void;
  /** A process replaces its log by a snapshot from the leader. */
  onReset?(process: NodeProcess, base: LogPosition): void;
  onCompact?(process: NodeProcess, base: LogPosition): void;
  /** A machine has stored a new snapshot. */
  onSnapshot?(machine: Machine): void;
  onAcknowledged?(write: Acknowledgement): void;
  /** A write failed with an error that guarantees that it is never applied. */
  onRefused?(command: Command): void;
  /** A linearizable read returned the state at `revision`; it started after `floor` was visible. */
  onRead?(revision: Revision, floor: LogIndex): void;
  /** A process has logged a line. A check may demand or refute it, but takes no excuse from it. */
  onLog?(process: NodeProcess, message: string, fields: Readonly<Record<string, unknown>>): void;
  /** An event and everything it triggered are finished. */
  onEventDone?(): void;
  /** The run is over, and the cluster has recovered. */
  onEnd?(): void;
}
