// An in-memory control plane without a cluster: it applies every command at once.

import {
  ConveyorError,
  FatalError,
  NODE_LIMITS,
  type NodeId,
  nodeId,
  toLeaseTtl,
} from "../../lib/base/mod.ts";
import type { Member, MembershipChange } from "../../lib/cluster/raft/mod.ts";
import { systemClock, systemTimers } from "../../lib/base/system.ts";
import type {
  AssignmentListener,
  CallOptions,
  ClusterStatus,
  Committed,
  ControlPlane,
  Heartbeat,
  HeartbeatResult,
  NewCheckpoint,
  OwnerConfirmation,
  OwnershipListener,
  PublishUpload,
  ReadOptions,
  Registration,
  SidecarHeartbeat,
  SidecarHeartbeatResult,
  SidecarListener,
  WatchListener,
  WatchRequest,
} from "../../lib/cluster/node/api.ts";
import { CheckpointUploader } from "../../lib/cluster/node/checkpoints/checkpoint_uploader.ts";
import { AssignmentHub } from "../../lib/cluster/node/watches/assignment_hub.ts";
import { SidecarManager } from "../../lib/cluster/node/leases/sidecar_manager.ts";
import {
  type Command,
  filterEvent,
  type HeartbeatCommands,
  isOutcomeOf,
  listServices,
  ReplicatedState,
  type SaveCheckpoint,
  type ServiceEvent,
} from "../../lib/cluster/state/mod.ts";
import { SidecarHub } from "../../lib/cluster/node/watches/sidecar_hub.ts";

type Watcher = { readonly request: WatchRequest; readonly listener: WatchListener };

export class MemoryPlane implements ControlPlane {
  readonly state = new ReplicatedState();
  readonly watchers = new Set<Watcher>();
  readonly #ownershipListeners = new Set<OwnershipListener>();
  readonly #stateListeners = new Set<() => void>();
  #isInstalling = false;
  localMembers: readonly Member[] = [];
  leadership: ControlPlane["leadership"] = { leader: undefined, term: 1 };
  /** Remaining time of all owner confirmations. */
  confirmedMs = Infinity;
  /** Options of all reads. */
  readonly reads: ReadOptions[] = [];
  /** Sizes of all heartbeat batches. */
  readonly heartbeatBatches: number[] = [];
  /** Signals of all proposals. */
  readonly signals: (AbortSignal | undefined)[] = [];
  /** While set, proposals, reads and heartbeats throw it. */
  failure: Error | undefined;
  /** Proposals, reads and heartbeats wait for this promise. */
  gate: Promise<void> = Promise.resolve();
  /** Commands in heartbeat results, by service id. */
  readonly pendingCommands = new Map<string, HeartbeatCommands>();
  /** All heartbeats. */
  readonly heartbeats: Heartbeat[] = [];
  now = 1_700_000_000_000;
  /** The time in which leases are measured. Leases never expire. */
  leaseTime = 0;
  readonly versionGate: ControlPlane["versionGate"] = {
    isOpen: true,
    problems: [],
    pass: () => Promise.resolve(),
    createRefusal: () => new ConveyorError("unavailable", "the gate is closed"),
  };
  readonly #events: ServiceEvent[] = [];
  readonly #lastHeartbeats = new Map<string, number>();
  readonly #uploads = new CheckpointUploader({
    plane: this,
    clock: systemClock,
    timers: systemTimers,
    idPrefix: "upload",
    entryBytes: NODE_LIMITS.entryBytes,
  });
  readonly #assignments = new AssignmentHub(this);
  readonly #sidecarWatches = new SidecarHub(this);
  readonly #sidecars = new SidecarManager({
    applier: this,
    clock: { wall: () => this.now, monotonic: () => 0 },
    timers: { after: () => () => {} },
    propose: (command) => this.propose(command),
    confirmLeadership: () => Promise.resolve(),
    time: { elapsed: () => this.leaseTime, maxElapsed: () => this.leaseTime },
  });

  constructor() {
    this.#sidecars.start();
  }

  get localState(): ReplicatedState {
    return this.state;
  }

  get revision(): number {
    return this.state.revision;
  }

  async propose<C extends Command>(command: C, options?: CallOptions): Promise<Committed<C>> {
    this.signals.push(options?.signal);
    await this.#ready();
    const revision = this.state.revision + 1;
    const { outcome, event, sidecarChanges, ownershipChanges } = this.state.apply(
      { at: this.now, command },
      revision,
    );
    if (event !== undefined) this.#publish(event);
    if (sidecarChanges !== undefined) {
      this.#assignments.onChange(sidecarChanges);
      this.#sidecarWatches.onChange(sidecarChanges);
      this.#sidecars.onChange(sidecarChanges);
    }
    if (ownershipChanges.length > 0 && !this.#isInstalling) {
      for (const listener of this.#ownershipListeners) listener.changed(ownershipChanges);
    }
    for (const listener of this.#stateListeners) listener();
    if (!isOutcomeOf<C>(command.type, outcome)) {
      throw new FatalError("the result belongs to another command");
    }
    if (!outcome.ok) throw new ConveyorError(outcome.code, outcome.message);
    options?.onCommitted?.(revision);
    return { result: outcome.result, revision };
  }

  upload<T>(data: Uint8Array, publish: PublishUpload<T>, options: CallOptions): Promise<T> {
    return this.#uploads.upload(data, publish, options);
  }

  saveCheckpoint(
    checkpoint: NewCheckpoint,
    options: CallOptions = {},
  ): Promise<Committed<SaveCheckpoint>> {
    return this.#uploads.save(checkpoint, options);
  }

  async read<T>(
    query: (state: ReplicatedState, revision: number) => T,
    options: ReadOptions,
  ): Promise<T> {
    this.reads.push(options);
    await this.#ready();
    return query(this.state, this.state.revision);
  }

  async heartbeat(heartbeats: readonly Heartbeat[]): Promise<HeartbeatResult[]> {
    this.heartbeatBatches.push(heartbeats.length);
    this.heartbeats.push(...heartbeats);
    await this.#ready();
    return heartbeats.map(({ serviceId, registrationId }) => {
      const service = this.state.services.get(serviceId);
      const acknowledged = service?.registrationId === registrationId;
      if (acknowledged) this.#lastHeartbeats.set(registrationId, this.now);
      if (!acknowledged) return { serviceId, acknowledged, remainingTtlMs: 0 };
      const remainingTtlMs = toLeaseTtl(service?.heartbeatInterval ?? 0);
      const pendingCommands = this.pendingCommands.get(serviceId);
      return {
        serviceId,
        acknowledged,
        remainingTtlMs,
        ...(pendingCommands && { pendingCommands }),
      };
    });
  }

  async sidecarHeartbeat(heartbeat: SidecarHeartbeat): Promise<SidecarHeartbeatResult> {
    await this.#ready();
    const result = await this.#sidecars.heartbeat(heartbeat);
    if (result === undefined) throw new FatalError("the sidecar manager is not running");
    return result;
  }

  watchSidecars(_options: unknown, listener: SidecarListener): () => void {
    return this.#sidecarWatches.watch(listener);
  }

  watchAssignments(
    sidecarId: string,
    _options: ReadOptions,
    listener: AssignmentListener,
  ): () => void {
    try {
      return this.#assignments.watch(sidecarId, listener);
    } catch (error) {
      listener.end(error as ConveyorError);
      return () => {};
    }
  }

  watchServices(request: WatchRequest, listener: WatchListener): () => void {
    const watcher = { request, listener };
    if (request.startRevision > this.revision) {
      listener.end(
        new ConveyorError("invalid_argument", "start_revision is beyond the current revision"),
      );
      return () => {};
    }
    if (request.startRevision === 0) {
      const all = { ...request.filter, includeUnhealthy: true };
      for (const service of listServices(this.state, all)) {
        const revision = service.modifiedRevision;
        listener.next({ type: "event", kind: "added", service, revision });
      }
    } else {
      for (const event of this.#events) {
        if (event.revision > request.startRevision) deliver(watcher, event);
      }
    }
    this.#bookmark(watcher);
    this.watchers.add(watcher);
    return () => void this.watchers.delete(watcher);
  }

  /** Sends a bookmark to all watches that request them. */
  bookmarkAll(): void {
    for (const watcher of this.watchers) this.#bookmark(watcher);
  }

  async confirmOwner(): Promise<OwnerConfirmation> {
    await this.#ready();
    return { validMs: this.confirmedMs, remainingMs: () => this.confirmedMs };
  }

  watchOwnership(listener: OwnershipListener): () => void {
    this.#ownershipListeners.add(listener);
    return () => void this.#ownershipListeners.delete(listener);
  }

  /** Listeners of ownership see what `apply` changes as a new snapshot. */
  async asSnapshot(apply: () => Promise<void>): Promise<void> {
    this.#isInstalling = true;
    await apply().finally(() => this.#isInstalling = false);
    for (const listener of this.#ownershipListeners) listener.replaced();
  }

  checkRoom(): void {}

  watchState(listener: () => void): () => void {
    this.#stateListeners.add(listener);
    return () => void this.#stateListeners.delete(listener);
  }

  lastHeartbeat({ registrationId }: Registration): number | undefined {
    return this.#lastHeartbeats.get(registrationId);
  }

  lastHeartbeats(registrations: readonly Registration[]): Promise<(number | undefined)[]> {
    return Promise.resolve(registrations.map((one) => this.lastHeartbeat(one)));
  }

  changeMembers(_change: MembershipChange): Promise<void> {
    return Promise.resolve();
  }

  transferLeadership(): Promise<NodeId> {
    return Promise.resolve(nodeId(1));
  }

  status(): Promise<ClusterStatus> {
    const id = nodeId(1);
    const index = this.revision;
    return Promise.resolve({
      nodeId: id,
      clusterId: undefined,
      leaderId: id,
      term: 1,
      commitIndex: index,
      appliedIndex: index,
      members: [{
        nodeId: id,
        address: "127.0.0.1:50052",
        role: "leader",
        healthy: true,
        matchIndex: index,
        lastContact: this.now,
      }],
    });
  }

  callMember(): Promise<Uint8Array> {
    return Promise.reject(new ConveyorError("unavailable", "the cluster has one member"));
  }

  handleMemberCalls(_answer: (request: Uint8Array) => Promise<Uint8Array>): void {}

  #bookmark({ request, listener }: Watcher): void {
    if (request.sendBookmarks) listener.next({ type: "bookmark", revision: this.revision });
  }

  #publish(event: ServiceEvent): void {
    this.#events.push(event);
    for (const watcher of this.watchers) deliver(watcher, event);
  }

  async #ready(): Promise<void> {
    await this.gate;
    if (this.failure !== undefined) throw this.failure;
  }
}

function deliver({ request, listener }: Watcher, event: ServiceEvent): void {
  const change = filterEvent(request.filter, event);
  if (change !== undefined) listener.next({ type: "event", ...change });
}
