import type {
  Clock,
  Millis,
  NodeId,
  Rng,
  Timers,
  TransportLimits,
} from "../../../../lib/base/mod.ts";
import type { Message } from "../../../../lib/cluster/raft/mod.ts";
import type { Frame } from "../../../../lib/cluster/transport/frames/frame.ts";
import type { FrameCodec } from "../../../../lib/cluster/transport/frames/frame_codec.ts";
import { HEADER_BYTES } from "../../../../lib/cluster/transport/frames/frame_reader.ts";
import { type Delivery, type LinkFaults, Links } from "./links.ts";

export type LinkSimulatorOptions = {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly rng: Rng;
  /** Default faults of all links. */
  readonly faults: LinkFaults;
  /** Draws the time until a node notices that a request or response was lost. */
  readonly lossDetectionDelay: (rng: Rng) => Millis;
  readonly limits: TransportLimits;
  readonly events: NetworkEvents;
  readonly codec: FrameCodec;
};

export type NetworkEvents = {
  sent?(from: NodeId, to: NodeId, message: Message): void;
  /** A message, request, response or introduction was lost. */
  lost?(from: NodeId, to: NodeId): void;
};

/** Statistics that show whether a test run has exercised the faults. */
export type NetworkCounts = {
  /** Messages only. */
  sent: number;
  /** Messages, requests, responses and introductions. */
  delivered: number;
  lost: number;
  /** Messages only. */
  duplicated: number;
  reordered: number;
};

export type Sender = { readonly nodeId: NodeId; readonly hasCrashed: boolean };

export type Recipient = { readonly nodeId: NodeId; readonly isOpen: boolean };

type HeldDelivery = { readonly onArrival: () => void; readonly onLost: () => void };

/**
 * Delays, loses, duplicates, reorders and cuts deliveries between nodes. All randomness and time
 * come from the options, so a seed repeats a run.
 */
export class LinkSimulator {
  readonly counts: NetworkCounts = { sent: 0, delivered: 0, lost: 0, duplicated: 0, reordered: 0 };
  readonly limits: TransportLimits;
  readonly #options: LinkSimulatorOptions;
  readonly #links = new Links();
  /** Deliveries that arrived at paused nodes. */
  readonly #held = new Map<NodeId, HeldDelivery[]>();
  readonly #deliveries = new Set<Delivery>();
  #faults: LinkFaults;

  constructor(options: LinkSimulatorOptions) {
    this.#options = options;
    this.limits = options.limits;
    this.#faults = options.faults;
  }

  setFaults(faults: LinkFaults): void {
    this.#faults = faults;
  }

  setLink(from: NodeId, to: NodeId, faults: LinkFaults | undefined): void {
    this.#links.between(from, to).faults = faults;
  }

  cut(from: NodeId, to: NodeId): void {
    this.#links.between(from, to).cutSince ??= this.#options.clock.monotonic();
  }

  isCut(from: NodeId, to: NodeId): boolean {
    return this.#links.between(from, to).cutSince !== undefined;
  }

  heal(from: NodeId, to: NodeId): void {
    this.#links.between(from, to).cutSince = undefined;
  }

  healAll(): void {
    this.#links.healAll();
  }

  pause(node: NodeId): void {
    if (!this.#held.has(node)) this.#held.set(node, []);
  }

  resume(node: NodeId): void {
    for (const { onArrival, onLost } of this.#takeHeld(node)) this.#schedule(0, onArrival, onLost);
  }

  /** Drops the deliveries held for a paused node. */
  dropHeld(node: NodeId): void {
    for (const { onLost } of this.#takeHeld(node)) onLost();
  }

  #takeHeld(node: NodeId): HeldDelivery[] {
    const held = this.#held.get(node) ?? [];
    this.#held.delete(node);
    return held;
  }

  /** Cancels all deliveries and their timers. */
  close(): void {
    for (const delivery of this.#deliveries) delivery.cancel();
    this.#deliveries.clear();
  }

  /** Whether a link between the two nodes has been cut for so long that they have disconnected. */
  isBroken(a: NodeId, b: NodeId): boolean {
    const since = this.#options.clock.monotonic() - this.limits.idleMs;
    return [this.#links.between(a, b), this.#links.between(b, a)].some(
      ({ cutSince }) => cutSince !== undefined && cutSince <= since,
    );
  }

  /** Sends a message, which arrives never, once or twice, possibly out of order. */
  sendMessage(
    from: Sender,
    to: Recipient,
    message: Message,
    onArrival: (message: Message) => void,
  ): void {
    this.counts.sent++;
    this.#options.events.sent?.(from.nodeId, to.nodeId, message);
    const faults = this.#links.between(from.nodeId, to.nodeId).faults ?? this.#faults;
    if (this.#happens(faults.loss)) return this.#lose(from.nodeId, to.nodeId, () => {});

    const frame = this.encode({ type: "message", message });
    const deliver = (): void => {
      const received = this.decode(frame);
      if (received.type === "message") onArrival(received.message);
    };
    const isReordered = this.#happens(faults.reorder);
    if (isReordered) this.counts.reordered++;
    this.#deliver(from, to, { inOrder: !isReordered, isMessage: true }, deliver, () => {});
    if (!this.#happens(faults.duplicate)) return;
    this.counts.duplicated++;
    this.#deliver(from, to, { inOrder: false, isMessage: true }, deliver, () => {});
  }

  /** Sends something whose loss is noticed: calls exactly one of the callbacks, once. */
  send(from: Sender, to: Recipient, onArrival: () => void, onLost: () => void): void {
    const faults = this.#links.between(from.nodeId, to.nodeId).faults ?? this.#faults;
    if (this.#happens(faults.loss)) return this.#lose(from.nodeId, to.nodeId, onLost);
    this.#deliver(from, to, { inOrder: true, isMessage: false }, onArrival, onLost);
  }

  /** Calls `work` after the time that it takes to notice a loss. */
  afterLossDetected(work: () => void): void {
    this.#schedule(this.#options.lossDetectionDelay(this.#options.rng), work, () => {});
  }

  /** Calls `work` after the time that it takes to notice that an address does not respond. */
  afterRoundTrip(work: () => void): void {
    this.#schedule(2 * this.#faults.delay(this.#options.rng), work, () => {});
  }

  encode(frame: Frame): Uint8Array {
    return this.#options.codec.encode(frame);
  }

  /** Decodes a frame, so that the recipient shares no memory with the sender. */
  decode(frame: Uint8Array): Frame {
    const body = frame.subarray(HEADER_BYTES);
    return this.#options.codec.decode(body);
  }

  #deliver(
    from: Sender,
    to: Recipient,
    kind: { readonly inOrder: boolean; readonly isMessage: boolean },
    onArrival: () => void,
    onLost: () => void,
  ): void {
    const link = this.#links.between(from.nodeId, to.nodeId);
    const now = this.#options.clock.monotonic();
    let at = now + (link.faults ?? this.#faults).delay(this.#options.rng);
    if (kind.inOrder) at = link.lastArrivalAt = Math.max(at, link.lastArrivalAt);
    const lose = () => this.#lose(from.nodeId, to.nodeId, onLost);
    const arrive = () => {
      if (!to.isOpen) return lose();
      this.counts.delivered++;
      onArrival();
    };
    const delivery = this.#schedule(at - now, () => {
      link.messages.delete(delivery);
      // Only some of the data that a process has sent before a crash leaves the machine.
      const isLost = link.cutSince !== undefined || (from.hasCrashed && this.#happens(0.5));
      if (isLost) return lose();
      this.#holdIfPaused(to.nodeId, arrive, lose);
    }, lose);
    if (!kind.isMessage) return;
    link.messages.add(delivery);
    this.#dropOldest(link.messages);
  }

  /** Drops the oldest message if the link holds more than the send queue of a real peer. */
  #dropOldest(messages: Set<Delivery>): void {
    const [oldest] = messages;
    if (oldest === undefined || messages.size <= this.limits.queueMessages) return;
    messages.delete(oldest);
    this.#deliveries.delete(oldest);
    oldest.cancel();
    oldest.onLost();
  }

  #holdIfPaused(node: NodeId, onArrival: () => void, onLost: () => void): void {
    const held = this.#held.get(node);
    if (held === undefined) return onArrival();
    held.push({ onArrival, onLost });
    if (held.length > this.limits.queueMessages) held.shift()?.onLost();
  }

  #lose(from: NodeId, to: NodeId, onLost: () => void): void {
    this.counts.lost++;
    this.#options.events.lost?.(from, to);
    onLost();
  }

  #schedule(delay: Millis, work: () => void, onLost: () => void): Delivery {
    const cancel = this.#options.timers.after(delay, () => {
      this.#deliveries.delete(delivery);
      work();
    });
    const delivery: Delivery = { cancel, onLost };
    this.#deliveries.add(delivery);
    return delivery;
  }

  #happens(probability: number): boolean {
    return probability > 0 && this.#options.rng.next() < probability;
  }
}
