import {
  FatalError,
  integerBetween,
  type Millis,
  NODE_LIMITS,
  type NodeId,
  type Revision,
  type Rng,
} from "../../base/mod.ts";
import { type Member, RaftCore, startedMembers } from "../raft/mod.ts";
import {
  type Command,
  encodeCommand,
  type EventHistory,
  getStateBytes,
  WORKING_VERSION,
} from "../state/mod.ts";
import { dataLossAdvice } from "../storage/mod.ts";
import type { ClusterTransport } from "../transport/mod.ts";
import { Applier } from "./consensus/applier.ts";
import { Leadership } from "./consensus/leadership.ts";
import { PeerHealth } from "./consensus/peer_health.ts";
import { ProposalQueue } from "./consensus/proposal_queue.ts";
import { type DriverHandlers, RaftDriver, toFatalError } from "./consensus/raft_driver.ts";
import { ReadBarrier } from "./consensus/read_barrier.ts";
import { NodeControlPlane } from "./control_plane.ts";
import { decodeForwarded } from "./forwarding/request_codec.ts";
import { FeatureManager } from "./features/feature_manager.ts";
import { VersionGate } from "./features/version_gate.ts";
import { GroupManager } from "./groups/group_manager.ts";
import { RevokeDeadlines } from "./groups/revoke_deadlines.ts";
import { LeaseManager } from "./leases/lease_manager.ts";
import { SidecarManager } from "./leases/sidecar_manager.ts";
import { logStatus } from "./logger.ts";
import type { NodeOptions } from "./node_options.ts";
import { createSnapshots, type NodeSnapshots } from "./node_snapshots.ts";
import type { RecoveredNode } from "./recovery.ts";
import { RetentionManager } from "./retention/retention_manager.ts";
import { admittedNodes } from "./members/admitted_nodes.ts";
import { MemberConnections } from "./members/member_connections.ts";
import { MemberManager } from "./members/member_manager.ts";
import type { NodeStats } from "./stats.ts";
import { OwnerActivity } from "./ownership/owner_activity.ts";
import { OwnershipHub } from "./ownership/ownership_hub.ts";
import { StatsCollector } from "./stats_collector.ts";
import { AssignmentHub } from "./watches/assignment_hub.ts";
import { WatchHub } from "./watches/watch_hub.ts";
import { QuorumMonitor } from "./watches/quorum_monitor.ts";
import { Watches } from "./watches/watches.ts";
import { SidecarHub } from "./watches/sidecar_hub.ts";
import { VanishedWorkers } from "./members/vanished_workers.ts";

const OWNER_TIMEOUT_MS: Millis = 10_000;

/** A member of the cluster. Creates and connects the components of this folder. */
export class Node {
  readonly controlPlane: NodeControlPlane;
  readonly #driver: RaftDriver;
  readonly #applier: Applier;
  readonly #leadership: Leadership;
  readonly #proposals: ProposalQueue;
  readonly #readBarrier: ReadBarrier;
  readonly #serviceWatches: WatchHub;
  readonly #assignmentWatches: AssignmentHub;
  readonly #sidecarWatches: SidecarHub;
  readonly #quorum: QuorumMonitor;
  readonly #leases: LeaseManager;
  readonly #groups: GroupManager;
  readonly #revokes: RevokeDeadlines;
  readonly #features: FeatureManager;
  readonly #gate: VersionGate;
  readonly #retention: RetentionManager;
  readonly #sidecars: SidecarManager;
  readonly #owners: OwnerActivity;
  readonly #memberManager: MemberManager;
  readonly #vanishedWorkers: VanishedWorkers;
  readonly #peerHealth: PeerHealth;
  readonly #ownershipWatches = new OwnershipHub();
  readonly #stateListeners = new Set<() => void>();
  readonly #snapshots: NodeSnapshots;
  readonly #transport: ClusterTransport;
  readonly #stats: StatsCollector;
  readonly #connections: MemberConnections;
  #wasVoter: boolean;
  #termSaved: Promise<void> = Promise.resolve();
  #isStopping = false;
  #isRemoved = false;

  constructor(private readonly options: NodeOptions, recovered: RecoveredNode) {
    const { stores, settings, clock, timers, rng, logger } = options;
    const identity = stores.identity.get();
    const limits = options.limits ?? NODE_LIMITS;
    const core = new RaftCore(
      {
        id: identity.nodeId,
        electionTimeout: settings.electionTimeout,
        heartbeatInterval: settings.heartbeatInterval,
        messageEntries: limits.messageEntries,
        messageBytes: limits.messageBytes,
        inflightMessages: limits.inflightMessages,
        cacheBytes: limits.cacheBytes,
      },
      rng,
      recovered.raft,
      clock.monotonic(),
    );
    const members = core.membership?.members ?? [];
    const peerHealth = this.#peerHealth = new PeerHealth(clock, settings.electionTimeout);
    const admitted = admittedNodes(core, recovered.state, recovered.position.index);
    this.#wasVoter = members.some(({ id, voter }) => id === identity.nodeId && voter);
    this.#transport = options.port.join({ clusterId: identity.clusterId!, ...admitted }, {
      receive: (from, message) => {
        peerHealth.onMessage(from);
        this.#stats.roundTrips.onReceived(from, message);
        this.#driver.step({ type: "receive", from, message });
      },
      answer: (from, request) => this.controlPlane.handleForwarded(decodeForwarded(request), from),
      onRemoved: (message) => this.#onRemoved(message),
    });
    this.#connections = new MemberConnections(this.#transport, timers, admitted.removed.size);
    this.#driver = new RaftDriver({
      core,
      log: stores.log,
      transport: {
        send: (to, message) => {
          this.#stats.roundTrips.onSent(to, message);
          this.#transport.send(to, message);
        },
      },
      clock,
      timers,
      handlers: this.#driverHandlers(),
      limits,
      ...recovered.raft.hardState,
      ...(options.probe && { probe: options.probe }),
    });
    this.#leadership = new Leadership(core.status, timers);
    this.#applier = new Applier(recovered.state, recovered.position);
    this.#proposals = new ProposalQueue(this.#driver, clock, limits);
    this.#readBarrier = new ReadBarrier({
      driver: this.#driver,
      applier: this.#applier,
      leadership: this.#leadership,
      timers,
      retryAfterMs: 2 * settings.electionTimeout,
    });
    const { history, position, state } = recovered;
    const services = state.services.toArray();
    this.#serviceWatches = new WatchHub(timers, history, position.index, services);
    this.#assignmentWatches = new AssignmentHub(this.#applier);
    this.#sidecarWatches = new SidecarHub(this.#applier);
    this.#quorum = new QuorumMonitor({
      timers,
      electionTimeout: settings.electionTimeout,
      confirm: () => this.#readBarrier.wait(),
    });
    const gate = this.#gate = new VersionGate({
      applier: this.#applier,
      timers,
      logger,
      catchUp: (signal) => this.#readBarrier.wait(signal),
      findOldMembers: () => this.#findOldMembers(),
    });
    const parts = {
      core,
      clock,
      timers,
      logger,
      peerHealth,
      driver: this.#driver,
      applier: this.#applier,
      leadership: this.#leadership,
      transport: this.#transport,
      proposals: this.#proposals,
      readBarrier: this.#readBarrier,
      serviceWatches: this.#serviceWatches,
      assignmentWatches: this.#assignmentWatches,
    };
    const managerOptions = {
      ...parts,
      propose: async (command: Command) => {
        if (!gate.isOpen && command.type !== "raise_feature_version") throw gate.createRefusal();
        return await this.#proposals.submit(encodeCommand({ at: 0, command }));
      },
      confirmLeadership: () => this.#readBarrier.wait(),
      intervalMs: settings.heartbeatInterval,
    };
    this.#groups = new GroupManager(managerOptions);
    this.#features = new FeatureManager({
      ...managerOptions,
      peers: () => core.peers().map(({ id }) => id),
      voters: () => this.members().filter(({ voter }) => voter).map(({ id }) => id),
      askVersion: (peer) => this.controlPlane.askFeatureVersion(peer),
    });
    this.#retention = new RetentionManager({ ...managerOptions, settings: options.retention });
    this.#leases = new LeaseManager(managerOptions);
    this.#revokes = new RevokeDeadlines({ ...managerOptions, time: this.#leases.time });
    this.#sidecars = new SidecarManager({ ...managerOptions, time: this.#leases.time });
    const { ownerTimeoutMs = OWNER_TIMEOUT_MS } = options;
    this.#owners = new OwnerActivity({
      ...managerOptions,
      ownerTimeoutMs,
      voters: () => core.membership?.members.filter((it) => it.voter).map((it) => it.id) ?? [],
      members: () => startedMembers(core.membership),
    });
    this.#memberManager = new MemberManager({
      ...managerOptions,
      nodeId: identity.nodeId,
      address: options.port.address,
      electionTimeout: settings.electionTimeout,
      isHealthy: (id) => peerHealth.isHealthy(id),
      isActiveOwner: (id) => this.#owners.isActive(id),
    });
    this.#vanishedWorkers = new VanishedWorkers({
      ...managerOptions,
      ownerTimeoutMs,
      isHealthy: (id) => peerHealth.isHealthy(id),
      remove: (id) => this.#memberManager.change({ type: "remove", id, keepsRecords: true }),
    });
    const { maxStateBytes = Infinity } = options;
    this.#stats = new StatsCollector({
      ...parts,
      maxStateBytes,
      leases: this.#leases,
      snapshot: recovered.snapshot,
    });
    this.#snapshots = createSnapshots(options, {
      ...parts,
      stats: this.#stats,
      limits,
      lastIndex: recovered.snapshot?.position.index ?? 0,
      tail: recovered.tail,
      recentEvents: () => this.#serviceWatches.recentEvents(),
      onStateReplaced: (history) => this.#onStateReplaced(history),
      onMembersReplaced: () => this.#updateTransport(),
      fail: (problem, error) => this.#fail(problem, error),
    });
    this.controlPlane = new NodeControlPlane({
      ...parts,
      identity,
      gate,
      watches: new Watches({
        ...parts,
        quorum: this.#quorum,
        sidecarWatches: this.#sidecarWatches,
      }),
      leases: this.#leases,
      sidecars: this.#sidecars,
      owners: this.#owners,
      memberManager: this.#memberManager,
      ownershipWatches: this.#ownershipWatches,
      stateListeners: this.#stateListeners,
      ownerTimeoutMs,
      stateBytes: () => getStateBytes(this.#applier.state),
      maxStateBytes,
      tracing: options.tracing,
      entryBytes: limits.entryBytes,
      uploadIdPrefix: `${identity.nodeId}-${randomHex64(rng)}`,
    });
    this.#addListeners();
    this.#driver.start();
  }

  #addListeners(): void {
    let wasOpen = this.#gate.isOpen;
    this.#stateListeners.add(() => {
      if (wasOpen || !this.#gate.isOpen) return;
      wasOpen = true;
      this.#updateManagers();
      this.#gate.onOpened();
    });
    this.#applier.onApplied((entry, result) => {
      if (result?.backup !== undefined) this.#onBackupRestored(entry.index);
      const event = result?.event;
      this.#serviceWatches.advance(entry.index, event);
      if (event !== undefined) this.#leases.onEvent(event);
      this.#groups.onApplied();
      this.#revokes.onApplied();
      if (result?.sidecarChanges !== undefined) {
        this.#assignmentWatches.onChange(result.sidecarChanges);
        this.#sidecarWatches.onChange(result.sidecarChanges);
        this.#sidecars.onChange(result.sidecarChanges);
      }
      if (result !== undefined) this.#ownershipWatches.onChange(result.ownershipChanges);
      for (const listener of this.#stateListeners) listener();
      this.#proposals.onApplied(entry, result);
      this.#snapshots.taker.onApplied(entry);
      this.#memberManager.onApplied(entry);
      this.#vanishedWorkers.schedule();
      if (entry.kind === "membership") this.#updateTransport();
    });
    this.#leadership.onChange((status, previous) => {
      this.#proposals.onStatusChange(status);
      this.#updateManagers();
      if (status.role !== "leader") {
        this.#snapshots.sender.stop();
        this.#stats.roundTrips.clear();
      }
      logStatus(this.options.logger, status, previous);
    });
  }

  #onStateReplaced(history: EventHistory): void {
    const { index, state } = this.#applier;
    this.#serviceWatches.replaceState(index, state.services.toArray(), history);
    this.#assignmentWatches.onStateReplaced();
    this.#sidecarWatches.onStateReplaced();
    this.#ownershipWatches.onStateReplaced();
    for (const listener of this.#stateListeners) listener();
  }

  /** Ends the watches of services, and grants full leases. */
  #onBackupRestored(revision: Revision): void {
    this.options.logger.warn("replaced the state with a backup", { revision });
    this.#onStateReplaced({ afterRevision: revision, events: [] });
    if (!this.#leadership.status.ready || this.#isStopping) return;
    for (const manager of [this.#leases, this.#revokes, this.#sidecars]) {
      manager.stop();
      manager.start();
    }
  }

  async #findOldMembers(): Promise<NodeId[]> {
    const { nodeId } = this.options.stores.identity.get();
    const others = this.members().map(({ id }) => id).filter((id) => id !== nodeId);
    const versions = await Promise.all(
      others.map((id) => this.controlPlane.askFeatureVersion(id).catch(() => WORKING_VERSION)),
    );
    return others.filter((_, i) => versions[i]! < WORKING_VERSION);
  }

  /** Behind the gate, a leader only raises the feature version and admits members. Leases and timeouts start later. */
  #updateManagers(): void {
    const isLeading = this.#leadership.status.ready && !this.#isStopping;
    for (const manager of this.#leaderManagers()) {
      const isGated = manager !== this.#features && manager !== this.#memberManager;
      if (isLeading && (this.#gate.isOpen || !isGated)) manager.start();
      else manager.stop();
    }
  }

  #leaderManagers() {
    return [
      this.#leases,
      this.#groups,
      this.#revokes,
      this.#features,
      this.#retention,
      this.#sidecars,
      this.#owners,
      this.#memberManager,
      this.#vanishedWorkers,
    ];
  }

  #updateTransport(): void {
    const isVoter = this.#isVoter();
    if (isVoter && !this.#wasVoter) this.options.logger.info("caught up; this node votes now");
    this.#wasVoter = isVoter;
    const { state, index } = this.#applier;
    const { members, removed } = admittedNodes(this.#driver.core, state, index);
    this.#connections.update(members, removed);
    this.#peerHealth.forget(removed);
    this.#stats.roundTrips.forget(removed);
  }

  #isVoter(): boolean {
    const { nodeId } = this.options.stores.identity.get();
    return this.members().some(({ id, voter }) => id === nodeId && voter);
  }

  #onRemoved(message: string): void {
    if (this.#isStopping || this.#isRemoved) return;
    this.#isRemoved = true;
    this.options.onRemoved?.(message);
  }

  #driverHandlers(): DriverHandlers {
    return {
      apply: (entries) =>
        this.#runOrFail("an entry cannot be applied", () => {
          this.#proposals.onCommitted(entries);
          this.#applier.apply(entries);
        }),
      readReady: (ids, index) => this.#readBarrier.onReady(ids, index),
      readFailed: (ids) => this.#readBarrier.onFailed(ids),
      statusChanged: (status) => this.#leadership.update(status),
      sendSnapshot: (to, term) => this.#snapshots.sender.start(to, term),
      snapshotAcked: (from, { position, next }) =>
        this.#snapshots.sender.onAck(from, position, next),
      dataLost: (acknowledged) => {
        const { nodeId } = this.options.stores.identity.get();
        const lost = `node ${nodeId} has acknowledged log entries up to ${acknowledged}, but its ` +
          `log ends at ${this.#driver.core.lastPosition.index}`;
        this.#fail("data is lost", new FatalError(`${lost}: ${dataLossAdvice(nodeId)}`));
      },
      receiveSnapshot: (from, chunk) => this.#snapshots.receiver.receive(from, chunk),
      termPersisted: (term) => {
        this.#termSaved = this.options.stores.identity.saveTerm(term)
          .catch((error) => this.#fail("the identity file cannot be written", error));
      },
      writeFinished: () => this.#proposals.flush(),
      writeFailed: (error) => this.#fail("the log cannot be written", error),
    };
  }

  #runOrFail(problem: string, work: () => void): void {
    try {
      work();
    } catch (error) {
      this.#fail(problem, error);
    }
  }

  #fail(problem: string, error: unknown): void {
    if (this.#isStopping) return;
    this.#isStopping = true;
    this.controlPlane.close();
    this.#driver.halt();
    this.options.onFatal(toFatalError(problem, error));
  }

  members(): readonly Member[] {
    return this.#driver.core.membership?.members ?? [];
  }

  /** Members as of the commit index. */
  committedMembers(): readonly Member[] {
    const { core } = this.#driver;
    return core.membershipAt(core.commitIndex)?.members ?? [];
  }

  get isRemoved(): boolean {
    return this.#isRemoved;
  }

  get isStopping(): boolean {
    return this.#isStopping;
  }

  get hasLeader(): boolean {
    return this.#leadership.status.leader !== undefined;
  }

  stats(): NodeStats {
    return this.#stats.collect();
  }

  /** Transfers leadership if possible, finishes writes and closes all connections, but no stores. */
  async stop(): Promise<void> {
    const mayHaveSuccessor = this.members().filter(({ worker }) => !worker).length > 1;
    if (this.#leadership.status.role === "leader" && mayHaveSuccessor) {
      this.#driver.step({ type: "transfer_leadership" });
      await this.#leadershipTransferred();
    }
    this.#isStopping = true;
    this.controlPlane.close();
    this.#quorum.stop();
    this.#leases.stop();
    this.#groups.stop();
    this.#revokes.stop();
    this.#features.stop();
    this.#retention.stop();
    this.#sidecars.stop();
    this.#memberManager.stop();
    this.#vanishedWorkers.stop();
    this.#connections.stop();
    this.#snapshots.sender.stop();
    await this.#snapshots.taker.stop();
    await this.#snapshots.receiver.stop();
    await this.#driver.stop();
    await this.#termSaved;
    // No entry is applied after this, so the remaining proposals cannot resolve.
    this.#proposals.abort();
    await this.#transport.close();
  }

  /** Resolves after some election timeouts at the latest, as the core gives up. */
  #leadershipTransferred(): Promise<void> {
    const { timers, settings } = this.options;
    return new Promise((resolve) => {
      const cancelTimer = timers.after(4 * settings.electionTimeout, () => resolve());
      this.#leadership.onChange((status) => {
        if (status.role === "leader") return;
        cancelTimer();
        resolve();
      });
    });
  }
}

/** Unique per process: the state may still contain uploads of an earlier one. */
function randomHex64(rng: Rng): string {
  const word = () => integerBetween(rng, 0, 2 ** 32).toString(16).padStart(8, "0");
  return word() + word();
}
