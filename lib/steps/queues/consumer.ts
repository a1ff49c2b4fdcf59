import { type Cancel, messageOf, type Millis, STEP_LIMITS } from "../../base/mod.ts";
import { startTimeLimit } from "../../base/wait.ts";
import type { ServerLink } from "../servers/server_link.ts";
import type { SourceContext } from "../step.ts";
import { QUEUE_LIMITS } from "./limits.ts";
import type { Queue, QueueDepth, QueueMessage } from "./queue.ts";

/** An extension also notices that the connection is lost. */
const MAX_EXTENSION_MS: Millis = 10_000;

/** One connection to a queue. It limits the time of each call, and holds fetched messages until their ack. */
export class Consumer<Receipt> {
  readonly #held = new Set<Receipt>();
  #fetchCount: number = QUEUE_LIMITS.firstFetchCount;
  #fetchBytes: number = QUEUE_LIMITS.fetchBytes;
  #failure: { readonly error: unknown } | undefined;
  #cancelExtension: Cancel | undefined;

  /** A call continues for a moment after `stopped` is aborted, since its messages would otherwise stay pending. */
  constructor(
    readonly queue: Queue<Receipt>,
    private readonly link: ServerLink<unknown>,
    private readonly context: SourceContext,
    private readonly stopped: AbortSignal,
  ) {
    this.#scheduleExtension();
  }

  get heldCount(): number {
    return this.#held.size;
  }

  /** Throws if the held messages can no longer be acknowledged. */
  throwIfFailed(): void {
    if (this.#failure !== undefined) throw this.#failure.error;
  }

  /** Returns the messages in parts that each fit into a push. */
  async fetch(
    room: number,
    waitMs: Millis,
    mostBytes: number = Infinity,
  ): Promise<QueueMessage<Receipt>[][]> {
    this.throwIfFailed();
    this.#fetchBytes = Math.min(QUEUE_LIMITS.fetchBytes, mostBytes);
    const count = Math.min(room, this.#fetchCount);
    return this.#holdInParts(await this.#call(() => this.queue.fetch(count, waitMs)));
  }

  /** See `Queue.drain` and `fetch`. */
  async drain(): Promise<QueueMessage<Receipt>[][]> {
    this.throwIfFailed();
    return this.#holdInParts(await this.#call(async () => await this.queue.drain?.() ?? []));
  }

  #holdInParts(messages: readonly QueueMessage<Receipt>[]): QueueMessage<Receipt>[][] {
    const parts: QueueMessage<Receipt>[][] = [];
    let totalBytes = 0;
    let partBytes = Infinity;
    for (const message of messages) {
      this.#held.add(message.receipt);
      const bytes = sizeOf(message);
      if (partBytes + bytes > STEP_LIMITS.pushBytes) {
        parts.push([]);
        partBytes = 0;
      }
      parts.at(-1)?.push(message);
      partBytes += bytes;
      totalBytes += bytes;
    }
    if (messages.length > 0) {
      const fitting = Math.ceil(this.#fetchBytes * messages.length / (totalBytes + 1));
      this.#fetchCount = Math.min(fitting, 8 * this.#fetchCount, QUEUE_LIMITS.fetchCount);
    }
    return parts;
  }

  /** Takes over a message of an earlier connection. */
  hold(receipt: Receipt): void {
    this.#held.add(receipt);
  }

  /** These messages get neither an ack nor a return from this connection. */
  forget(receipts: Iterable<Receipt>): void {
    for (const receipt of receipts) this.#held.delete(receipt);
  }

  async acknowledge(receipts: readonly Receipt[]): Promise<void> {
    if (receipts.length === 0) return;
    this.forget(receipts);
    await this.#call(() => this.queue.acknowledge(receipts));
  }

  async measure(): Promise<QueueDepth> {
    return await this.#call(() => this.queue.measure());
  }

  /** Returns the held messages. If that fails, the broker delivers them again by itself. */
  async close(): Promise<void> {
    this.#cancelExtension?.();
    this.#cancelExtension = undefined;
    await this.#call(() => this.queue.close([...this.#held])).catch((error: unknown) => {
      this.context.logger.debug("cannot close the queue in order", { error: messageOf(error) });
    });
    await this.link.close();
  }

  #scheduleExtension(): void {
    const { ackWaitMs, idleMs } = this.queue;
    const intervalMs = Math.min(ackWaitMs / 3, (idleMs ?? Infinity) / 3, MAX_EXTENSION_MS);
    this.#cancelExtension = this.context.timers.after(intervalMs, async () => {
      const held = [...this.#held];
      try {
        if (held.length > 0 || idleMs !== undefined) {
          await this.#call(() => this.queue.extend(held));
        }
        if (this.#cancelExtension !== undefined) this.#scheduleExtension();
      } catch (error) {
        this.#failure = { error };
      }
    });
  }

  async #call<T>(task: () => Promise<T>): Promise<T> {
    const { stopped } = this;
    const late = new AbortController();
    let cancelLimit: Cancel | undefined;
    const onLate = (): void => late.abort(new Error("no answer while the source stops"));
    const startLimit = (): void => {
      cancelLimit = startTimeLimit(this.context.timers, QUEUE_LIMITS.stopCallMs, onLate);
    };
    if (stopped.aborted) startLimit();
    else stopped.addEventListener("abort", startLimit);
    try {
      return await this.link.callOpen(late.signal, task);
    } finally {
      cancelLimit?.();
      stopped.removeEventListener("abort", startLimit);
    }
  }
}

function sizeOf({ content: { payload, metadata } }: QueueMessage<unknown>): number {
  let bytes = payload.length;
  metadata?.forEach((value, name) => bytes += name.length + value.length);
  return bytes;
}
