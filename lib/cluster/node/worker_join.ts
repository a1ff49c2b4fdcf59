/** The worker's side of joining: it gets an id, creates its data directory, and then becomes a member. */
import {
  ConveyorError,
  FatalError,
  type Incarnation,
  type Millis,
  type NodeId,
  nodeId,
} from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import type { Member } from "../raft/mod.ts";
import { findWorker } from "../state/mod.ts";
import type { Identity } from "../storage/mod.ts";
import type { Introduction } from "../transport/mod.ts";
import type { Node } from "./node.ts";
import type { NodeOptions } from "./node_options.ts";
import { proveAdminToken } from "./members/worker_proof.ts";

export type JoinOptions = Pick<
  NodeOptions,
  "port" | "peers" | "timers" | "logger" | "signal" | "adminTokenHash"
>;

/** The placeholder id of a worker until it has enrolled. */
export const UNENROLLED: NodeId = nodeId(Number.MAX_SAFE_INTEGER);

const POLL_MS: Millis = 50;
const RETRY_MS: Millis = 500;
const POLLS_PER_JOIN = 40;
const RETRIES_PER_REPORT = 20;

/** The cluster has removed this worker, and needs nothing from its data directory. */
export class RemovedWorkerError extends FatalError {}

/** Returns the id of a new worker. Waits for the cluster; throws ConveyorError if that refuses. */
export async function enrollWorker(
  options: JoinOptions,
  incarnation: Incarnation,
): Promise<NodeId> {
  const own = { nodeId: UNENROLLED, incarnation, clusterId: undefined };
  return await askUntil(options, own, ({ worker }) => worker?.id ? nodeId(worker.id) : undefined);
}

/** Makes the worker a member at its present address. `known` are the members in its log. */
export async function joinAsWorker(options: NodeOptions, known: readonly Member[]): Promise<void> {
  const { stores: { identity }, port, logger } = options;
  const own = identity.get();
  const voters = known.filter(({ voter }) => voter).map(({ address }) => address);
  const peers = [...new Set([...options.peers, ...voters])];
  const clusterId = await askUntil({ ...options, peers }, own, ({ worker, cluster }) => {
    if (worker?.isRemoved) throw removed(own.nodeId);
    const isMember = cluster?.members.some(({ incarnation, address }) =>
      incarnation === own.incarnation && address === port.address
    );
    return isMember ? cluster?.clusterId : undefined;
  });
  if (own.clusterId !== undefined) return;
  identity.update({ clusterId });
  logger.info("joined the cluster as a worker", { cluster: clusterId, node: own.nodeId });
}

/** With only the start of the log, a worker would take itself for a single node, and make no copies. */
export async function awaitOwnEntry(
  options: NodeOptions,
  node: Node,
): Promise<void> {
  const { stores, timers, signal } = options;
  const { nodeId } = stores.identity.get();
  for (let polls = 1;; polls++) {
    const { removedNodes } = node.controlPlane.localState;
    if (node.isRemoved || removedNodes.has(nodeId)) throw removed(nodeId);
    if (node.isStopping) throw new FatalError("the worker has failed while it received the log");
    const isMember = node.committedMembers().some(({ id }) => id === nodeId);
    if (isMember && findWorker(removedNodes.workers, nodeId)) return;
    await sleep(timers, POLL_MS, signal);
    // Without a log it calls no member, so none would report its removal.
    if (polls % POLLS_PER_JOIN === 0) await joinAsWorker(options, node.members());
  }
}

function removed(id: NodeId): RemovedWorkerError {
  return new RemovedWorkerError(`worker ${id} was removed from its cluster`);
}

/** Asks the peers in turn, until `read` finds a result in an answer. */
async function askUntil<T>(
  options: JoinOptions,
  own: Pick<Identity, "nodeId" | "incarnation" | "clusterId">,
  read: (answer: Introduction) => T | undefined,
): Promise<T> {
  const { peers, timers, signal, logger } = options;
  for (let retries = 0;;) {
    const problems: string[] = [];
    for (const peer of peers) {
      try {
        const result = read(await ask(options, own, peer));
        if (result !== undefined) return result;
      } catch (error) {
        if (!(error instanceof ConveyorError) || error.code !== "unavailable") throw error;
        problems.push(error.message);
      }
    }
    const hasAnswer = problems.length < peers.length;
    if (!hasAnswer && retries++ % RETRIES_PER_REPORT === 0) {
      logger.info("waiting for the cluster", { reason: problems.join("; ") });
    }
    await sleep(timers, hasAnswer ? POLL_MS : RETRY_MS, signal);
  }
}

async function ask(
  { port, signal, adminTokenHash }: JoinOptions,
  { nodeId, incarnation, clusterId }: Pick<Identity, "nodeId" | "incarnation" | "clusterId">,
  peer: string,
): Promise<Introduction> {
  const caller = { nodeId, incarnation, address: port.address };
  const worker = {
    id: nodeId === UNENROLLED ? 0 : nodeId,
    proof: proveAdminToken(adminTokenHash?.(), caller),
    isRemoved: false,
  };
  const own = { ...caller, addresses: [], agreed: clusterId, cluster: undefined, worker };
  return await port.sendIntroduction(peer, own, signal);
}
