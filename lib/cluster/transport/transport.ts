import type { ClusterId, Incarnation, NodeId } from "../../base/mod.ts";
import type { Member, Message } from "../raft/mod.ts";

/** Receives messages and requests of the other members. */
export interface TransportHandler {
  /**
   * Handles a Raft message. Messages may be delayed, duplicated or reordered, but never damaged.
   */
  receive(from: NodeId, message: Message): void;
  /**
   * Handles a request of another member. The result, or a thrown ConveyorError, is the response.
   */
  answer(from: NodeId, request: Uint8Array, signal: AbortSignal): Promise<Uint8Array>;
  /** Another member says that this node was removed from the cluster, maybe repeatedly. */
  onRemoved?(message: string): void;
}

/** Sends messages and requests to the other members of the cluster. */
export interface Transport {
  /**
   * Sends a message without waiting. It may be lost; if a peer is slow, the oldest messages in its
   * queue are dropped.
   */
  send(to: NodeId, message: Message): void;
  /**
   * Sends a request and resolves with the response. Rejects with ConveyorError: `unavailable` if
   * the request was not delivered, `outcome_unknown` if it may have been, `cancelled` if `signal`
   * was aborted, or the error of the recipient.
   */
  request(to: NodeId, request: Uint8Array, signal?: AbortSignal): Promise<Uint8Array>;
  close(): Promise<void>;
}

export type RemovedIds = Pick<ReadonlySet<NodeId>, "has" | "size">;

export interface ClusterTransport extends Transport {
  /**
   * Connects to new members. Disconnects from members that were removed or replaced, and refuses those
   * in `removed`. Members that are newer than this node's log are connected while they call it.
   */
  setMembers(members: readonly Member[], removed?: RemovedIds): void;
}

/** Describes a node to the others before a cluster exists. */
export type Introduction = {
  readonly nodeId: NodeId;
  /** Its Raft address, as the others reach it. */
  readonly address: string;
  readonly incarnation: Incarnation;
  /**
   * The Raft addresses of all members from this node's configuration, sorted, including its own.
   */
  readonly addresses: readonly string[];
  /**
   * Digest of the initial membership that the node has durably agreed to; undefined before that.
   */
  readonly agreed: string | undefined;
  /** Undefined until the node belongs to a cluster. */
  readonly cluster:
    | { readonly clusterId: ClusterId; readonly members: readonly Member[] }
    | undefined;
  /** Set by a worker, and in the answer to one. Nodes that know no workers leave it out. */
  readonly worker?: WorkerIntroduction;
};

export type WorkerIntroduction = {
  /** 0 until the cluster has given the worker an id. */
  readonly id: number;
  /** Shows that the worker has the admin token; empty without one, and in an answer. */
  readonly proof: string;
  /** In an answer: the id is not valid any more. */
  readonly isRemoved: boolean;
};

/**
 * Listens on `--raft-addr`. It is open before the cluster exists, so that the nodes can form it.
 */
export interface RaftPort {
  /**
   * The address that other nodes use: the advertised one, or the listen address with its actual
   * port.
   */
  readonly address: string;
  /**
   * Sends this node's introduction to `address` and resolves with the other node's. Rejects with
   * ConveyorError `unavailable` if there is no response, `failed_precondition` if it is refused.
   */
  sendIntroduction(address: string, own: Introduction, signal?: AbortSignal): Promise<Introduction>;
  /** Sets the handler for introductions of other nodes. Throwing ConveyorError refuses one. */
  onIntroduction(answer: (other: Introduction) => Introduction): void;
  /** Connects to the other members of `cluster`. */
  join(
    cluster: {
      readonly clusterId: ClusterId;
      readonly members: readonly Member[];
      readonly removed?: RemovedIds;
    },
    handler: TransportHandler,
  ): ClusterTransport;
  close(): Promise<void>;
}
