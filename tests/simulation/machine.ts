/** Simulated machines and the node processes that run on them. */
import {
  ConveyorError,
  type FatalError,
  type Incarnation,
  type Millis,
  type NodeId,
  type Timers,
} from "../../lib/base/mod.ts";
import type {
  Balancer,
  ClusterRecords,
  PipelineStatsReader,
  RecordRouter,
} from "../../lib/engine/mod.ts";
import type { ControlPlane, Node } from "../../lib/cluster/node/mod.ts";
import type { RaftStatus } from "../../lib/cluster/raft/mod.ts";
import type { IdentityStore } from "../../lib/cluster/storage/mod.ts";
import {
  MemoryIdentityStore,
  MemoryLogDisk,
  MemoryRecordDisk,
  MemorySnapshotDisk,
} from "../support/storage/memory/mod.ts";
import type { DiskConditions, DiskSession } from "./disk.ts";
import type { Skew } from "./skewed_clock.ts";

type Disk = Pick<Machine, "log" | "snapshots" | "recordDisk" | "identity">;

/** A machine keeps its disk when its process crashes. */
export class Machine {
  readonly address: string;
  incarnation!: Incarnation;
  log!: MemoryLogDisk;
  snapshots!: MemorySnapshotDisk;
  recordDisk!: MemoryRecordDisk;
  identity!: IdentityStore;
  /** The running process, or the last one. */
  process: NodeProcess | undefined;
  processCount = 0;
  /** How often the disk was replaced by an empty one or by an older copy. */
  diskLosses = 0;
  /** Value of `--peers`. */
  peers: readonly Machine[] = [];
  /** A machine that is switched off starts no process. */
  isOff = false;
  readonly #lostDisks: Disk[] = [];

  constructor(
    readonly nodeId: NodeId,
    readonly skew: Skew,
    readonly diskConditions: DiskConditions,
    private readonly workerIncarnation?: Incarnation,
  ) {
    this.address = `machine-${nodeId}:7000`;
    this.#format();
  }

  get isWorker(): boolean {
    return this.workerIncarnation !== undefined;
  }

  get isRunning(): boolean {
    return this.process?.isAlive === true;
  }

  /** Replaces the disk by an empty one. */
  replaceDisk(): void {
    this.#loseDisk();
    this.#format();
  }

  /** Copies the disk. Returns a function that replaces the disk by this copy. */
  copyDisk(): () => void {
    const identity = new MemoryIdentityStore(this.identity.get());
    identity.update(this.identity.get());
    const records = structuredClone({ ...this.recordDisk, store: undefined });
    const copy: Disk = {
      identity,
      log: { ...this.log, entries: [...this.log.entries] },
      snapshots: { ...this.snapshots },
      recordDisk: Object.assign(new MemoryRecordDisk(), records),
    };
    return () => {
      this.#loseDisk();
      Object.assign(this, copy);
    };
  }

  #loseDisk(): void {
    this.diskLosses++;
    const { log, snapshots, recordDisk, identity } = this;
    this.#lostDisks.push({ log, snapshots, recordDisk, identity });
  }

  #format(): void {
    this.incarnation = this.workerIncarnation ??
      `incarnation-${this.nodeId}-${this.diskLosses}` as Incarnation;
    this.log = new MemoryLogDisk();
    this.snapshots = new MemorySnapshotDisk();
    this.recordDisk = new MemoryRecordDisk();
    const { nodeId, incarnation } = this;
    this.identity = new MemoryIdentityStore({ nodeId, incarnation });
    if (this.isWorker) this.identity.update({ isWorker: true });
  }

  /** Whether the entry is on this disk or on a lost one. */
  hasEntry(index: number, term: number): boolean {
    return [this, ...this.#lostDisks].some((disk) => hasEntry(disk, index, term));
  }
}

function hasEntry({ log, snapshots }: Disk, index: number, term: number): boolean {
  if (index <= (snapshots.published?.snapshot.position.index ?? 0)) return true;
  return log.entries[index - log.base.index - 1]?.term === term;
}

/** The delivery of records in a process. */
export type RunningRecords = {
  readonly router: RecordRouter;
  readonly cluster: ClusterRecords;
  readonly balancer: Balancer;
  readonly stats: PipelineStatsReader;
  /** A worker hands over first, and leaves the cluster. */
  readonly stop: () => Promise<void>;
};

/** Result of a client's call to a node. */
export type CallResult<T> =
  | { readonly type: "answered"; readonly value: T }
  | { readonly type: "failed"; readonly error: ConveyorError }
  /** The process crashed: the outcome is unknown. */
  | { readonly type: "died" };

const FOLLOWER: RaftStatus = { role: "follower", term: 0, leader: undefined, ready: false };

/** One process, from the start of a node to its exit. Later events do not reach it. */
export class NodeProcess {
  readonly name: string;
  node: Node | undefined;
  /** What its components get as their timers. */
  clock: Timers | undefined;
  /** Its writes to the Raft log and the snapshots. */
  disk: DiskSession | undefined;
  recordSession: DiskSession | undefined;
  /** The running write to the Raft log. */
  logWrite: { readonly since: Millis; readonly isAppend: boolean } | undefined;
  /** Undefined until the node accepts records. */
  records: RunningRecords | undefined;
  status: RaftStatus = FOLLOWER;
  /** The process crashes before the effect that decrements this to zero. */
  effectsLeft = Infinity;
  /** Whether a graceful shutdown is in progress. */
  isStopping = false;
  /** Why the node stopped itself. */
  fatalError: FatalError | undefined;
  readonly startedAt: Millis;
  /** Pauses of the process, including the end of a current one. */
  readonly pauses: { readonly from: Millis; readonly until: Millis }[] = [];
  readonly #timers: Timers;
  #isAlive = true;
  /** Events that arrive during a pause. */
  #delayed: { readonly events: (() => void)[]; readonly calls: (() => void)[] } | undefined;
  readonly #openCalls = new Set<() => void>();

  constructor(readonly machine: Machine, number: number, timers: Timers, now: Millis) {
    this.name = `n${machine.nodeId}.${number}`;
    this.#timers = timers;
    this.startedAt = now;
  }

  get isAlive(): boolean {
    return this.#isAlive;
  }

  get address(): string {
    return this.machine.address;
  }

  get nodeId(): NodeId {
    return this.machine.nodeId;
  }

  get incarnation(): Incarnation {
    return this.machine.incarnation;
  }

  /** Voters according to the log of this process. */
  get voters(): NodeId[] {
    return (this.node?.members() ?? []).filter(({ voter }) => voter).map(({ id }) => id);
  }

  /** End of the last pause, which may be in the future. */
  get resumedAt(): Millis {
    return this.pauses.at(-1)?.until ?? this.startedAt;
  }

  /** Whether clients can call the node. */
  get isServing(): boolean {
    return this.#isAlive && this.node !== undefined && !this.isStopping;
  }

  /** Runs a timer, or the callback of a finished write or a message. */
  run(work: () => void): void {
    if (!this.#isAlive) return;
    if (this.#delayed !== undefined) this.#delayed.events.push(work);
    else work();
  }

  #runCall(work: () => void): void {
    if (!this.#isAlive) return;
    if (this.#delayed !== undefined) this.#delayed.calls.push(work);
    else work();
  }

  /**
   * Delays all events and calls for `span`. `callsFirst` determines the order in which they run
   * afterwards. Returns false if the process is already paused.
   */
  pause(now: Millis, span: Millis, callsFirst: boolean, resumed: () => void): boolean {
    if (!this.#isAlive || this.#delayed !== undefined) return false;
    this.#delayed = { events: [], calls: [] };
    this.pauses.push({ from: now, until: now + span });
    this.#timers.after(span, () => this.#resume(callsFirst, resumed));
    return true;
  }

  #resume(callsFirst: boolean, resumed: () => void): void {
    if (!this.#isAlive) return;
    const { events, calls } = this.#delayed!;
    this.#delayed = undefined;
    this.#schedule(callsFirst ? calls : events);
    resumed();
    this.#schedule(callsFirst ? events : calls);
  }

  /** Runs each callback in its own event-loop turn. */
  #schedule(callbacks: readonly (() => void)[]): void {
    for (const callback of callbacks) this.#timers.after(0, () => this.run(callback));
  }

  /** Ends the process immediately. */
  kill(): void {
    if (!this.#isAlive) return;
    this.#isAlive = false;
    this.disk?.crash();
    this.recordSession?.crash();
    for (const abort of [...this.#openCalls]) abort();
  }

  /** Calls the node as a client. Rejects only for errors other than ConveyorError. */
  call<T>(work: (node: ControlPlane) => Promise<T>): Promise<CallResult<T>> {
    return new Promise((resolve, reject) => {
      const { node } = this;
      if (!this.#isAlive || node === undefined) return resolve({ type: "died" });
      const settle = (then: () => void) => {
        if (this.#openCalls.delete(abort)) then();
      };
      const abort = () => settle(() => resolve({ type: "died" }));
      this.#openCalls.add(abort);
      this.#runCall(() => {
        work(node.controlPlane).then(
          (value) => settle(() => resolve({ type: "answered", value })),
          (error) =>
            settle(() => {
              if (error instanceof ConveyorError) resolve({ type: "failed", error });
              else reject(error);
            }),
        );
      });
    });
  }
}
