import type { Channel, ConsumeMessage } from "amqplib";
import { type Millis, STEP_LIMITS } from "../../base/mod.ts";
import { unpackMessage } from "../../formats/message_encoding.ts";
import { consumeQueue } from "../../steps/queues/consume_queue.ts";
import type { Queue, QueueDepth, QueueMessage } from "../../steps/queues/queue.ts";
import type { PartitionRead, SourceContext } from "../../steps/step.ts";
import { Acks, type Delivery } from "./acks.ts";
import { type Client, linkTo } from "./client.ts";
import { Deliveries } from "./deliveries.ts";
import { toContent } from "./message.ts";
import type { SourceOptions } from "./options.ts";
import { checkQueueKind, toStreamError } from "./queue_kind.ts";

/** A quorum queue drops a message that has been returned more often, unless it has another `delivery-limit`. */
const DEFAULT_DELIVERY_LIMIT = 20;

/** Since 4.3, a consumer can set its own time for an ack. This is 24 days; earlier servers ignore it. */
const NO_ACK_TIMEOUT = { "x-consumer-timeout": 2 ** 31 - 1 };
/** A node parks a message after two thirds of this time at the latest. No server has a shorter timeout. */
const PARK_MS: Millis = 3_000;
/** Other consumers cannot get a parked message, and a quorum queue cannot free the disk space of later ones. */
const SHARED_PARK_MS: Millis = 5 * 60_000;

type Receipt = Delivery & {
  /** Only a quorum queue counts them. */
  readonly returnCount: number;
};

export function consume(
  options: SourceOptions,
  context: SourceContext,
  read: PartitionRead,
): Promise<void> {
  const open = async (client: Client): Promise<RabbitQueue> => {
    const channel = await client.model.createChannel();
    const queue = new RabbitQueue(client, channel, options.queue, context);
    await queue.measure();
    await checkQueueKind(client, options.queue);
    return queue;
  };
  return consumeQueue(linkTo(options, context), open, read, context);
}

class RabbitQueue implements Queue<Receipt> {
  readonly name: string;
  /** The server waits for 30 minutes. So this only says how soon a job notices a lost channel. */
  readonly ackWaitMs: Millis = 15_000;
  readonly idleMs: Millis | undefined;
  readonly isNew = false;
  readonly #isJob: boolean;
  readonly #deliveries: Deliveries;
  readonly #acks: Acks;
  #readyCount = 0;
  #consumerCount = 0;
  /** The tag of the last delivery: now, and at the last `extend`. */
  #lastTag = 0;
  #extendedTag = 0;
  #parkedAt: Millis = 0;

  constructor(
    private readonly client: Client,
    private readonly channel: Channel,
    private readonly queue: string,
    private readonly context: SourceContext,
  ) {
    this.name = `the queue ${queue}`;
    this.#isJob = context.mode.job !== undefined;
    this.idleMs = this.#isJob ? undefined : PARK_MS;
    this.#acks = new Acks(channel);
    this.#deliveries = new Deliveries({
      channel,
      queue,
      timers: context.timers,
      consumerArguments: this.#isJob ? {} : NO_ACK_TIMEOUT,
      hasPriorities: client.isAtLeast(4, 0),
      onDelivery: (message) => this.#onDelivery(message),
      onCancel: () => this.#onCancel(),
    });
    client.watch(channel, (error) => this.#onEnded(error));
  }

  async fetch(room: number, waitMs: Millis): Promise<QueueMessage<Receipt>[]> {
    const messages = await this.#deliveries.take(room, this.#countToTake(room), waitMs);
    return messages.map((it) => this.#toMessage(it));
  }

  async drain(): Promise<QueueMessage<Receipt>[]> {
    return (await this.#deliveries.drain()).map((it) => this.#toMessage(it));
  }

  async acknowledge(receipts: readonly Receipt[]): Promise<void> {
    this.#deliveries.throwIfFailed();
    for (const { tag } of receipts) this.#deliveries.onSettled(tag);
    await this.#acks.settle(receipts);
  }

  /** A job parks nothing: it acknowledges a part of its messages all the time. */
  async extend(): Promise<void> {
    this.#deliveries.throwIfFailed();
    const hasWaited = this.#acks.firstOpenTag <= this.#extendedTag;
    this.#extendedTag = this.#lastTag;
    if (this.#isJob || !hasWaited) return;
    if (!this.#acks.hasParked) this.#parkedAt = this.context.clock.monotonic();
    await this.#acks.park();
  }

  async measure(): Promise<QueueDepth> {
    const deliveries = this.#deliveries;
    deliveries.throwIfFailed();
    const { messageCount, consumerCount } = await this.channel.checkQueue(this.queue);
    this.#readyCount = messageCount + deliveries.arrivedCount;
    this.#consumerCount = consumerCount;
    return { readyCount: this.#readyCount, pendingCount: 0, isAtLimit: deliveries.needsAcks };
  }

  /** The end of a channel returns its messages in their order. */
  async close(unacknowledged: readonly Receipt[]): Promise<void> {
    const returnCount = unacknowledged.reduce((most, it) => Math.max(most, it.returnCount), 0) + 1;
    if (returnCount > 1) {
      this.context.status.report({
        kind: "warning",
        code: returnCount > DEFAULT_DELIVERY_LIMIT ? "input_missed" : "database_setup",
        isEvent: true,
        key: "returned",
        text: `messages have been returned to ${this.name} ${returnCount} times; it drops them ` +
          `above its delivery-limit, ${DEFAULT_DELIVERY_LIMIT} by default`,
        remedy: "give the queue a dead-letter exchange, or the delivery-limit -1",
      });
    }
    if (this.#deliveries.hasFailed) return;
    // Since 4.3, a nack does not count towards the delivery limit, but the end of a channel does.
    if (this.#isJob && this.client.isAtLeast(4, 3)) {
      await this.#deliveries.cancel();
      this.channel.nackAll();
    }
    await this.channel.close();
  }

  /** Parked messages leave together, since the ack of some would start the timeout of the others again. */
  #countToTake(room: number): number {
    if (!this.#acks.hasParked) return room;
    const isShared = this.#consumerCount > 1 && !this.#deliveries.isSingleActive;
    const isOverdue = isShared && this.context.clock.monotonic() - this.#parkedAt > SHARED_PARK_MS;
    return room > 0 || isOverdue ? Math.max(room, this.#deliveries.arrivedCount) : 0;
  }

  #onDelivery(message: ConsumeMessage): void {
    this.#acks.add(toDelivery(message));
    this.#lastTag = message.fields.deliveryTag;
  }

  /** Since 4.3, the timeout of an ack is a cancel too. If the queue is gone instead, the check ends the channel. */
  #onCancel(): void {
    const isLate = this.#isJob && this.#acks.firstOpenTag < Infinity;
    const reason = isLate ? ", as when a delivery acknowledgement has timed out" : "";
    const error = new Error(`the server has cancelled the consumer${reason}`);
    Promise.try(() => this.channel.checkQueue(this.queue))
      .then(() => this.#deliveries.fail(error), () => {});
  }

  #toMessage(message: ConsumeMessage): QueueMessage<Receipt> {
    const { fields: { redelivered }, properties: { headers } } = message;
    if (headers?.["x-stream-offset"] !== undefined) throw toStreamError(this.queue);
    return {
      content: unpackMessage(toContent(message)),
      id: undefined,
      isRedelivered: redelivered,
      receipt: { ...toDelivery(message), returnCount: Number(headers?.["x-delivery-count"]) || 0 },
    };
  }

  #onEnded(error: Error): void {
    this.#deliveries.fail(error);
    if (!/NOT_FOUND - no queue/.test(error.message) || this.#readyCount === 0) return;
    this.context.status.report({
      kind: "warning",
      code: "input_missed",
      isEvent: true,
      key: "deleted",
      text: `${this.name} is gone, and had ${this.#readyCount} messages shortly before`,
      remedy: "send the messages again",
    });
  }
}

function toDelivery({ fields, content }: ConsumeMessage): Delivery {
  return { tag: fields.deliveryTag, isTooLarge: content.length > STEP_LIMITS.sourceRecordBytes };
}
