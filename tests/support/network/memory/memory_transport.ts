import { ConveyorError, type NodeId } from "../../../../lib/base/mod.ts";
import { isAwaited, type Member, type Message } from "../../../../lib/cluster/raft/mod.ts";
import {
  checkCallee,
  checkCaller,
  type Cluster,
  type LocalNode,
} from "../../../../lib/cluster/transport/admission.ts";
import type { MemberIdentity, Refusal } from "../../../../lib/cluster/transport/frames/frame.ts";
import { checkMessageSize } from "../../../../lib/cluster/transport/frames/message_size.ts";
import type { RemovedIds } from "../../../../lib/cluster/transport/mod.ts";
import type {
  ClusterTransport,
  TransportHandler,
} from "../../../../lib/cluster/transport/transport.ts";
import type { LinkSimulator, Recipient, Sender } from "./link_simulator.ts";

/** The port that a transport belongs to. */
export interface TransportPort extends Sender, Recipient {
  readonly address: string;
  readonly nodeId: NodeId;
  readonly localNode: LocalNode;
  readonly transport: MemoryTransport | undefined;
  /** Runs inbound work unless the process has crashed. */
  runInbound(work: () => void): void;
  onFailure(error: unknown): void;
  onRefused(by: NodeId, refusal: Refusal): void;
}

type TransportNetwork = {
  readonly links: LinkSimulator;
  readonly findPort: (address: string) => TransportPort | undefined;
  readonly onClosed: () => void;
};

type PendingRequest = {
  readonly to: NodeId;
  readonly resolve: (answer: Uint8Array) => void;
  readonly reject: (error: Error) => void;
  /** Tells the recipient to cancel the request. */
  readonly cancel: () => void;
};

type RunningRequest = {
  readonly from: NodeId;
  readonly controller: AbortController;
  /** Tells the sender that there will be no response. */
  readonly onBroken: () => void;
};

type Outcome = Uint8Array | ConveyorError;

/** In-memory implementation of `ClusterTransport`. */
export class MemoryTransport implements ClusterTransport {
  readonly #port: TransportPort;
  readonly #handler: TransportHandler;
  readonly #network: TransportNetwork;
  readonly #links: LinkSimulator;
  readonly #pending = new Set<PendingRequest>();
  readonly #running = new Set<RunningRequest>();
  /** Callers that the log of this node doesn't contain yet. */
  readonly #newer = new Map<NodeId, Member>();
  #cluster: Cluster;
  #state: "open" | "closed" | "crashed" = "open";

  constructor(
    port: TransportPort,
    cluster: Cluster,
    handler: TransportHandler,
    network: TransportNetwork,
  ) {
    this.#port = port;
    this.#cluster = cluster;
    this.#handler = handler;
    this.#network = network;
    this.#links = network.links;
  }

  get cluster(): Cluster {
    return this.#cluster;
  }

  get identity(): MemberIdentity {
    return { clusterId: this.#cluster.clusterId, ...this.#port.localNode };
  }

  send(to: NodeId, message: Message): void {
    const member = this.#otherMember(to);
    if (member === undefined) return;
    const error = checkMessageSize(message, this.#links.limits.frameBytes);
    if (error !== undefined) return this.#port.onFailure(error);
    const { findPort } = this.#network;
    const recipient = {
      nodeId: to,
      get isOpen() {
        return findPort(member.address) !== undefined;
      },
    };
    this.#links.sendMessage(this.#port, recipient, message, (received) => {
      const target = findPort(member.address);
      if (target === undefined || this.#checkConnection(member, target) !== undefined) return;
      target.runInbound(() => target.transport?.receive(this.#port.nodeId, received));
    });
  }

  request(to: NodeId, request: Uint8Array, signal?: AbortSignal): Promise<Uint8Array> {
    const member = this.#otherMember(to);
    const target = member && this.#network.findPort(member.address);
    const error = this.#checkRequest(to, member, request, signal);
    if (error !== undefined || member === undefined) return Promise.reject(error);
    const { promise, resolve, reject } = Promise.withResolvers<Uint8Array>();
    const controller = new AbortController();
    const abort = () => target?.runInbound(() => controller.abort());
    const cancel = () => target && this.#links.send(this.#port, target, abort, abort);
    const pending: PendingRequest = { to, resolve, reject, cancel };
    this.#pending.add(pending);
    if (target === undefined) {
      this.#links.afterRoundTrip(() => {
        this.#settle(pending, unavailable(to, "connection refused"));
      });
      return promise;
    }
    const onAbort = () => {
      this.#settle(pending, new ConveyorError("cancelled", "request cancelled"));
      cancel();
    };
    signal?.addEventListener("abort", onAbort);
    const cleanUp = () => signal?.removeEventListener("abort", onAbort);
    promise.then(cleanUp, cleanUp);
    this.#sendRequest(pending, member, target, request.slice(), controller);
    return promise;
  }

  /** The other node calls this one, whose log may not contain it yet. */
  addCaller(member: Member): void {
    this.#newer.set(member.id, member);
  }

  setMembers(members: readonly Member[], removed: RemovedIds = new Set()): void {
    this.#cluster = { clusterId: this.#cluster.clusterId, members, removed };
    for (const id of this.#newer.keys()) if (removed.has(id)) this.#newer.delete(id);
    const isRemoved = (id: NodeId) => this.#otherMember(id) === undefined;
    for (const pending of [...this.#pending]) {
      if (isRemoved(pending.to)) this.#abandon(pending);
    }
    for (const running of [...this.#running]) if (isRemoved(running.from)) this.#abort(running);
  }

  close(): Promise<void> {
    if (this.#state === "open") {
      this.#state = "closed";
      for (const pending of [...this.#pending]) this.#abandon(pending);
      for (const running of [...this.#running]) this.#abort(running);
      this.#network.onClosed();
    }
    return Promise.resolve();
  }

  /** Ends the process: its own requests never settle, and those of other nodes fail. */
  crash(): void {
    this.#state = "crashed";
    for (const { cancel } of this.#pending) cancel();
    this.#pending.clear();
    for (const { onBroken } of this.#running) onBroken();
    this.#running.clear();
    this.#network.onClosed();
  }

  receive(from: NodeId, message: Message): void {
    try {
      this.#handler.receive(from, message);
    } catch (error) {
      this.#port.onFailure(error);
    }
  }

  /** Passes a request to the handler, then calls `respond`, or `onBroken` if it is aborted. */
  handleRequest(
    from: NodeId,
    request: Uint8Array,
    controller: AbortController,
    respond: (outcome: Outcome) => void,
    onBroken: () => void,
  ): void {
    const running: RunningRequest = { from, controller, onBroken };
    this.#running.add(running);
    const finish = (outcome: Outcome) => {
      if (this.#running.delete(running)) respond(outcome);
    };
    const answer = async () => await this.#handler.answer(from, request, controller.signal);
    answer().then((result) => finish(result.slice()), (error) => {
      if (!(error instanceof ConveyorError)) this.#port.onFailure(error);
      finish(this.#toSentError(error));
    });
  }

  /** Returns undefined for this node and for non-members. */
  #otherMember(id: NodeId): Member | undefined {
    if (this.#state !== "open" || id === this.#port.nodeId) return undefined;
    const known = this.#cluster.members.find((member) => member.id === id);
    return known === undefined || isAwaited(known) ? this.#newer.get(id) : known;
  }

  #checkRequest(
    to: NodeId,
    member: Member | undefined,
    { length }: Uint8Array,
    signal: AbortSignal | undefined,
  ): ConveyorError | undefined {
    const { limits } = this.#links;
    if (signal?.aborted) return new ConveyorError("cancelled", "request cancelled");
    if (member === undefined) {
      return unavailable(to, this.#state === "open" ? "not a member" : "this node is stopping");
    }
    if (length > limits.requestBytes) {
      const message = `request is ${length} bytes; the limit is ${limits.requestBytes}`;
      return new ConveyorError("resource_exhausted", message);
    }
    if (this.#pending.size >= limits.pendingRequests) {
      return unavailable(to, "too many pending requests");
    }
    return this.#links.isBroken(this.#port.nodeId, to)
      ? unavailable(to, "connection lost")
      : undefined;
  }

  #sendRequest(
    pending: PendingRequest,
    member: Member,
    target: TransportPort,
    request: Uint8Array,
    controller: AbortController,
  ): void {
    const links = this.#links;
    const onBroken = () => this.#settle(pending, outcomeUnknown(pending.to));
    const onLost = () => links.afterLossDetected(onBroken);
    const respond = (outcome: Outcome) =>
      links.send(target, this.#port, () => this.#settle(pending, outcome), onLost);
    const onArrival = () => {
      const refusal = this.#checkConnection(member, target);
      const { transport } = target;
      if (refusal !== undefined || transport === undefined) {
        return respond(unavailable(member.id, refusal?.message ?? "it is stopping"));
      }
      const breakConnection = () => links.send(target, this.#port, onBroken, onLost);
      transport.handleRequest(this.#port.nodeId, request, controller, respond, breakConnection);
    };
    links.send(this.#port, target, () => target.runInbound(onArrival), onLost);
  }

  #settle(pending: PendingRequest, outcome: Outcome): void {
    if (!this.#pending.delete(pending)) return;
    this.#port.runInbound(() => {
      if (outcome instanceof ConveyorError) pending.reject(outcome);
      else pending.resolve(outcome);
    });
  }

  #abandon(pending: PendingRequest): void {
    this.#settle(pending, outcomeUnknown(pending.to));
    pending.cancel();
  }

  #abort(running: RunningRequest): void {
    this.#running.delete(running);
    running.controller.abort();
    running.onBroken();
  }

  /** Returns a refusal if this node and `target` would not connect, as both ends check it. */
  #checkConnection(member: Member, target: TransportPort): Refusal | undefined {
    const peer = { nodeId: member.id, incarnation: member.incarnation };
    const { address, localNode } = this.#port;
    const hello = { type: "member", own: this.identity, address, peer } as const;
    const refusal = checkCaller(target.localNode, target.transport?.cluster, hello);
    if (refusal !== undefined && refusal.reason !== "not_ready") {
      this.#port.onRefused(member.id, refusal);
    }
    if (refusal?.reason === "removed") {
      this.#port.runInbound(() => this.#handler.onRemoved?.(refusal.message));
    }
    if (refusal !== undefined || target.transport === undefined) return refusal;
    const mismatch = checkCallee(this.#cluster.clusterId, member, target.transport.identity);
    if (mismatch === undefined) {
      const { nodeId: id, incarnation } = localNode;
      target.transport.addCaller({ id, address, incarnation, voter: false });
    }
    return mismatch;
  }

  /** Returns the error as the sender of the request receives it. */
  #toSentError(error: unknown): ConveyorError {
    const sent = error instanceof ConveyorError
      ? error
      : new ConveyorError("internal", `node ${this.#port.nodeId} failed to handle the request`);
    const frame = this.#links.decode(this.#links.encode({ type: "failure", id: 1, error: sent }));
    return frame.type === "failure" ? frame.error : sent;
  }
}

function unavailable(node: NodeId, reason: string): ConveyorError {
  return new ConveyorError("unavailable", `node ${node} is unreachable: ${reason}`);
}

function outcomeUnknown(node: NodeId): ConveyorError {
  return new ConveyorError(
    "outcome_unknown",
    `connection to node ${node} closed before the response arrived`,
  );
}
