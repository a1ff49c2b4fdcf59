/** What a node offers to the folders above it. Apart from `mod.ts`, so that they import types only. */
import type { ClusterId, Millis, NodeId, Revision, Term } from "../../base/mod.ts";
import type { Member, MembershipChange } from "../raft/mod.ts";
import type { Span } from "../../base/telemetry/mod.ts";
import type {
  AssignmentChange,
  Command,
  FrozenState,
  HeartbeatCommands,
  PartitionId,
  PendingAssignments,
  PipelineAssignment,
  ReplicatedState,
  ResultOf,
  SaveCheckpoint,
  ServiceFilter,
  ServiceHealth,
  Sidecar,
  WatchedEvent,
} from "../state/mod.ts";
import type { VersionGate } from "./features/version_gate.ts";

export type CallOptions = {
  /** Aborted when the client cancels the call or its deadline passes. */
  readonly signal?: AbortSignal;
  /** The span of the call; undefined if it is not traced. */
  readonly span?: Span | undefined;
  /** Called with the revision of every command that the call has applied. */
  onCommitted?(revision: Revision): void;
};

export type ProposeOptions = CallOptions & {
  /** For `register`: the ids of the services of the same process, which it does not suspend. */
  readonly siblingIds?: readonly string[];
};

/** The state of an older cluster, with which a new one begins. */
export interface ClusterBackup {
  read(): Promise<{
    readonly state: FrozenState;
    /** The last revision of the older cluster. */
    readonly revision: Revision;
    /** The node whose records are in the data directory of the new cluster. */
    readonly recordsOf: NodeId | undefined;
  }>;
  /** Called once the new cluster exists. */
  remove(): Promise<void>;
}

/** What a call between members is about. Every topic has its own handler. */
export type MemberTopic = "records" | "audit";

/** A command's result and the revision at which it was applied. */
export type Committed<C extends Command> = {
  readonly result: ResultOf<C>;
  readonly revision: Revision;
};

/** With an empty `checkpointId`, an id is generated. */
export type NewCheckpoint =
  & Pick<SaveCheckpoint, "serviceId" | "checkpointId" | "sourceOffsets" | "registrationId">
  & { readonly data: Uint8Array };

export type ReadOptions = CallOptions & {
  /** `stale` reads this node's state as it is, without contacting the leader. */
  readonly consistency: "linearizable" | "stale";
  /** For `read`: waits until this node has applied the revision. */
  readonly minRevision?: Revision | undefined;
};

export type Registration = { readonly serviceId: string; readonly registrationId: string };

export type Heartbeat = {
  readonly serviceId: string;
  readonly registrationId: string;
  /** Undefined if the heartbeat reports no health. */
  readonly health?: ServiceHealth;
  /** Undefined if the heartbeat does not report it. */
  readonly activeRequests?: number;
  /** Acknowledged generations, by consumer group. */
  readonly groups?: ReadonlyMap<string, number>;
};

export type HeartbeatResult = {
  readonly serviceId: string;
  /** False if the registration is unknown or has been replaced. */
  readonly acknowledged: boolean;
  /** Time until the lease expires without another heartbeat; 0 if not acknowledged. */
  readonly remainingTtlMs: Millis;
  readonly pendingCommands?: HeartbeatCommands;
};

export type SidecarHeartbeat = {
  readonly sidecarId: string;
  /** Whether local services are healthy, by name. */
  readonly health: ReadonlyMap<string, boolean>;
  /** The assignment versions that the sidecar runs, by pipeline. */
  readonly appliedVersions: ReadonlyMap<string, Revision>;
  /** Why the sidecar rejects assignments, by pipeline. */
  readonly rejectionReasons: ReadonlyMap<string, string>;
  /** Records in work or queued. Undefined if the heartbeat does not report it. */
  readonly activeRequests?: number;
};

export type SidecarHeartbeatResult = PendingAssignments & {
  /** False if the sidecar is not registered. */
  readonly acknowledged: boolean;
  /** The sidecar has to finish its records of these pipelines and accept no new ones. */
  readonly drain?: { readonly pipelineIds: readonly string[]; readonly timeout: Millis };
};

/** Receives assignment changes in order and without gaps. `end` is the last call. */
export interface AssignmentListener {
  next(change: AssignmentChange): void;
  end(error: Error): void;
}

/** `listed` ends the initial state. */
export type SidecarItem =
  & { readonly revision: Revision }
  & (
    | {
      readonly type: "changed";
      readonly sidecar: Sidecar;
      readonly assignments: readonly PipelineAssignment[];
    }
    | { readonly type: "removed"; readonly sidecarId: string }
    | { readonly type: "listed" }
  );

/** Receives all sidecars, then each one that changes. `end` is the last call. */
export interface SidecarListener {
  next(item: SidecarItem): void;
  end(error: Error): void;
}

export type WatchItem =
  | WatchedEvent & { readonly type: "event" }
  | { readonly type: "bookmark"; readonly revision: Revision };

export type WatchRequest = ReadOptions & {
  readonly filter: ServiceFilter;
  /** 0 sends all matching services as `added` first; otherwise the watch resumes after it. */
  readonly startRevision: Revision;
  readonly sendBookmarks: boolean;
};

/** Backpressure of a watch: it gets no items while its buffer is full. */
export type WatchFlow = {
  readonly buffer: { readonly isFull: boolean; onRoom(listener: () => void): void };
  /** Bytes of changes that may happen while the buffer stays full. */
  readonly maxUnreadBytes: number;
  /** Replaces `end` beyond these bytes, or if the history lacks the next change. It must cancel the watch. */
  readonly onTooFarBehind: () => void;
};

/** Receives items in order and without gaps. `end` is the last call. */
export interface WatchListener {
  /** Undefined if the listener takes any number of items. */
  readonly flow?: WatchFlow | undefined;
  next(item: WatchItem): void;
  end(error: Error): void;
}

/** `awaited`: the node was added, but has not started yet. */
export type Role =
  | "leader"
  | "follower"
  | "candidate"
  | "learner"
  | "worker"
  | "awaited"
  | "unknown";

export type MemberStatus = {
  readonly nodeId: NodeId;
  readonly address: string;
  readonly role: Role;
  readonly healthy: boolean;
  readonly matchIndex: number;
  /** Wall-clock time of the last message; undefined if there was none. */
  readonly lastContact: Millis | undefined;
};

export type ClusterStatus = {
  readonly nodeId: NodeId;
  readonly clusterId: ClusterId | undefined;
  readonly leaderId: NodeId | undefined;
  readonly term: Term;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly members: readonly MemberStatus[];
};

/**
 * The leader's confirmation that no other node can have taken over partitions that this node owns in
 * its own state. While it is valid, the node may accept and deliver their records.
 */
export interface OwnerConfirmation {
  /** Time from the request to the end. */
  readonly validMs: Millis;
  /** Time for which it is still valid; 0 once it has ended. */
  remainingMs(): Millis;
}

/** Receives every change of owners, epochs and earlier owners, once this node has applied it. */
export interface OwnershipListener {
  changed(partitions: readonly PartitionId[]): void;
  /** A snapshot has replaced the state: anything may have changed. */
  replaced(): void;
}

export interface ControlPlane {
  /**
   * The replicated state as this node knows it, which may be behind. For reads that cannot wait; do
   * not keep it, because a snapshot replaces it.
   */
  readonly localState: ReplicatedState;

  /**
   * Replicates and applies `command`, through whichever node is the leader. Throws ConveyorError:
   * the state machine's refusal, `unavailable` (nothing was changed), `outcome_unknown` (may have
   * been applied), `resource_exhausted` or `cancelled`.
   *
   * Of `claim_partitions`, the leader refuses entries whose owner it has confirmed within
   * `records.owner_timeout_secs`, unless that owner proposes the claim.
   */
  propose<C extends Command>(command: C, options?: ProposeOptions): Promise<Committed<C>>;

  /**
   * Replicates data that exceeds a log entry, for the command that `publish` proposes. Drops the data if
   * `publish` fails. Throws like `propose`.
   */
  upload<T>(data: Uint8Array, publish: PublishUpload<T>, options: CallOptions): Promise<T>;

  /** Saves a checkpoint of any size atomically. Throws like `propose`. */
  saveCheckpoint(
    checkpoint: NewCheckpoint,
    options?: CallOptions,
  ): Promise<Committed<SaveCheckpoint>>;

  /** Runs `query`, which must not keep references into the state. */
  read<T>(
    query: (state: ReplicatedState, revision: Revision) => T,
    options: ReadOptions,
  ): Promise<T>;

  /** Renews leases. Results are in the order of `heartbeats`. */
  heartbeat(
    heartbeats: readonly Heartbeat[],
    options?: CallOptions,
  ): Promise<HeartbeatResult[]>;

  /** Returns a function that ends the watch without calling `end`. */
  watchServices(request: WatchRequest, listener: WatchListener): () => void;

  sidecarHeartbeat(
    heartbeat: SidecarHeartbeat,
    options?: CallOptions,
  ): Promise<SidecarHeartbeatResult>;

  /** Returns a function that ends the watch without calling `end`. */
  watchAssignments(
    sidecarId: string,
    options: ReadOptions,
    listener: AssignmentListener,
  ): () => void;

  /** Returns a function that ends the watch without calling `end`. */
  watchSidecars(options: ReadOptions, listener: SidecarListener): () => void;

  /**
   * Asks the leader to let no other node take over this node's partitions for a while. Resolves once
   * this node has applied all claims that the leader let through before. Throws ConveyorError
   * `unavailable` if there is no leader with a quorum.
   */
  confirmOwner(options?: CallOptions): Promise<OwnerConfirmation>;

  /** The leader and the term, as far as this node knows. */
  readonly leadership: { readonly leader: NodeId | undefined; readonly term: Term };

  /** The newest members in this node's log. Another object after each change. */
  readonly localMembers: readonly Member[];

  /** Returns a function that ends the watch. */
  watchOwnership(listener: OwnershipListener): () => void;

  /** Throws ConveyorError `resource_exhausted` if the state has no room for a new name of this size. */
  checkRoom(bytes: number): void;

  /** Calls `listener` after every change of `localState`. Returns a function that ends the watch. */
  watchState(listener: () => void): () => void;

  /** Wall-clock time of the last heartbeat, if this node knows it. */
  lastHeartbeat(registration: Registration): Millis | undefined;

  /**
   * The same for many registrations, in their order, as the leader knows it; for `stale` reads, as
   * this node does. A new leader only knows heartbeats since its election. Returns an empty array if
   * the leader does not respond.
   */
  lastHeartbeats(
    registrations: readonly Registration[],
    options: ReadOptions,
  ): Promise<readonly (Millis | undefined)[]>;

  status(): Promise<ClusterStatus>;

  /**
   * Adds or removes a node. Resolves once the change is committed. Throws ConveyorError:
   * `failed_precondition` or `already_exists` if it is refused, `unavailable` if it can succeed later.
   */
  changeMembers(change: MembershipChange, options?: CallOptions): Promise<void>;

  /**
   * Transfers leadership to `target`, by default to the voter whose log is the longest. Returns the new
   * leader. Throws ConveyorError `failed_precondition` if no such voter responds.
   */
  transferLeadership(target: NodeId | undefined, options?: CallOptions): Promise<NodeId>;

  /**
   * Calls the handler that another member set with `handleMemberCalls`. Throws ConveyorError: the
   * handler's error, `unavailable` (not sent), `outcome_unknown` (no response) or `cancelled`.
   */
  callMember(
    member: NodeId,
    request: Uint8Array,
    options?: CallOptions & { readonly topic?: MemberTopic },
  ): Promise<Uint8Array>;

  /** Closed until the feature version allows this node to work. */
  readonly versionGate: Omit<VersionGate, "onOpened">;

  /** The default topic is `records`. */
  handleMemberCalls(
    handler: (request: Uint8Array) => Promise<Uint8Array>,
    topic?: MemberTopic,
  ): void;
}

export type PublishUpload<T> = (
  staged: { readonly uploadId: string; readonly parts: number },
) => Promise<T>;
