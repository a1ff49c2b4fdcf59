import { ConveyorError, type NodeId, type TransportLimits } from "../../../base/mod.ts";
import { BodyAssembler } from "../frames/body_assembler.ts";
import type { BodyFrame, FailureFrame } from "../frames/frame.ts";
import type { Body, SendQueue } from "./send_queue.ts";

type Pending = {
  readonly body: Body;
  readonly bytes: number;
  readonly resolve: (answer: Uint8Array) => void;
  readonly reject: (error: Error) => void;
};

/** The unanswered requests to one peer. */
export class PendingRequests {
  readonly #pending = new Map<number, Pending>();
  #assembler: BodyAssembler;
  #bytes = 0;
  #lastId = 0;

  /** `flush` is called after a frame was queued. */
  constructor(
    private readonly peer: NodeId,
    private readonly queue: SendQueue,
    private readonly limits: TransportLimits,
    private readonly flush: () => void,
  ) {
    this.#assembler = new BodyAssembler(limits.requestBytes);
  }

  /** Queues a request. Resolves and rejects like `Transport.request`. */
  send(data: Uint8Array, signal: AbortSignal | undefined): Promise<Uint8Array> {
    const error = this.#checkLimits(data, signal);
    if (error !== undefined) return Promise.reject(error);
    const { promise, resolve, reject } = Promise.withResolvers<Uint8Array>();
    const id = ++this.#lastId;
    const body = this.queue.pushBody("request", id, data);
    const onAbort = () => this.#cancel(id);
    const cleanUp = () => signal?.removeEventListener("abort", onAbort);
    signal?.addEventListener("abort", onAbort);
    this.#bytes += data.length;
    this.#pending.set(id, {
      body,
      bytes: data.length,
      resolve: (answer) => (cleanUp(), resolve(answer)),
      reject: (error) => (cleanUp(), reject(error)),
    });
    this.flush();
    return promise;
  }

  onAnswer(frame: BodyFrame): "oversized" | undefined {
    const answer = this.#assembler.add(frame);
    if (answer === "oversized") return answer;
    // A cancelled request may still be answered.
    if (answer !== undefined) this.#take(frame.id)?.resolve(answer);
    return undefined;
  }

  onFailure({ id, error }: FailureFrame): void {
    this.#take(id)?.reject(error);
  }

  /** Rejects all requests after the connection was lost. */
  failAll(reason: string): void {
    this.#assembler = new BodyAssembler(this.limits.requestBytes);
    for (const [id, { body }] of [...this.#pending]) {
      const error = body.state === "waiting"
        ? new ConveyorError("unavailable", reason)
        : new ConveyorError("outcome_unknown", `${reason} before the response arrived`);
      this.queue.dropBody(body);
      this.#take(id)?.reject(error);
    }
  }

  #checkLimits(data: Uint8Array, signal: AbortSignal | undefined): ConveyorError | undefined {
    if (signal?.aborted) return cancelled();
    const { requestBytes, pendingRequestBytes, pendingRequests } = this.limits;
    if (data.length > requestBytes) {
      return new ConveyorError(
        "resource_exhausted",
        `request is ${data.length} bytes; the limit is ${requestBytes}`,
      );
    }
    const isFull = this.#pending.size >= pendingRequests ||
      this.#bytes + data.length > pendingRequestBytes;
    return isFull
      ? new ConveyorError("unavailable", `too many pending requests to node ${this.peer}`)
      : undefined;
  }

  #cancel(id: number): void {
    const pending = this.#take(id);
    if (pending === undefined) return;
    const mayHaveArrived = pending.body.state !== "waiting";
    this.queue.dropBody(pending.body);
    if (mayHaveArrived) {
      this.queue.pushControl({ type: "cancel", id });
      this.flush();
    }
    pending.reject(cancelled());
  }

  #take(id: number): Pending | undefined {
    const pending = this.#pending.get(id);
    this.#pending.delete(id);
    this.#bytes -= pending?.bytes ?? 0;
    return pending;
  }
}

function cancelled(): ConveyorError {
  return new ConveyorError("cancelled", "request cancelled");
}
