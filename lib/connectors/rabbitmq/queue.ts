import type { Channel, ConsumeMessage, Message } from "amqplib";
import { formatValue } from "../../base/config/mod.ts";
import { type Millis, STEP_LIMITS } from "../../base/mod.ts";
import { unpackMessage } from "../../formats/message_encoding.ts";
import { consumeQueue } from "../../steps/queues/consume_queue.ts";
import type { Queue, QueueDepth, QueueMessage } from "../../steps/queues/queue.ts";
import type { PartitionRead, SourceContext } from "../../steps/step.ts";
import { type Client, linkTo } from "./client.ts";
import { Deliveries } from "./deliveries.ts";
import { toContent } from "./message.ts";
import type { SourceOptions } from "./options.ts";
import { checkQueueKind, toStreamError } from "./queue_kind.ts";

/** A quorum queue drops a message that has been returned more often, unless it has another `delivery-limit`. */
const DEFAULT_DELIVERY_LIMIT = 20;

type Receipt = {
  readonly tag: number;
  /** Only a quorum queue counts them. */
  readonly returnCount: number;
  readonly isTooLarge: boolean;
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
  /** The server waits for 30 minutes, which cannot be extended. So this only says how soon a lost channel is noticed. */
  readonly ackWaitMs: Millis = 15_000;
  readonly isNew = false;
  readonly #deliveries: Deliveries;
  #readyCount = 0;

  constructor(
    client: Client,
    private readonly channel: Channel,
    private readonly queue: string,
    private readonly context: SourceContext,
  ) {
    this.name = `the queue ${queue}`;
    this.#deliveries = new Deliveries(channel, queue, context.timers);
    client.watch(channel, (error) => this.#onEnded(error));
  }

  async fetch(room: number, waitMs: Millis): Promise<QueueMessage<Receipt>[]> {
    return (await this.#deliveries.take(room, waitMs)).map((it) => this.#toMessage(it));
  }

  acknowledge(receipts: readonly Receipt[]): Promise<void> {
    this.#deliveries.throwIfFailed();
    for (const { tag, isTooLarge } of receipts) {
      this.#deliveries.onSettled(tag);
      // Its dead letter has only the beginning, so the queue's dead-letter exchange gets the message.
      if (isTooLarge) this.channel.reject(withTag(tag), false);
    }
    const { firstOpenTag } = this.#deliveries;
    const tags = receipts.flatMap(({ tag, isTooLarge }) => isTooLarge ? [] : tag);
    const last = tags.findLast((tag) => tag < firstOpenTag);
    if (last !== undefined) this.channel.ack(withTag(last), true);
    for (const tag of tags) if (tag > firstOpenTag) this.channel.ack(withTag(tag));
    return Promise.resolve();
  }

  extend(): Promise<void> {
    return Promise.try(() => this.#deliveries.throwIfFailed());
  }

  async measure(): Promise<QueueDepth> {
    this.#deliveries.throwIfFailed();
    const { messageCount } = await this.channel.checkQueue(this.queue);
    this.#readyCount = messageCount;
    return { readyCount: messageCount, pendingCount: 0, isAtLimit: false };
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
    if (!this.#deliveries.hasFailed) await this.channel.close();
  }

  #toMessage(message: ConsumeMessage): QueueMessage<Receipt> {
    const { fields: { deliveryTag: tag, redelivered }, properties: { headers } } = message;
    if (headers?.["x-stream-offset"] !== undefined) throw toStreamError(this.queue);
    return {
      content: unpackMessage(toContent(message, this.#onChangedHeader)),
      id: undefined,
      isRedelivered: redelivered,
      receipt: {
        tag,
        returnCount: Number(headers?.["x-delivery-count"]) || 0,
        isTooLarge: message.content.length > STEP_LIMITS.sourceRecordBytes,
      },
    };
  }

  /** A queue with auto-delete, which `checkQueueKind` could not see, ends in this way. */
  #onEnded(error: Error): void {
    this.#deliveries.fail(error);
    if (!/NOT_FOUND - no queue/.test(error.message) || this.#readyCount === 0) return;
    this.context.status.report({
      kind: "warning",
      code: "input_missed",
      isEvent: true,
      key: "deleted",
      text: `${this.name} is gone, and had ${this.#readyCount} messages shortly before`,
      remedy: "if it had auto-delete, use a queue without it; send the messages again",
    });
  }

  readonly #onChangedHeader = (name: string): void =>
    void this.context.status.report({
      kind: "count",
      code: "format_doubtful",
      key: "headers",
      unit: "value",
      count: 1,
      text: `above 2^53 or not UTF-8, and can be changed, first in ${formatValue(name)}`,
      remedy: "if you need such a header, have it sent as text",
    });
}

/** The client reads only the tag of a message that it acknowledges. */
function withTag(deliveryTag: number): Message {
  return { fields: { deliveryTag } } as Message;
}
