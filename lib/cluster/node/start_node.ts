import { ConveyorError, FatalError, NODE_LIMITS, type NodeId } from "../../base/mod.ts";
import { AWAITED, isAwaited, type Member, type Membership } from "../raft/mod.ts";
import type { Introduction } from "../transport/mod.ts";
import { formCluster } from "./formation/formation.ts";
import { Node } from "./node.ts";
import type { NodeOptions } from "./node_options.ts";
import { recoverNode } from "./recovery.ts";
import { awaitOwnEntry, joinAsWorker } from "./worker_join.ts";
import { WorkerAdmission } from "./worker_admission.ts";

/**
 * Starts a node: forms or joins its cluster, recovers the stored state and takes part in consensus.
 * Throws FatalError if the node must not start, ConveyorError `cancelled` when `signal` is aborted.
 */
export async function startNode(options: NodeOptions): Promise<Node> {
  const { stores, port, logger, limits = NODE_LIMITS } = options;
  const { isWorker } = stores.identity.get();
  if (!isWorker) await formCluster({ ...options, ...stores });
  await options.backup?.remove();
  const recovered = await recoverNode(stores, stores.identity.get(), limits);
  const { lastIndex, hardState, memberships } = recovered.raft;
  const membership = memberships.at(-1);
  if (isWorker) await joinAsWorker(options, membership?.members ?? []);
  else {
    checkAddress(port.address, stores.identity.get().nodeId, membership);
    warnAboutIgnoredPeers(options, membership);
  }
  logger.info("recovered", {
    term: hardState.term,
    last_index: lastIndex,
    applied_index: recovered.position.index,
    snapshot_index: recovered.snapshot?.position.index ?? 0,
    services: recovered.state.services.size,
  });
  const node = new Node(options, recovered);
  if (isWorker) {
    await awaitOwnEntry(options, node).catch(async (error: unknown) => {
      if (!node.isStopping) await node.stop();
      throw error;
    });
  }
  answerIntroductions(options, node);
  return node;
}

/** Lets nodes join that were added, or that were down while the cluster was formed. */
function answerIntroductions(options: NodeOptions, node: Node): void {
  const { port, stores } = options;
  const workers = new WorkerAdmission(options, node);
  const starting = new Set<NodeId>();
  const onStarted = async ({ nodeId: id, address, incarnation }: Introduction) => {
    const member = node.members().find((member) => member.id === id);
    const isExpected = member?.address === address && isAwaited(member);
    if (!isExpected || starting.has(id)) return;
    starting.add(id);
    // It introduces itself again until the change is committed.
    await node.controlPlane.changeMembers({ type: "start", id, address, incarnation })
      .catch(() => {});
    starting.delete(id);
  };
  port.onIntroduction((other) => {
    const { addresses } = other;
    const worker = other.worker && workers.answer(other, other.worker);
    if (worker === undefined) void onStarted(other);
    const { nodeId, incarnation, clusterId } = stores.identity.get();
    if (clusterId === undefined) {
      throw new ConveyorError("unavailable", "this node is starting; try again");
    }
    const { address } = port;
    const cluster = { clusterId, members: reportedMembers(node) };
    return {
      nodeId,
      address,
      incarnation,
      addresses,
      agreed: clusterId,
      cluster,
      ...(worker && { worker }),
    };
  });
}

/**
 * A node stays awaited until its start is committed. It would otherwise stop introducing itself, and never be
 * contacted if that entry is truncated.
 */
function reportedMembers(node: Node): readonly Member[] {
  const committed = node.committedMembers();
  return node.members().map((member) => {
    const known = committed.find(({ id }) => id === member.id);
    return known?.worker ? known : { ...member, incarnation: known?.incarnation ?? AWAITED };
  });
}

/** The other members connect to the address in the membership, so the node must listen there. */
function checkAddress(address: string, id: NodeId, membership: Membership | undefined): void {
  const members = membership?.members.filter(({ worker }) => !worker) ?? [];
  const own = members.find((member) => member.id === id);
  if (own === undefined || own.address === address || members.length === 1) return;
  throw new FatalError(
    `node ${id} has the address ${own.address} in its cluster, but was started with ${address}; ` +
      `start it with --raft-addr ${own.address} or --raft-advertise-addr ${own.address}; ` +
      "if that address is gone, remove the node from the cluster and add it with a new id; " +
      "if most nodes have new addresses, stop all, run `restore DATA_DIR --data-dir NEW_DIR` for one, " +
      "start it on NEW_DIR and add the others; see `help cluster-guide new-addresses`",
  );
}

/** A node that was first started alone by mistake cannot join a cluster with `--peers` later. */
function warnAboutIgnoredPeers(
  { peers, logger }: NodeOptions,
  membership: Membership | undefined,
): void {
  // An added node learns the members from the leader.
  if (membership === undefined) return;
  const members = membership.members.map(({ address }) => address);
  const ignored = peers.filter((peer) => !members.includes(peer));
  if (ignored.length === 0) return;
  logger.warn(
    "--peers is ignored: it names addresses that are not members of this node's cluster; to form " +
      "another cluster, start with an empty --data-dir",
    { ignored: ignored.join(","), members: members.join(",") },
  );
}
