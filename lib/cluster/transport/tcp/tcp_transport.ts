import { ConveyorError, type NodeId } from "../../../base/mod.ts";
import { isAwaited, type Member, type Message } from "../../raft/mod.ts";
import { checkCaller, type Cluster } from "../admission.ts";
import type { MemberHello, MemberIdentity, Refusal } from "../frames/frame.ts";
import type { ClusterTransport, RemovedIds, TransportHandler } from "../transport.ts";
import type { Connection } from "./connection.ts";
import { type PortContext, SocketTracker } from "./context.ts";
import { InboundPeer } from "./inbound_peer.ts";
import { OutboundPeer } from "./outbound_peer.ts";
import type { SendQueue } from "./send_queue.ts";
import type { Socket } from "./sockets.ts";

/**
 * The connections of a cluster member. It sends on connections that it has opened, and receives on
 * connections that the others have opened.
 */
export class TcpTransport implements ClusterTransport {
  readonly #openSockets = new SocketTracker();
  readonly #peers = new Map<NodeId, OutboundPeer>();
  readonly #inbound = new Map<NodeId, InboundPeer>();
  /** Callers that the log of this node doesn't contain yet. */
  readonly #newer = new Map<NodeId, Member>();
  /** Members that were refused for their version. They would stop at a log entry that they cannot read. */
  readonly #outdated = new Set<NodeId>();
  #isClosed = false;

  constructor(
    private cluster: Cluster,
    private readonly handler: TransportHandler,
    private readonly context: PortContext,
    private readonly address: string,
    private readonly onClosed: () => void,
  ) {
    this.setMembers(cluster.members, cluster.removed);
  }

  get members(): readonly Member[] {
    return this.cluster.members;
  }

  get identity(): MemberIdentity {
    return { clusterId: this.cluster.clusterId, ...this.context.localNode };
  }

  send(to: NodeId, message: Message): void {
    if (!this.#outdated.has(to)) this.#peers.get(to)?.send(message);
  }

  request(to: NodeId, request: Uint8Array, signal?: AbortSignal): Promise<Uint8Array> {
    const peer = this.#peers.get(to);
    if (peer !== undefined) return peer.request(request, signal);
    const reason = this.#isClosed
      ? "this node is stopping"
      : `node ${to} is not another member of the cluster`;
    return Promise.reject(new ConveyorError("unavailable", reason));
  }

  setMembers(members: readonly Member[], removed: RemovedIds = new Set()): void {
    if (this.#isClosed) return;
    this.cluster = { clusterId: this.cluster.clusterId, members, removed };
    for (const [id, caller] of this.#newer) {
      const member = members.find((it) => it.id === id && !isAwaited(it));
      // A node that catches up passes the address that a single node had at its first start.
      const hasMoved = member?.incarnation === caller.incarnation &&
        member.address !== caller.address;
      if (removed.has(id) || (member !== undefined && !hasMoved)) this.#newer.delete(id);
    }
    this.#updatePeers();
  }

  #updatePeers(): void {
    const { nodeId: ownId } = this.context.localNode;
    const others = new Map(
      [...this.cluster.members, ...this.#newer.values()]
        .filter((member) => member.id !== ownId && !isAwaited(member))
        .map((member) => [member.id, member]),
    );
    for (const [id, peer] of this.#peers) {
      if (isSameNode(peer.member, others.get(id))) continue;
      peer.close("removed");
      this.#peers.delete(id);
      this.#inbound.get(id)?.close("removed");
      if (!others.has(id)) this.context.metrics.onRemoved?.(id);
    }
    for (const [id, member] of others) {
      if (this.#peers.has(id)) continue;
      this.#peers.set(
        id,
        new OutboundPeer(
          member,
          { identity: this.identity, address: this.address },
          this.context,
          this.#openSockets,
          (message) => this.handler.onRemoved?.(message),
        ),
      );
    }
  }

  /** Returns a refusal unless the caller can be passed to `addInbound`. */
  checkHello(hello: MemberHello): Refusal | undefined {
    const refusal = checkCaller(this.context.localNode, this.cluster, hello);
    const { nodeId } = hello.own;
    if (refusal === undefined) this.#outdated.delete(nodeId);
    else if (refusal.reason === "version" && this.#peers.has(nodeId)) this.#outdated.add(nodeId);
    return refusal;
  }

  /** Takes over a connection that another member has opened. */
  addInbound(
    { own, address }: MemberHello,
    socket: Socket,
    connection: Connection,
    queue: SendQueue,
  ): void {
    const { nodeId: from, incarnation } = own;
    this.#openSockets.add(socket);
    // The peer reconnects only if its old connection no longer works.
    this.#inbound.get(from)?.close("replaced");
    const known = this.#peers.get(from)?.member;
    // A worker, and the only voter, can start at another address.
    if (known !== undefined && known.address !== address && this.#mayMove(known)) {
      this.#newer.set(from, { ...known, address });
      this.#updatePeers();
    }
    const inbound: InboundPeer = new InboundPeer({
      from,
      connection,
      queue,
      handler: this.handler,
      context: this.context,
      onEnded: () => {
        if (this.#inbound.get(from) !== inbound) return;
        this.#inbound.delete(from);
        if (this.#newer.delete(from)) this.#updatePeers();
      },
    });
    this.#inbound.set(from, inbound);
    if (!this.#peers.has(from)) {
      this.#newer.set(from, { id: from, address, incarnation, voter: false });
      this.#updatePeers();
    }
    this.#peers.get(from)?.reconnectNow();
  }

  #mayMove({ id, worker }: Member): boolean {
    return worker ?? this.cluster.members.every((it) => it.id === id || it.worker);
  }

  async close(): Promise<void> {
    if (!this.#isClosed) {
      this.#isClosed = true;
      for (const peer of this.#peers.values()) peer.close("closed");
      this.#peers.clear();
      for (const inbound of [...this.#inbound.values()]) inbound.close("closed");
      this.onClosed();
    }
    await this.#openSockets.waitUntilClosed();
  }
}

/** Whether the connection to `before` is still valid for `after`. */
function isSameNode(before: Member, after: Member | undefined): boolean {
  return before.address === after?.address && before.incarnation === after.incarnation;
}
