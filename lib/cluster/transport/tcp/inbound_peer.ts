import { ConveyorError, type NodeId } from "../../../base/mod.ts";
import type { Message } from "../../raft/mod.ts";
import { BodyAssembler } from "../frames/body_assembler.ts";
import type { Frame } from "../frames/frame.ts";
import { reportRejected } from "./observer.ts";
import type { TransportHandler } from "../transport.ts";
import type { CloseReason, Connection, ConnectionHandler } from "./connection.ts";
import type { PortContext } from "./context.ts";
import type { SendQueue } from "./send_queue.ts";

type RunningRequest = { readonly controller: AbortController; readonly bytes: number };

type InboundPeerOptions = {
  readonly from: NodeId;
  readonly connection: Connection;
  readonly queue: SendQueue;
  readonly handler: TransportHandler;
  readonly context: PortContext;
  readonly onEnded: () => void;
};

/** A connection opened by another member. Receives its messages and answers its requests. */
export class InboundPeer implements ConnectionHandler {
  readonly #running = new Map<number, RunningRequest>();
  readonly #assembler: BodyAssembler;
  #runningBytes = 0;

  constructor(private readonly options: InboundPeerOptions) {
    this.#assembler = new BodyAssembler(options.context.limits.requestBytes);
    options.connection.completeHandshake(this, options.queue);
  }

  close(reason: "closed" | "removed" | "replaced"): void {
    this.options.connection.closeGracefully(reason);
  }

  onFrame(frame: Frame): void {
    switch (frame.type) {
      case "message":
        return this.#receive(frame.message);
      case "request": {
        const request = this.#assembler.add(frame);
        if (request === "oversized") return this.options.connection.close("oversized");
        if (request !== undefined) this.#answer(frame.id, request);
        return;
      }
      case "cancel":
        return this.#cancel(frame.id);
      case "ping":
        return;
      default:
        return this.options.connection.close("garbage", `unexpected ${frame.type} frame`);
    }
  }

  onClosed(reason: CloseReason, detail?: string): void {
    for (const { controller } of this.#running.values()) controller.abort();
    this.#running.clear();
    this.options.queue.clear();
    if (reason === "oversized" || reason === "checksum" || reason === "garbage") {
      reportRejected(this.options.context, reason, { node: this.options.from, detail });
    }
    this.options.onEnded();
  }

  #receive(message: Message): void {
    try {
      this.options.handler.receive(this.options.from, message);
    } catch (error) {
      this.options.context.onFailure(error);
    }
  }

  #answer(id: number, request: Uint8Array): void {
    const { pendingRequests, pendingRequestBytes } = this.options.context.limits;
    if (this.#running.has(id)) {
      return this.options.connection.close("garbage", `duplicate request id ${id}`);
    }
    const isFull = this.#running.size >= pendingRequests ||
      this.#runningBytes + request.length > pendingRequestBytes;
    // Peers respect the same limits, so only a faulty one can get here.
    if (isFull) return this.options.connection.close("garbage", "request limit exceeded");
    const running: RunningRequest = { controller: new AbortController(), bytes: request.length };
    this.#running.set(id, running);
    this.#runningBytes += request.length;
    this.#callHandler(request, running.controller.signal).then(
      (answer) => this.#finish(id, running, answer),
      (error) => this.#finish(id, running, this.#toError(error)),
    );
  }

  /** Turns synchronous errors of the handler into rejections. */
  async #callHandler(request: Uint8Array, signal: AbortSignal): Promise<Uint8Array> {
    return await this.options.handler.answer(this.options.from, request, signal);
  }

  #finish(id: number, running: RunningRequest, outcome: Uint8Array | ConveyorError): void {
    // Cancelled, or the connection was closed.
    if (this.#running.get(id) !== running) return;
    this.#remove(id, running);
    const { pendingRequests, pendingRequestBytes, requestBytes } = this.options.context.limits;
    if (outcome instanceof ConveyorError) {
      this.options.queue.pushFailure({ type: "failure", id, error: outcome });
    } else if (outcome.length > requestBytes) {
      const error = new ConveyorError(
        "resource_exhausted",
        `response is ${outcome.length} bytes; the limit is ${requestBytes}`,
      );
      this.options.queue.pushFailure({ type: "failure", id, error });
    } else this.options.queue.pushBody("answer", id, outcome);
    const { bodyCount, bodyBytes } = this.options.queue;
    if (bodyCount > pendingRequests || bodyBytes > pendingRequestBytes) {
      this.options.connection.close("stalled");
    } else this.options.connection.flush();
  }

  #toError(error: unknown): ConveyorError {
    if (error instanceof ConveyorError) return error;
    this.options.context.onFailure(error);
    return new ConveyorError(
      "internal",
      `node ${this.options.context.localNode.nodeId} failed to handle the request`,
    );
  }

  #cancel(id: number): void {
    const running = this.#running.get(id);
    if (running === undefined) return;
    this.#remove(id, running);
    running.controller.abort();
  }

  #remove(id: number, running: RunningRequest): void {
    this.#running.delete(id);
    this.#runningBytes -= running.bytes;
  }
}
