import {
  concatBytes,
  type Millis,
  NO_BYTES,
  Queue,
  type TransportLimits,
} from "../../../base/mod.ts";
import type { Message } from "../../raft/mod.ts";
import type { FailureFrame, Frame } from "../frames/frame.ts";
import type { FrameCodec } from "../frames/frame_codec.ts";
import { maxMessageBytes } from "../frames/message_size.ts";

type QueuedMessage = {
  readonly message: Message;
  readonly bytes: number;
  readonly queuedAt: Millis;
};

/** A request or its response. */
export type Body = {
  readonly type: "request" | "answer";
  readonly id: number;
  /** The data that is not sent yet. */
  remaining: Uint8Array;
  state: "waiting" | "started" | "sent" | "dropped";
};

/**
 * Frames waiting to be written to one connection, in three queues: control frames, Raft messages,
 * and requests or responses. Long bodies are split into fragments, and every batch contains at
 * least one, so that no queue blocks another.
 *
 * Messages are encoded only when they are sent, so queued messages to several peers share the same
 * entries in memory.
 */
export class SendQueue {
  #controls: Frame[] = [];
  readonly #messages = new Queue<QueuedMessage>();
  #messageBytes = 0;
  readonly #bodies = new Queue<Body | FailureFrame>();
  /** Excludes dropped bodies. */
  #bodyCount = 0;
  #bodyBytes = 0;

  constructor(private readonly codec: FrameCodec, private readonly limits: TransportLimits) {}

  /** Number of requests, responses and failures that are not sent completely. */
  get bodyCount(): number {
    return this.#bodyCount;
  }

  get bodyBytes(): number {
    return this.#bodyBytes;
  }

  /** At most one ping is queued. */
  pushControl(frame: Extract<Frame, { type: "hello" | "welcome" | "cancel" | "ping" }>): void {
    const isDuplicate = frame.type === "ping" && this.#controls.some(({ type }) => type === "ping");
    if (isDuplicate) return;
    this.#controls.push(frame);
  }

  /**
   * Queues a message and returns how many old messages were dropped. Newer messages are more
   * useful, and Raft repairs the gap.
   */
  pushMessage(message: Message, queuedAt: Millis): number {
    const bytes = maxMessageBytes(message);
    this.#messages.push({ message, bytes, queuedAt });
    this.#messageBytes += bytes;
    let dropped = 0;
    while (
      this.#messages.size > this.limits.queueMessages ||
      this.#messageBytes > this.limits.queueBytes
    ) {
      this.#takeMessage();
      dropped++;
    }
    return dropped;
  }

  /** Drops messages queued before `time` and returns their number. */
  dropMessagesBefore(time: Millis): number {
    let dropped = 0;
    for (
      let first = this.#messages.first;
      first && first.queuedAt < time;
      first = this.#messages.first
    ) {
      this.#takeMessage();
      dropped++;
    }
    return dropped;
  }

  pushBody(type: Body["type"], id: number, data: Uint8Array): Body {
    const body: Body = { type, id, remaining: data, state: "waiting" };
    this.#bodies.push(body);
    this.#bodyCount++;
    this.#bodyBytes += data.length;
    return body;
  }

  pushFailure(frame: FailureFrame): void {
    this.#bodies.push(frame);
    this.#bodyCount++;
  }

  /** Drops the rest of `body`. */
  dropBody(body: Body): void {
    if (body.state === "sent" || body.state === "dropped") return;
    body.state = "dropped";
    this.#bodyCount--;
    this.#bodyBytes -= body.remaining.length;
    body.remaining = NO_BYTES;
  }

  /** Drops everything and returns the number of dropped messages. */
  clear(): number {
    const dropped = this.#messages.size;
    this.#controls = [];
    this.#messages.clear();
    this.#messageBytes = 0;
    this.#bodies.clear();
    this.#bodyCount = 0;
    this.#bodyBytes = 0;
    return dropped;
  }

  /** Returns the next frames, about `batchBytes` in total; undefined if the queue is empty. */
  takeBatch(): Uint8Array | undefined {
    const frames: Uint8Array[] = [];
    let bytes = 0;
    const add = (frame: Frame): void => {
      const encoded = this.codec.encode(frame);
      frames.push(encoded);
      bytes += encoded.length;
    };
    for (const frame of this.#controls.splice(0)) add(frame);
    while (bytes < this.limits.batchBytes) {
      const next = this.#takeMessage();
      if (next === undefined) break;
      add({ type: "message", message: next.message });
    }
    for (let next = this.#takeBody(); next !== undefined; next = this.#takeBody()) {
      add(next);
      if (bytes >= this.limits.batchBytes) break;
    }
    return frames.length > 1 ? concatBytes(frames) : frames[0];
  }

  #takeMessage(): QueuedMessage | undefined {
    const first = this.#messages.shift();
    this.#messageBytes -= first?.bytes ?? 0;
    return first;
  }

  #takeBody(): Frame | undefined {
    for (let body = this.#bodies.first; body !== undefined; body = this.#bodies.first) {
      if (body.type !== "failure" && body.state !== "dropped") return this.#takeFragment(body);
      this.#bodies.shift();
      if (body.type !== "failure") continue;
      this.#bodyCount--;
      return body;
    }
    return undefined;
  }

  #takeFragment(body: Body): Frame {
    const data = body.remaining.subarray(0, this.limits.fragmentBytes);
    const more = data.length < body.remaining.length;
    body.remaining = more ? body.remaining.subarray(data.length) : NO_BYTES;
    this.#bodyBytes -= data.length;
    body.state = more ? "started" : "sent";
    if (!more) {
      this.#bodies.shift();
      this.#bodyCount--;
    }
    return { type: body.type, id: body.id, data, more };
  }
}
