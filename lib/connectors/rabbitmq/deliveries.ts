import type { Channel, ConsumeMessage } from "amqplib";
import type { Millis, Timers } from "../../base/mod.ts";
import { choosePrefetch, FIRST_PREFETCH } from "./prefetch.ts";

/** After this time without a message, none is taken to be on its way. */
const QUIET_MS: Millis = 30;
/** A second consumer that gets nothing of a backlog for so long is taken to be inactive. */
const INACTIVE_MS: Millis = 1_000;
/** A consumer with a higher priority than the default would have taken the role from the first subscription. */
const FIRST_IN_LINE = { "x-priority": 1 };

/** The server sends at most `prefetch` messages without an ack. `open` has their tags. */
type Subscription = { readonly tag: string; readonly prefetch: number; readonly open: Set<number> };

/**
 * How the queue treats a second subscription, which AMQP shows in no other way. With a single active consumer, it
 * waits in line. A quorum queue before 4.3 does not count the consumers that wait.
 */
type Sharing = "unknown" | "shared" | "line" | "hidden line";

export type DeliveriesOptions = {
  readonly channel: Channel;
  readonly queue: string;
  readonly timers: Timers;
  /** The arguments of each subscription. */
  readonly consumerArguments: object;
  /** Whether a quorum queue activates the consumer with the highest priority, as since 4.0. */
  readonly hasPriorities: boolean;
  readonly onDelivery: (message: ConsumeMessage) => void;
  /** The server has ended the subscription. */
  readonly onCancel: () => void;
};

/**
 * Has the server send about as many messages as there is room for. The queue has a consumer from the first `take` until
 * `drain`, so it does not expire, and a single active consumer keeps its role.
 */
export class Deliveries {
  #arrived: ConsumeMessage[] = [];
  #messageBytes = 0;
  #wasLastRedelivered = false;
  #subscription: Subscription | undefined;
  #sharing: Sharing = "unknown";
  /** Whether the last replacement would have given the role of the single active consumer away. */
  #isFixed = false;
  #failure: Error | undefined;
  #wake = (): void => {};

  constructor(private readonly options: DeliveriesOptions) {}

  get hasFailed(): boolean {
    return this.#failure !== undefined;
  }

  get arrivedCount(): number {
    return this.#arrived.length;
  }

  get isSingleActive(): boolean {
    return this.#sharing === "line" || this.#sharing === "hidden line";
  }

  /** Whether a single active consumer gets no further message before its next ack. */
  get needsAcks(): boolean {
    if (this.#arrived.length > 0) return false;
    if (this.#isUsedUp) return this.#isFixed;
    // A quorum queue activates the new subscription only after the last ack of the old one.
    return this.#sharing === "hidden line" && this.#subscription?.open.size === 0;
  }

  /** Returns up to `count` messages, which can be more than the pipeline has `room` for. The others wait here. */
  async take(room: number, count: number, waitMs: Millis): Promise<ConsumeMessage[]> {
    this.throwIfFailed();
    this.#subscription ??= await this.#subscribe(FIRST_PREFETCH);
    if (count === 0) return [];
    if (this.#arrived.length === 0) await this.#waitForMessage(waitMs);
    const { length } = this.#arrived;
    if (length > 0) {
      this.#messageBytes = this.#arrived.reduce((sum, it) => sum + it.content.length, 0) / length;
    }
    await this.#adjust(this.#subscription, room);
    return this.#arrived.splice(0, count);
  }

  /**
   * Ends the subscription, and returns all that it has got. A quorum queue takes back the messages that are on their way
   * at a cancel, and marks them as redelivered. They are fetched one by one, since they would later count as repeats.
   */
  async drain(): Promise<ConsumeMessage[]> {
    this.throwIfFailed();
    if (this.#subscription === undefined) return [];
    await this.#useUp();
    // Behind a true repeat, they cannot be told from further ones.
    let mayHaveReturns = !this.#isUsedUp && !this.#wasLastRedelivered;
    await this.cancel();
    while (mayHaveReturns) {
      const { length } = this.#arrived;
      this.#subscription = await this.#subscribe(1);
      await this.#waitForMessage(QUIET_MS);
      await this.cancel();
      const fields = this.#arrived[length]?.fields;
      mayHaveReturns = fields?.redelivered === true;
      if (fields !== undefined) this.#wasLastRedelivered = fields.redelivered = false;
    }
    return this.#arrived.splice(0);
  }

  async cancel(): Promise<void> {
    const tag = this.#subscription?.tag;
    this.#subscription = undefined;
    if (tag !== undefined) await this.options.channel.cancel(tag);
  }

  onSettled(tag: number): void {
    this.#subscription?.open.delete(tag);
  }

  fail(error: Error): void {
    this.#failure ??= error;
    this.#wake();
  }

  throwIfFailed(): void {
    if (this.#failure !== undefined) throw this.#failure;
  }

  /** Whether the server sends nothing before the next ack. */
  get #isUsedUp(): boolean {
    return this.#subscription?.open.size === this.#subscription?.prefetch;
  }

  /** Only a subscription that is used up is replaced: no message is on its way to it, so the order stays. */
  async #adjust(old: Subscription, room: number): Promise<void> {
    const { length } = this.#arrived;
    if (length > 0 && this.#choose(old, room) < old.prefetch) await this.#useUp();
    // A job holds its messages for longer, and so uses up a subscription whose prefetch suits.
    const isDue = length === 0 || this.#choose(old, room) !== old.prefetch;
    if (isDue && this.#isUsedUp) await this.#replace(old, this.#choose(old, room));
  }

  #choose({ prefetch }: Subscription, room: number): number {
    return choosePrefetch(prefetch, {
      room: room - this.#arrived.length,
      messageBytes: this.#messageBytes,
      isSingleActive: this.isSingleActive,
    });
  }

  /** A prefetch is fixed for the life of a subscription. The new one starts before the old one ends. */
  async #replace(old: Subscription, prefetch: number): Promise<void> {
    const { channel, queue, hasPriorities } = this.options;
    const sharing = this.#sharing;
    const { messageCount, consumerCount } = await channel.checkQueue(queue);
    this.#isFixed = sharing === "line"
      ? consumerCount > 1
      : sharing === "hidden line" && !hasPriorities;
    // Only a backlog needs more messages, and only a backlog shows whether a second subscription gets any.
    const needsBacklog = prefetch >= old.prefetch || sharing === "unknown";
    if (this.#isFixed || (needsBacklog && messageCount === 0)) return;
    const next = await this.#subscribe(prefetch, sharing === "hidden line" ? FIRST_IN_LINE : {});
    this.#subscription = next;
    if (sharing === "unknown") this.#sharing = await this.#probe(next);
    // Another consumer can have entered the line meanwhile.
    const isNext = sharing === "line"
      ? (await channel.checkQueue(queue)).consumerCount === 2
      : sharing === "hidden line" || this.#sharing === "shared";
    if (!isNext) this.#subscription = old;
    await channel.cancel(isNext ? old.tag : next.tag);
  }

  async #probe(second: Subscription): Promise<Sharing> {
    if (second.open.size === 0) await this.#waitForMessage(INACTIVE_MS);
    const { channel, queue } = this.options;
    const { messageCount, consumerCount } = await channel.checkQueue(queue);
    if (second.open.size > 0) return "shared";
    // Other consumers can have emptied the queue.
    if (messageCount === 0) return "unknown";
    return consumerCount === 1 ? "hidden line" : "line";
  }

  /** Waits for the rest of the prefetch, if the queue has so many messages. */
  async #useUp(): Promise<void> {
    while (
      !this.#isUsedUp && await this.#hasBacklog() && await this.#waitForMessage(10 * QUIET_MS)
    );
  }

  async #hasBacklog(): Promise<boolean> {
    return (await this.options.channel.checkQueue(this.options.queue)).messageCount > 0;
  }

  async #subscribe(prefetch: number, more: object = {}): Promise<Subscription> {
    const { channel, queue, consumerArguments, onDelivery, onCancel } = this.options;
    const open = new Set<number>();
    await channel.prefetch(prefetch);
    const { consumerTag: tag } = await channel.consume(queue, (message) => {
      if (message === null) return onCancel();
      open.add(message.fields.deliveryTag);
      onDelivery(message);
      this.#arrived.push(message);
      this.#wasLastRedelivered = message.fields.redelivered;
      this.#wake();
    }, { arguments: { ...consumerArguments, ...more } });
    return { tag, prefetch, open };
  }

  /** Returns whether the subscription has got a further message, or can get none. */
  async #waitForMessage(waitMs: Millis): Promise<boolean> {
    const { length } = this.#arrived;
    if (!this.#isUsedUp && !this.hasFailed) {
      const { promise, resolve } = Promise.withResolvers<void>();
      this.#wake = resolve;
      await promise.finally(this.options.timers.after(waitMs, resolve));
    }
    this.throwIfFailed();
    return this.#isUsedUp || this.#arrived.length > length;
  }
}
