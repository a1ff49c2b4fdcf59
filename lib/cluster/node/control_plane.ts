import {
  ConveyorError,
  type Millis,
  type NodeId,
  type Revision,
  type Timing,
  WAIT_LIMITS,
} from "../../base/mod.ts";
import { waitFor } from "../../base/wait.ts";
import type { Member, MembershipChange, RaftCore } from "../raft/mod.ts";
import {
  addsName,
  type Command,
  encodeCommand,
  isOutcomeOf,
  type ReplicatedState,
  type SaveCheckpoint,
} from "../state/mod.ts";
import type { Identity } from "../storage/mod.ts";
import type { Transport } from "../transport/mod.ts";
import type {
  AssignmentListener,
  CallOptions,
  ClusterStatus,
  Committed,
  ControlPlane,
  Heartbeat,
  HeartbeatResult,
  MemberTopic,
  NewCheckpoint,
  OwnerConfirmation,
  OwnershipListener,
  ProposeOptions,
  PublishUpload,
  ReadOptions,
  Registration,
  SidecarHeartbeat,
  SidecarHeartbeatResult,
  SidecarListener,
  WatchListener,
  WatchRequest,
} from "./api.ts";
import { CheckpointUploader } from "./checkpoints/checkpoint_uploader.ts";
import { clusterStatus } from "./cluster_status.ts";
import type { Applier } from "./consensus/applier.ts";
import type { PeerHealth } from "./consensus/peer_health.ts";
import type { ReadBarrier } from "./consensus/read_barrier.ts";
import type { VersionGate } from "./features/version_gate.ts";
import * as messages from "./forwarding/messages.ts";
import { LeaderClient } from "./forwarding/leader_client.ts";
import { LeaderExecutor } from "./forwarding/leader_executor.ts";
import {
  decodeProposalResult,
  decodeRevision,
  decodeStatus,
  encodeForwarded,
  type ForwardedRequest,
} from "./forwarding/request_codec.ts";
import { RequestHandler, type RequestHandlerOptions } from "./forwarding/request_handler.ts";
import { MeasuredConfirmation } from "./ownership/owner_confirmation.ts";
import type { OwnershipHub } from "./ownership/ownership_hub.ts";
import { traceProposal } from "./tracing.ts";
import type { Watches } from "./watches/watches.ts";

const NO_MEMBERS: readonly Member[] = [];

export type ControlPlaneOptions = Omit<RequestHandlerOptions, "status"> & Timing & {
  readonly core: RaftCore;
  readonly identity: Identity;
  readonly applier: Applier;
  readonly transport: Pick<Transport, "request">;
  readonly readBarrier: ReadBarrier;
  readonly watches: Watches;
  readonly ownershipWatches: OwnershipHub;
  readonly stateListeners: Set<() => void>;
  readonly ownerTimeoutMs: Millis;
  readonly peerHealth: PeerHealth;
  /** Estimated memory size of the replicated state. */
  readonly stateBytes: () => number;
  readonly maxStateBytes: number;
  /** Maximum size of a log entry. */
  readonly entryBytes: number;
  /** See `CheckpointUploader`. */
  readonly uploadIdPrefix: string;
};

/** The control plane of a cluster member. Executes each call here or on the leader. */
export class NodeControlPlane implements ControlPlane {
  readonly #leaderClient: LeaderClient;
  readonly #leader: LeaderExecutor;
  readonly #handler: RequestHandler;
  readonly #uploader: CheckpointUploader;
  #isClosed = false;

  constructor(private readonly options: ControlPlaneOptions) {
    const { identity, leadership, transport, clock, timers, entryBytes } = options;
    this.#leaderClient = new LeaderClient(transport, leadership, timers);
    this.#leader = new LeaderExecutor({
      ...options,
      nodeId: identity.nodeId,
      client: this.#leaderClient,
      checkOpen: () => this.#checkOpen(),
    });
    this.#handler = new RequestHandler({
      ...options,
      status: () => this.#ownStatus(),
    });
    const idPrefix = options.uploadIdPrefix;
    this.#uploader = new CheckpointUploader({ plane: this, clock, timers, entryBytes, idPrefix });
  }

  /** From now on only `stale` reads work. */
  close(): void {
    this.#isClosed = true;
  }

  #checkOpen(): void {
    if (!this.#isClosed) return;
    const message = "this node is stopping; nothing was changed, try another node";
    throw new ConveyorError("unavailable", message);
  }

  /** Handles a request from another member. */
  async handleForwarded(request: ForwardedRequest, from: NodeId): Promise<Uint8Array> {
    this.#checkOpen();
    return await this.#handler.handle(request, from);
  }

  get localState(): ReplicatedState {
    return this.options.applier.state;
  }

  get versionGate(): VersionGate {
    return this.options.gate;
  }

  get leadership(): ControlPlane["leadership"] {
    return this.options.leadership.status;
  }

  get localMembers(): readonly Member[] {
    return this.options.core.membership?.members ?? NO_MEMBERS;
  }

  async propose<C extends Command>(
    command: C,
    options: ProposeOptions = {},
  ): Promise<Committed<C>> {
    if (!this.versionGate.isOpen) await this.versionGate.pass(options.signal);
    const encoded = encodeCommand({ at: 0, command });
    this.#checkSize(command, encoded.length);
    const { siblingIds = [] } = options;
    const { outcome, revision } = await traceProposal(
      options,
      command.type,
      (span) =>
        this.#leader.execute({
          executeLocally: () =>
            this.#handler.propose(
              command,
              encoded,
              this.options.identity.nodeId,
              span,
              siblingIds,
            ),
          request: {
            type: "propose",
            command: encoded,
            traceparent: span?.traceparent,
            siblingIds: siblingIds.length > 0 ? siblingIds : undefined,
          },
          decodeResponse: decodeProposalResult,
        }, options.signal),
    );
    if (!outcome.ok) throw new ConveyorError(outcome.code, outcome.message);
    if (!isOutcomeOf<C>(command.type, outcome)) {
      throw new ConveyorError("internal", `unexpected result for the command ${command.type}`);
    }
    options.onCommitted?.(revision);
    return { result: outcome.result, revision };
  }

  /**
   * The size of the state is checked here, not when commands are applied: nodes may have different
   * limits, but their states must be equal. Concurrent writes can exceed the limit slightly.
   */
  #checkSize(command: Command, bytes: number): void {
    const { entryBytes } = this.options;
    if (bytes > entryBytes) {
      const message = `command is ${bytes} bytes; the limit is ${entryBytes}`;
      throw new ConveyorError("resource_exhausted", message);
    }
    if (addsName(this.localState, command)) this.checkRoom(bytes);
  }

  checkRoom(bytes: number): void {
    const { stateBytes, maxStateBytes } = this.options;
    if (stateBytes() + bytes <= maxStateBytes) return;
    const message = `replicated state is about ${stateBytes()} bytes and would grow by ${bytes}; ` +
      `the limit is ${maxStateBytes} (limits.max_state_bytes); delete what is unused, or raise it`;
    throw new ConveyorError("resource_exhausted", message);
  }

  upload<T>(data: Uint8Array, publish: PublishUpload<T>, options: CallOptions): Promise<T> {
    return this.#uploader.upload(data, publish, options);
  }

  saveCheckpoint(
    checkpoint: NewCheckpoint,
    options: CallOptions = {},
  ): Promise<Committed<SaveCheckpoint>> {
    return this.#uploader.save(checkpoint, options);
  }

  async read<T>(
    query: (state: ReplicatedState, revision: Revision) => T,
    options: ReadOptions,
  ): Promise<T> {
    const { readBarrier, applier } = this.options;
    if (options.consistency === "linearizable") {
      this.#checkOpen();
      await readBarrier.wait(options.signal);
    }
    const { minRevision = 0, signal } = options;
    if (minRevision > applier.index) await this.#whenApplied(minRevision, signal);
    return query(applier.state, applier.index);
  }

  #whenApplied(revision: Revision, signal: AbortSignal | undefined): Promise<void> {
    const { applier, timers } = this.options;
    const options = { timers, timeoutMs: WAIT_LIMITS.requestMs, onTimeout: isBehind, signal };
    return waitFor<void>(options, ({ resolve }) => applier.whenApplied(revision, resolve));
  }

  heartbeat(
    heartbeats: readonly Heartbeat[],
    { signal }: CallOptions = {},
  ): Promise<HeartbeatResult[]> {
    return this.#leader.execute({
      executeLocally: () => this.#handler.heartbeat(heartbeats),
      request: { type: "heartbeat", heartbeats },
      decodeResponse: (bytes) => [...messages.HEARTBEAT_RESULTS.decode(bytes)],
    }, signal);
  }

  sidecarHeartbeat(
    heartbeat: SidecarHeartbeat,
    { signal }: CallOptions = {},
  ): Promise<SidecarHeartbeatResult> {
    return this.#leader.execute({
      executeLocally: () => this.#handler.sidecarHeartbeat(heartbeat),
      request: { type: "sidecar_heartbeat", heartbeat },
      decodeResponse: messages.SIDECAR_HEARTBEAT_RESULT.decode,
    }, signal);
  }

  watchServices(request: WatchRequest, listener: WatchListener): () => void {
    return this.options.watches.ofServices(request, listener);
  }

  watchAssignments(
    sidecarId: string,
    options: ReadOptions,
    listener: AssignmentListener,
  ): () => void {
    return this.options.watches.ofAssignments(sidecarId, options, listener);
  }

  watchSidecars(options: ReadOptions, listener: SidecarListener): () => void {
    return this.options.watches.ofSidecars(options, listener);
  }

  async confirmOwner({ signal }: CallOptions = {}): Promise<OwnerConfirmation> {
    const { identity: { nodeId }, clock, ownerTimeoutMs } = this.options;
    const confirmation = new MeasuredConfirmation(clock, ownerTimeoutMs);
    const revision = await this.#leader.execute({
      executeLocally: () => this.#handler.confirmOwner(nodeId),
      request: { type: "confirm_owner" },
      decodeResponse: decodeRevision,
    }, signal);
    await this.#whenApplied(revision, signal);
    return confirmation;
  }

  watchOwnership(listener: OwnershipListener): () => void {
    return this.options.ownershipWatches.watch(listener);
  }

  watchState(listener: () => void): () => void {
    const { stateListeners } = this.options;
    stateListeners.add(listener);
    return () => void stateListeners.delete(listener);
  }

  lastHeartbeat(registration: Registration): Millis | undefined {
    return this.options.leases.lastHeartbeat(registration);
  }

  async lastHeartbeats(
    registrations: readonly Registration[],
    { consistency, signal }: ReadOptions,
  ): Promise<readonly (Millis | undefined)[]> {
    const { leadership, identity } = this.options;
    const { leader } = leadership.status;
    if (consistency === "stale" || leader === undefined || leader === identity.nodeId) {
      return this.#handler.lastHeartbeats(registrations);
    }
    const request = encodeForwarded({ type: "last_heartbeats", registrations });
    return await this.#leaderClient.request(leader, request, signal)
      .then(messages.LAST_HEARTBEATS.decode)
      .catch(() => []);
  }

  async changeMembers(change: MembershipChange, options: CallOptions = {}): Promise<void> {
    const revision = await this.#leader.execute({
      executeLocally: () => this.#handler.changeMembers(change),
      request: { type: "change_members", change },
      decodeResponse: decodeRevision,
    }, options.signal);
    options.onCommitted?.(revision);
  }

  async transferLeadership(
    target: NodeId | undefined,
    { signal }: CallOptions = {},
  ): Promise<NodeId> {
    const { leadership } = this.options;
    const from = await leadership.waitForLeader(WAIT_LIMITS.leaderMs, signal);
    await this.#leader.execute({
      executeLocally: () => this.#handler.transferLeadership(from, target),
      request: { type: "transfer_leadership", from, target },
      decodeResponse: () => {},
    }, signal);
    return await leadership.waitForLeader(WAIT_LIMITS.leaderMs, signal);
  }

  /** The members' status is the leader's view, or this node's own if the leader does not respond. */
  async status(): Promise<ClusterStatus> {
    const own = this.#ownStatus();
    const { leader } = this.options.leadership.status;
    if (leader === undefined || leader === own.nodeId) return own;
    try {
      const request = encodeForwarded({ type: "status" });
      const response = await this.#leaderClient.request(leader, request);
      const { members, leaderId } = decodeStatus(response);
      return leaderId === leader ? { ...own, members } : own;
    } catch {
      return own;
    }
  }

  #ownStatus(): ClusterStatus {
    const { core, identity, applier, clock, peerHealth } = this.options;
    return clusterStatus(core, identity, applier.index, clock, peerHealth);
  }

  callMember(
    member: NodeId,
    request: Uint8Array,
    { signal, topic = "records" }: CallOptions & { readonly topic?: MemberTopic } = {},
  ): Promise<Uint8Array> {
    return this.#requestFrom(member, { type: "member", topic, request }, signal);
  }

  /** Returns the feature version that another member supports. */
  async askFeatureVersion(member: NodeId): Promise<number> {
    const request = { type: "feature_version" } as const;
    return decodeRevision(
      await this.#requestFrom(member, request, undefined, WAIT_LIMITS.leaderMs),
    );
  }

  /** Returns the wall clock of another member, which every version reports as its own last contact. */
  async askClock(member: NodeId): Promise<Millis | undefined> {
    const { members } = decodeStatus(await this.#requestFrom(member, { type: "status" }));
    return members.find(({ nodeId }) => nodeId === member)?.lastContact;
  }

  #requestFrom(
    member: NodeId,
    request: ForwardedRequest,
    signal?: AbortSignal,
    timeoutMs: Millis = WAIT_LIMITS.requestMs,
  ): Promise<Uint8Array> {
    const { timers, transport } = this.options;
    const controller = new AbortController();
    const onTimeout = () => noResponse(member);
    const options = { timers, timeoutMs, onTimeout, signal };
    return waitFor<Uint8Array>(options, (waiter) => {
      transport.request(member, encodeForwarded(request), controller.signal).then(
        waiter.resolve,
        waiter.reject,
      );
    }, () => controller.abort());
  }

  handleMemberCalls(
    handler: (request: Uint8Array) => Promise<Uint8Array>,
    topic: MemberTopic = "records",
  ): void {
    this.#handler.memberHandlers.set(topic, handler);
  }
}

function isBehind(): ConveyorError {
  return new ConveyorError("unavailable", "this node is behind the leader; try again");
}

function noResponse(member: NodeId): ConveyorError {
  return new ConveyorError("outcome_unknown", `node ${member} has not responded in time`);
}
