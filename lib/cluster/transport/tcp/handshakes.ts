import { checkCaller, checkVersion } from "../admission.ts";
import type { Frame, HelloFrame, MemberHello, Refusal } from "../frames/frame.ts";
import type { IntroductionReply } from "../introduction.ts";
import { type RejectReason, reportRejected } from "./observer.ts";
import type { Introduction } from "../transport.ts";
import { type CloseReason, Connection } from "./connection.ts";
import { type PortContext, ResettableTimer } from "./context.ts";
import { SendQueue } from "./send_queue.ts";
import { isAddress, parseAddress, type Socket } from "./sockets.ts";
import type { TcpTransport } from "./tcp_transport.ts";

export interface HandshakeCallbacks {
  onIntroduction(other: Introduction): IntroductionReply;
  /** Undefined until this node belongs to a cluster. */
  transport(): TcpTransport | undefined;
}

/**
 * Incoming connections that have not sent a hello yet. Their number, time and memory are limited,
 * so that unknown clients cannot affect the members.
 */
export class PendingHandshakes {
  /** Oldest first. */
  readonly #pending = new Set<PendingHandshake>();

  constructor(
    private readonly callbacks: HandshakeCallbacks,
    private readonly context: PortContext,
  ) {}

  accept(socket: Socket): void {
    const handshake: PendingHandshake = new PendingHandshake(
      socket,
      this.callbacks,
      this.context,
      () => {
        this.#pending.delete(handshake);
      },
    );
    this.#pending.add(handshake);
    if (this.#pending.size <= this.context.limits.unidentifiedConnections) return;
    // Nodes send their hello at once, so the oldest connection is the least likely to be a node.
    const [oldest] = this.#pending;
    oldest?.close("crowded");
  }

  close(): void {
    for (const handshake of [...this.#pending]) handshake.close("closed");
  }
}

class PendingHandshake {
  readonly #queue: SendQueue;
  readonly #connection: Connection;
  readonly #timeout: ResettableTimer;

  constructor(
    private readonly socket: Socket,
    private readonly callbacks: HandshakeCallbacks,
    private readonly context: PortContext,
    private readonly onEnded: () => void,
  ) {
    this.#queue = new SendQueue(context.codec, context.limits);
    this.#connection = new Connection(socket, this.#queue, {
      onFrame: (frame) => this.#onFrame(frame),
      onClosed: (reason, detail) => this.#onClosed(reason, detail),
    }, context);
    this.#timeout = new ResettableTimer(context.timers);
    this.#timeout.set(context.limits.helloMs, () => this.close("silent"));
  }

  close(reason: "silent" | "crowded" | "closed"): void {
    this.#connection.close(reason);
  }

  #onFrame(frame: Frame): void {
    if (frame.type !== "hello") return this.#connection.close("garbage", "expected a hello");
    const refusal = checkVersion(frame);
    if (refusal !== undefined) return this.#refuse(refusal);
    this.#onHello(frame);
  }

  #onHello({ purpose }: HelloFrame): void {
    if (!this.#hasNodeCertificate(purpose)) {
      const address = workerAddressOf(purpose) ?? "the address of any member";
      const { sharedName } = this.context.sockets;
      const needed = sharedName ? `the name ${sharedName} (cluster.certificate_name)` : address;
      const message = `the caller's certificate is not valid for ${needed}`;
      return this.#refuse({ reason: "not_member", message });
    }
    switch (purpose?.type) {
      case "introduction":
        return this.#onIntroduction(purpose.introduction);
      case "member":
        return this.#onMember(purpose);
      case undefined:
        return this.#connection.close("garbage", "hello without a purpose");
      default: {
        const rest: never = purpose;
        return rest;
      }
    }
  }

  /**
   * Clients may have certificates of the same CA, but not for the address of a node. This node may not
   * know a new member yet: then its hello proves that it is one, since it names the incarnation of this
   * node, which only members know.
   */
  #hasNodeCertificate(purpose: HelloFrame["purpose"]): boolean {
    const { sockets, localNode } = this.context;
    const members = this.callbacks.transport()?.members;
    if (sockets.isValidFor === undefined || members === undefined) return true;
    // A worker gets an answer only with the credentials that adding a node needs.
    const worker = workerAddressOf(purpose);
    if (worker !== undefined) {
      return isAddress(worker) && sockets.isValidFor(this.socket, parseAddress(worker));
    }
    const addresses = members.map(({ address }) => address);
    const isMember = purpose?.type === "member" &&
      purpose.peer.incarnation === localNode.incarnation;
    if (isMember && isAddress(purpose.address)) addresses.push(purpose.address);
    return addresses.some((address) => sockets.isValidFor?.(this.socket, parseAddress(address)));
  }

  #onIntroduction(other: Introduction): void {
    const reply = this.callbacks.onIntroduction(other);
    if (reply.type === "refused") return this.#refuse(reply.refusal);
    const purpose = { type: "introduction", introduction: reply.introduction } as const;
    const welcome = this.context.codec.encode({ type: "welcome", purpose });
    this.#connection.close("closed", undefined, welcome);
  }

  #onMember(hello: MemberHello): void {
    const transport = this.callbacks.transport();
    const { localNode } = this.context;
    if (transport === undefined) {
      const refusal = checkCaller(localNode, undefined, hello);
      if (refusal !== undefined) this.#refuse(refusal);
      return;
    }
    const refusal = transport.checkHello(hello);
    if (refusal !== undefined) return this.#refuse(refusal);
    this.#timeout.clear();
    this.onEnded();
    const purpose = { type: "member", identity: transport.identity } as const;
    this.#queue.pushControl({ type: "welcome", purpose });
    transport.addInbound(hello, this.socket, this.#connection, this.#queue);
  }

  #refuse(refusal: Refusal): void {
    this.#report(refusal.reason, refusal.message);
    this.#connection.close(
      "refused",
      undefined,
      this.context.codec.encode({ type: "refusal", refusal }),
    );
  }

  #onClosed(reason: CloseReason, detail: string | undefined): void {
    this.#timeout.clear();
    this.onEnded();
    if (reason === "refused" || reason === "closed") return;
    // Without a hello there is no member whose connection was lost, so this counts as rejected.
    this.#report(isRejection(reason) ? reason : "ended", detail);
  }

  #report(reason: RejectReason, detail: string | undefined): void {
    reportRejected(this.context, reason, { from: this.#connection.remoteAddress, detail });
  }
}

function workerAddressOf(purpose: HelloFrame["purpose"]): string | undefined {
  if (purpose?.type !== "introduction") return undefined;
  return purpose.introduction.worker && purpose.introduction.address;
}

const REJECTIONS = ["silent", "crowded", "oversized", "checksum", "garbage"] as const;

function isRejection(reason: CloseReason): reason is typeof REJECTIONS[number] {
  return REJECTIONS.some((rejection) => rejection === reason);
}
