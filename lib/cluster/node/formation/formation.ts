import { createHash } from "node:crypto";
import {
  type ClusterId,
  ConveyorError,
  FatalError,
  type Millis,
  nodeId,
  type Timers,
} from "../../../base/mod.ts";
import { encodeMembership, isAwaited, type Member, type Membership } from "../../raft/mod.ts";
import type { IdentityStore, LogStore, SnapshotStore } from "../../storage/mod.ts";
import type { Introduction, RaftPort } from "../../transport/mod.ts";
import type { ClusterBackup } from "../api.ts";
import { storeRestoredState } from "./restored_state.ts";
import type { BasicLogger } from "../../../base/telemetry/mod.ts";

/** Time between two rounds of introductions. */
const ROUND_MS: Millis = 300;
const REPORT_INTERVAL_MS: Millis = 5_000;

/** See `#canIgnoreRejection`. */
const MAX_IGNORED_REJECTIONS = 5;

export type FormationOptions = {
  readonly port: RaftPort;
  readonly identity: IdentityStore;
  readonly log: LogStore;
  readonly snapshots: SnapshotStore;
  /** The new cluster begins with this state, and with this node alone. */
  readonly backup?: ClusterBackup | undefined;
  /** Raft addresses of the other members; empty for a single node. */
  readonly peers: readonly string[];
  readonly timers: Timers;
  readonly logger: BasicLogger;
  readonly signal: AbortSignal;
  readonly onMissingPeers?: (report: string) => void;
};

/**
 * Forms a cluster, or joins it if the others have already formed it. Does nothing on a node that
 * already belongs to one.
 *
 * A new node introduces itself to all its peers until each has answered with the same set of
 * addresses. It then stores its agreement to the resulting membership, and forms the cluster once all
 * members have agreed to the same one. A node never agrees to a second membership, so two clusters
 * cannot form, even if a node loses its disk in between.
 */
export async function formCluster(options: FormationOptions): Promise<void> {
  const { identity, backup } = options;
  if (identity.get().clusterId !== undefined) return;
  const { peers } = backup === undefined ? options : { peers: [] };
  const membership = await new Formation({ ...options, peers }).run();
  if (backup === undefined) await storeMembership(options.log, identity, membership);
  else {
    const revision = await storeRestoredState(options, backup, membership);
    options.logger.info("restored the state of a backup", { revision });
    identity.update({ clusterId: membership.clusterId, term: 1 });
  }
  options.logger.info("joined the cluster", {
    cluster: membership.clusterId,
    members: membership.members.map(({ id }) => id).join(","),
  });
}

/**
 * Writes the first log entry, which is equal on all founding members, in term 1. If the members have
 * changed since, this node receives the log from the leader instead.
 */
async function storeMembership(
  log: LogStore,
  identity: IdentityStore,
  membership: Membership,
): Promise<void> {
  const recovered = await log.recover(() => {});
  const { clusterId } = membership;
  if (clusterIdOf(membership.members) !== clusterId) {
    return identity.update({ clusterId, agreed: undefined, term: recovered.hardState.term });
  }
  // The entry exists if the process crashed before it updated the identity.
  if (recovered.lastIndex === 0) {
    const entry = {
      index: 1,
      term: 1,
      kind: "membership" as const,
      data: encodeMembership(membership),
    };
    await log.append({
      hardState: { term: 1, votedFor: undefined },
      entries: [entry],
      commitIndex: 1,
    });
  }
  identity.update({ clusterId, term: 1 });
}

type ReportedCluster = NonNullable<Introduction["cluster"]>;

class Formation {
  /** Raft addresses of the other members. */
  readonly #peers: readonly string[];
  /** Raft addresses of all members, sorted. */
  readonly #addresses: readonly string[];
  /** The last valid introduction of each peer, by address. */
  readonly #introductions = new Map<string, Introduction>();
  /** Why the last introduction to a peer has failed, by address. */
  readonly #failures = new Map<string, string>();
  /** How often a node that this one has rejected has rejected this one, by address. */
  readonly #rejectionCounts = new Map<string, number>();
  /** The membership of the cluster, if the others have already formed it. */
  #existing: Membership | undefined;
  /** The cluster to which this node was added, until its leader knows that it has started. */
  #joining: ClusterId | undefined;
  /** Starts the next round immediately. */
  #wake: () => void = () => {};

  constructor(private readonly options: FormationOptions) {
    const { address } = options.port;
    this.#addresses = [...new Set([address, ...options.peers])].sort();
    this.#peers = this.#addresses.filter((peer) => peer !== address);
  }

  async run(): Promise<Membership> {
    const { port, signal, timers, logger } = this.options;
    let lastReport = "";
    let sinceReportMs = 0;
    for (;;) {
      if (signal.aborted) {
        throw new ConveyorError("cancelled", "stopped before the cluster was formed");
      }
      await this.#introduceToAll();
      // After the first round, so that a misconfigured node is rejected before it rejects others.
      port.onIntroduction((other) => this.#onIntroduction(other));
      const membership = this.#existing ?? this.#agree();
      if (membership !== undefined) return membership;
      const report = this.#progress();
      const isDue = report !== lastReport || sinceReportMs >= REPORT_INTERVAL_MS;
      if (report !== undefined && isDue) {
        const reason = [...this.#failures.values()].sort().join("; ");
        logger.info(report, reason === "" ? {} : { reason });
        if (this.#joining === undefined) this.options.onMissingPeers?.(report);
        lastReport = report;
        sinceReportMs = 0;
      }
      await new Promise<void>((resolve) => {
        const cancel = timers.after(ROUND_MS, resolve);
        this.#wake = () => (cancel(), resolve());
      });
      sinceReportMs += ROUND_MS;
    }
  }

  async #introduceToAll(): Promise<void> {
    const reports = new Map<string, ReportedCluster>();
    await Promise.all(this.#peers.map((address) => this.#introduce(address, reports)));
    const { nodeId } = this.options.identity.get();
    // A peer that is behind does not know yet that this node was added; a new one has no log at all.
    const withLog = [...reports].filter(([, { members }]) => members.length > 0);
    const withThisNode = withLog.filter(([, { members }]) =>
      members.some(({ id }) => id === nodeId)
    );
    for (const [address, cluster] of withThisNode.length > 0 ? withThisNode : withLog) {
      this.#join(address, cluster);
    }
  }

  /** Adds the cluster of the peer to `reports`, if it has one. */
  async #introduce(address: string, reports: Map<string, ReportedCluster>): Promise<void> {
    const { port, signal, identity, logger } = this.options;
    let other: Introduction;
    try {
      other = await port.sendIntroduction(address, this.#ownIntroduction(), signal);
    } catch (error) {
      if (!(error instanceof ConveyorError)) throw error;
      this.#failures.set(address, error.message);
      if (error.code !== "failed_precondition") this.#rejectionCounts.delete(address);
      else if (!this.#canIgnoreRejection(address)) throw error;
      return;
    }
    this.#failures.delete(address);
    if (other.nodeId === identity.get().nodeId) throw new FatalError(duplicateId(address, other));
    const problem = this.#problemOf(address, other);
    if (problem !== undefined) {
      // The other node is rejected and stops; this one waits for the correct one.
      logger.warn(problem);
      return;
    }
    if (other.cluster !== undefined) reports.set(address, other.cluster);
    else this.#introductions.set(address, other);
  }

  /** Answers another node's introduction. Throws to reject it. */
  #onIntroduction(other: Introduction): Introduction {
    if (other.worker) throw new ConveyorError("unavailable", "the cluster is not formed yet");
    if (this.#joining !== undefined) {
      throw new ConveyorError("unavailable", "this node is joining its cluster; try again");
    }
    const problem = this.#problemOf(other.address, other);
    if (problem !== undefined) {
      this.#rejectionCounts.getOrInsert(other.address, 0);
      throw new ConveyorError("failed_precondition", problem);
    }
    const previous = this.#introductions.get(other.address);
    this.#introductions.set(other.address, other);
    // Only for a change: otherwise two nodes would wake each other all the time.
    if (previous?.incarnation !== other.incarnation || previous.agreed !== other.agreed) {
      this.#wake();
    }
    return this.#ownIntroduction();
  }

  /**
   * Of two nodes that do not fit together, the one that started later has to stop. It is rejected
   * first, but may still reject the other one before it stops; the other ignores that. If both
   * started at the same time, the one with the smaller address continues.
   */
  #canIgnoreRejection(address: string): boolean {
    const count = this.#rejectionCounts.get(address);
    if (count === undefined) return false;
    this.#rejectionCounts.set(address, count + 1);
    return count < MAX_IGNORED_REJECTIONS || this.options.port.address < address;
  }

  /** Why the node at `address` cannot be a member; undefined if it can. */
  #problemOf(address: string, other: Introduction): string | undefined {
    const isPeer = this.#peers.includes(address) && other.address === address;
    const hasSameAddresses = other.cluster !== undefined ||
      other.addresses.join() === this.#addresses.join();
    if (!isPeer || !hasSameAddresses) return this.#differentAddresses(other);
    const { nodeId } = this.options.identity.get();
    const isDuplicate = other.nodeId === nodeId ||
      [...this.#introductions].some(([at, { nodeId }]) =>
        at !== address && nodeId === other.nodeId
      );
    return isDuplicate ? duplicateId(address, other) : undefined;
  }

  #differentAddresses({ address, addresses }: Introduction): string {
    return `different cluster members: the node at ${this.options.port.address} was started with ` +
      `${this.#addresses.join(", ")}, the node at ${address} with ${addresses.join(", ")}; ` +
      "--raft-addr and --peers together must name the same members on every node";
  }

  /** Joins an existing cluster. Throws FatalError unless this node is one of its members. */
  #join(address: string, { clusterId, members }: ReportedCluster): void {
    const { nodeId, incarnation } = this.options.identity.get();
    const member = members.find(({ id }) => id === nodeId);
    if (
      member !== undefined && isAwaited(member) && member.address === this.options.port.address
    ) {
      // With this introduction, the cluster knows that this node has started.
      this.#joining = clusterId;
      return;
    }
    if (member?.incarnation !== incarnation) {
      throw new FatalError(this.#notMember(member, address, clusterId));
    }
    this.#existing = { clusterId, index: 1, members };
  }

  /** `member` is the cluster's member with this node's id. `address` is the node that reports it. */
  #notMember(member: Member | undefined, address: string, cluster: ClusterId): string {
    const { identity, port } = this.options;
    const { nodeId } = identity.get();
    if (member === undefined) {
      return `cluster ${cluster} at ${address} has no member ${nodeId}; check --node-id and --peers, ` +
        `or add this node first: cluster add ${nodeId} ${port.address}`;
    }
    if (member.address !== port.address) {
      return `node ${nodeId} of cluster ${cluster} has the address ${member.address}, not ` +
        `${port.address} (reported by ${address}); check --node-id and --raft-addr`;
    }
    return `node ${nodeId} belongs to cluster ${cluster} with another data directory (reported by ` +
      `${address}); restore that directory, or run "cluster remove ${nodeId}" and add the node with a ` +
      "new id: without its data it may not vote under the old one";
  }

  #ownIntroduction(): Introduction {
    const { nodeId, incarnation, agreed } = this.options.identity.get();
    const { address } = this.options.port;
    return { nodeId, address, incarnation, addresses: this.#addresses, agreed, cluster: undefined };
  }

  /**
   * Stores this node's agreement once all peers have introduced themselves. Returns the membership
   * once all of them have agreed to it too.
   */
  #agree(): Membership | undefined {
    const others = [...this.#introductions.values()];
    if (this.#joining !== undefined || others.length < this.#peers.length) return undefined;
    const membership = membershipOf([this.#ownIntroduction(), ...others]);
    const { identity } = this.options;
    const { agreed } = identity.get();
    if (agreed === undefined) identity.update({ agreed: membership.clusterId });
    else if (agreed !== membership.clusterId) throw new FatalError(OTHER_AGREEMENT);
    const haveAllAgreed = others.every((other) => other.agreed === membership.clusterId);
    return haveAllAgreed ? membership : undefined;
  }

  /** Undefined if no member is missing. */
  #progress(): string | undefined {
    if (this.#joining !== undefined) return `joining cluster ${this.#joining}`;
    const missing = this.#peers.filter((address) => !this.#introductions.has(address));
    if (missing.length === 0) return undefined;
    const total = this.#addresses.length;
    return `found ${total - missing.length} of ${total} members, waiting for ${missing.join(", ")}`;
  }
}

/** The membership of the introduced nodes, equal on every node. */
export function membershipOf(introductions: readonly Introduction[]): Membership {
  const members: Member[] = introductions
    .map(({ nodeId: id, address, incarnation }) => ({
      id: nodeId(id),
      address,
      incarnation,
      voter: true,
    }))
    .sort((a, b) => a.id - b.id);
  return { clusterId: clusterIdOf(members), index: 1, members };
}

/** A digest of the members. All nodes must calculate the same one, so its input must not change. */
function clusterIdOf(members: readonly Member[]): ClusterId {
  const fields = members.map(({ id, address, incarnation, voter }) => ({
    id,
    address,
    incarnation,
    voter,
  }));
  const digest = createHash("sha256").update(JSON.stringify(fields)).digest("hex");
  return digest.slice(0, 16) as ClusterId;
}

function duplicateId(address: string, { nodeId }: Introduction): string {
  return `duplicate node id ${nodeId}: the node at ${address} and another member have it; ` +
    "start every node with its own --node-id";
}

const OTHER_AGREEMENT =
  "this node has agreed to form a cluster with other members, one of which has lost its data " +
  "directory or changed since; if no other node has formed that cluster, there is no data to lose: " +
  "delete the data directories of all members and start them again";
