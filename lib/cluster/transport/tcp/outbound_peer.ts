import { backoffDelay, ConveyorError, messageOf, type Millis } from "../../../base/mod.ts";
import type { Member, Message } from "../../raft/mod.ts";
import { checkCallee } from "../admission.ts";
import type { Frame, MemberIdentity, Refusal } from "../frames/frame.ts";
import { checkMessageSize } from "../frames/message_size.ts";
import type { CloseReason, Connection } from "./connection.ts";
import { type PortContext, ResettableTimer, type SocketTracker } from "./context.ts";
import { dial, type DialResult } from "./dial.ts";
import { PendingRequests } from "./pending_requests.ts";
import { SendQueue } from "./send_queue.ts";

type State =
  | { readonly name: "waiting" }
  | { readonly name: "connecting"; readonly cancel: () => void }
  | { readonly name: "open"; readonly connection: Connection; readonly since: Millis }
  | { readonly name: "closed" };

type Caller = { readonly identity: MemberIdentity; readonly address: string };

/**
 * The connection to one other member, for this node's messages and requests. Reconnects with
 * backoff. Meanwhile messages wait in a bounded queue for a short time.
 */
export class OutboundPeer {
  readonly #queue: SendQueue;
  readonly #requests: PendingRequests;
  readonly #retry: ResettableTimer;
  #state: State = { name: "waiting" };
  /** Number of consecutive failed or short connections. */
  #failures = 0;
  /** The last reported reason reason the peer is unreachable. */
  #lastProblem: string | undefined;

  constructor(
    readonly member: Member,
    private readonly own: Caller,
    private readonly context: PortContext,
    private readonly openSockets: SocketTracker,
    private readonly onRemoved: (message: string) => void,
  ) {
    this.#queue = new SendQueue(context.codec, context.limits);
    this.#requests = new PendingRequests(
      member.id,
      this.#queue,
      context.limits,
      () => this.#connection?.flush(),
    );
    this.#retry = new ResettableTimer(context.timers);
    this.#connect();
  }

  send(message: Message): void {
    if (this.#state.name === "closed") return;
    const error = checkMessageSize(message, this.context.limits.frameBytes);
    if (error !== undefined) return this.context.onFailure(error);
    this.#countDropped(this.#queue.pushMessage(message, this.context.clock.monotonic()));
    if (this.#connection === undefined) this.#dropStale();
    else this.#connection.flush();
  }

  /**
   * Waits for a connection that is being opened for the first time. After a failure it rejects at
   * once, because reconnecting may take long.
   */
  request(data: Uint8Array, signal: AbortSignal | undefined): Promise<Uint8Array> {
    const { name } = this.#state;
    const isOpening = name === "connecting" && this.#lastProblem === undefined;
    if (name === "open" || isOpening) return this.#requests.send(data, signal);
    return Promise.reject(new ConveyorError("unavailable", this.#unreachableMessage()));
  }

  /** The peer has just connected to this node, so it is reachable. */
  reconnectNow(): void {
    if (this.#state.name === "waiting") this.#connect();
  }

  close(reason: "closed" | "removed"): void {
    const state = this.#state;
    if (state.name === "closed") return;
    this.#state = { name: "closed" };
    this.#retry.clear();
    if (state.name === "connecting") state.cancel();
    if (state.name === "open") {
      state.connection.closeGracefully(reason);
      this.context.metrics.onConnected?.(this.member.id, false);
    }
    this.#failPending(`connection to node ${this.member.id} closed`);
  }

  get #connection(): Connection | undefined {
    return this.#state.name === "open" ? this.#state.connection : undefined;
  }

  #connect(): void {
    this.#retry.clear();
    const { address, id: nodeId, incarnation } = this.member;
    const { identity: own, address: ownAddress } = this.own;
    const peer = { nodeId, incarnation };
    const hello = { type: "member", own, address: ownAddress, peer } as const;
    try {
      const cancel = dial(address, hello, this.context, this.openSockets, (result) => {
        this.#onDialResult(result);
      });
      this.#state = { name: "connecting", cancel };
    } catch (error) {
      this.#onUnreachable(messageOf(error));
    }
  }

  #onDialResult(result: DialResult): void {
    switch (result.type) {
      case "failed":
        return this.#onUnreachable(result.reason);
      case "refused":
        return this.#onRefused(result.refusal);
      case "welcome": {
        const { purpose, connection } = result;
        const refusal = purpose.type === "member"
          ? checkCallee(this.own.identity.clusterId, this.member, purpose.identity)
          : undefined;
        if (purpose.type === "member" && refusal === undefined) return this.#onOpen(connection);
        connection.close("refused");
        return refusal
          ? this.#onMismatch(refusal)
          : this.#onUnreachable("unexpected response to the hello");
      }
      default: {
        const rest: never = result;
        return rest;
      }
    }
  }

  #onOpen(connection: Connection): void {
    const { clock, log, metrics } = this.context;
    this.#state = { name: "open", connection, since: clock.monotonic() };
    this.#lastProblem = undefined;
    this.#dropStale();
    connection.completeHandshake({
      onFrame: (frame) => this.#onFrame(connection, frame),
      onClosed: (reason, detail) => this.#onLost(reason, detail),
    }, this.#queue);
    log.info(`connected to node ${this.member.id}`, { address: this.member.address });
    metrics.onConnected?.(this.member.id, true);
  }

  #onFrame(connection: Connection, frame: Frame): void {
    switch (frame.type) {
      case "answer":
        if (this.#requests.onAnswer(frame) === "oversized") connection.close("oversized");
        return;
      case "failure":
        return this.#requests.onFailure(frame);
      case "ping":
        return;
      default:
        return connection.close("garbage", `unexpected ${frame.type} frame`);
    }
  }

  #onLost(reason: CloseReason, detail: string | undefined): void {
    const { clock, log, limits, metrics } = this.context;
    const { id, address } = this.member;
    if (this.#state.name === "closed") return;
    metrics.onConnected?.(id, false);
    log.info(`connection to node ${id} lost`, { address, reason, detail });
    // A connection that ends soon after it was opened counts as a failure.
    const durationMs = this.#state.name === "open" ? clock.monotonic() - this.#state.since : 0;
    if (durationMs > limits.backoffMaxMs) this.#failures = 0;
    this.#lastProblem = reason;
    this.#scheduleRetry();
  }

  #onUnreachable(reason: string): void {
    const { id, address } = this.member;
    if (reason !== this.#lastProblem) {
      this.context.log.info(`cannot reach node ${id}`, { address, reason });
    }
    this.#lastProblem = reason;
    this.#scheduleRetry();
  }

  #onRefused(refusal: Refusal): void {
    if (refusal.reason === "not_ready") return this.#onUnreachable(refusal.message);
    // The node reports its removal itself, with the remedy for a voter or a worker.
    const fields = refusal.reason === "removed" ? { reason: refusal.reason } : refusal;
    this.context.log.warn(`node ${this.member.id} refused the connection`, fields);
    this.context.onRefused(this.member.id, refusal);
    this.#retrySlowly(refusal);
    if (refusal.reason === "removed") this.onRemoved(refusal.message);
  }

  #onMismatch(refusal: Refusal): void {
    this.context.log.warn(
      `connection to node ${this.member.id} closed after the handshake`,
      refusal,
    );
    this.#retrySlowly(refusal);
  }

  /** Only an operator can fix this, so retries wait for the maximum backoff. */
  #retrySlowly({ message }: Refusal): void {
    this.#lastProblem = message;
    this.#failures = Infinity;
    this.#scheduleRetry();
  }

  #scheduleRetry(): void {
    const { rng, limits: { backoffMinMs, backoffMaxMs } } = this.context;
    this.#state = { name: "waiting" };
    this.#failPending(this.#unreachableMessage());
    const backoff = { initial: backoffMinMs, max: backoffMaxMs };
    this.#retry.set(backoffDelay(backoff, ++this.#failures, rng.next()), () => this.#connect());
  }

  #failPending(reason: string): void {
    this.#requests.failAll(reason);
    this.#countDropped(this.#queue.clear());
  }

  #unreachableMessage(): string {
    const reason = this.#lastProblem === undefined ? "" : `: ${this.#lastProblem}`;
    return `node ${this.member.id} is unreachable${reason}`;
  }

  /** Drops old messages: their sender has sent newer ones meanwhile. */
  #dropStale(): void {
    const { clock, limits } = this.context;
    this.#countDropped(this.#queue.dropMessagesBefore(clock.monotonic() - limits.queueMs));
  }

  #countDropped(messages: number): void {
    if (messages > 0) this.context.metrics.onDropped?.(this.member.id, messages);
  }
}
