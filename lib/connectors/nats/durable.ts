import { type ConsumerInfo, JetStreamApiError } from "@nats-io/jetstream";
import { millis } from "@nats-io/transport-node";
import { type Millis, STEP_LIMITS } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import { consumeQueue } from "../../steps/queues/consume_queue.ts";
import type { Queue, QueueDepth, QueueMessage } from "../../steps/queues/queue.ts";
import { type PartitionRead, PermanentError, type SourceContext } from "../../steps/step.ts";
import { type Client, CODES, hasCode, linkTo } from "./client.ts";
import {
  type DurableOptions,
  filtersOf,
  findMismatch,
  inactiveMsOf,
  toConfig,
} from "./durable_config.ts";
import { Gaps } from "./gaps.ts";
import { toContent } from "./message_record.ts";
import { deliveryCountOf, pull } from "./pull.ts";
import { toPullRequest } from "./pull_request.ts";
import { Stall } from "./stall.ts";

/** The default of the server. */
const ACK_WAIT_NS = 30e9;
const BAD_REQUEST = 400;

export function consume(
  options: DurableOptions,
  context: SourceContext,
  read: PartitionRead,
): Promise<void> {
  const open = (client: Client): Promise<Durable> => Durable.open(client, options, context);
  return consumeQueue(linkTo(options, context), open, read, context);
}

/** A durable pull consumer. The receipt of a message is its reply subject. */
class Durable implements Queue<string> {
  readonly name: string;
  readonly ackWaitMs: Millis;
  readonly idleMs: Millis | undefined;
  readonly #stall: Stall;

  private constructor(
    private readonly client: Client,
    private readonly info: ConsumerInfo,
    private readonly gaps: Gaps | undefined,
    private readonly context: SourceContext,
    readonly isNew: boolean,
  ) {
    this.name = nameOf(info.stream_name, info.name);
    this.#stall = new Stall(info.stream_name, context.status);
    this.ackWaitMs = millis(info.config.ack_wait ?? ACK_WAIT_NS);
    this.idleMs = inactiveMsOf(info.config);
  }

  static async open(
    client: Client,
    options: DurableOptions,
    context: SourceContext,
  ): Promise<Durable> {
    const { stream, consumer, subject } = options;
    const name = nameOf(stream, consumer);
    const existing = await ask(client, () => client.manager.consumers.info(stream, consumer))
      .catch((error: unknown) => {
        if (!hasCode(error, CODES.noConsumer)) throw error;
      });
    const info = existing ?? await create(client, options);
    const mismatch = findMismatch(info.config, subject);
    if (mismatch !== undefined) throw new PermanentError(`${name} ${mismatch}`);
    const { max_deliver: limit = -1 } = info.config;
    const text = limit > 0
      ? `${name} has max_deliver ${limit}, so it gives up a message that crashes or failed jobs have returned so often`
      : undefined;
    context.status.report({ kind: "warning", code: "option_doubtful", key: "max_deliver", text });
    reportExpiry(name, inactiveMsOf(info.config), context);
    return new Durable(client, info, await watchGaps(client, info), context, !existing);
  }

  async fetch(room: number, waitMs: Millis): Promise<QueueMessage<string>[]> {
    if (room === 0) return [];
    const { stream_name: stream, name, config } = this.info;
    const request = { ...toPullRequest(room, config, waitMs), no_wait: true };
    const { pulled, end } = await pull(this.client, { stream, name }, request, this.context.timers);
    if (pulled.length === 0 && end.kind === "full") return await this.fetch(1, waitMs);
    if (pulled.length > 0 || end.kind !== "failed") this.#stall.end();
    else {
      // A server can leave a single pull unanswered, and the held messages stay valid. This throws if the consumer is gone.
      await this.measure();
      await sleep(this.context.timers, Math.min(waitMs, this.#stall.onFailure(end.reason)));
    }
    this.#reportGap(this.gaps?.count(pulled) ?? 0);
    return pulled.map((it) => ({
      content: toContent(it, stream),
      // A stream that is created again has the same numbers.
      id: `${it.sequence}.${it.timeNs}`,
      isRedelivered: it.deliveryCount > 1,
      receipt: it.message.reply as string,
    }));
  }

  acknowledge(receipts: readonly string[]): Promise<void> {
    return this.#reply(receipts, "+ACK");
  }

  /** Any ack counts as activity of the consumer, also one for the number 0, which no message has. */
  extend(receipts: readonly string[]): Promise<void> {
    const { stream_name: stream, name } = this.info;
    if (receipts.length === 0) {
      this.client.connection.publish(`$JS.ACK.${stream}.${name}.1.0.0.0.0`, "+WPI");
    }
    return this.#reply(receipts, "+WPI");
  }

  async measure(): Promise<QueueDepth> {
    const { client, info: { stream_name: stream, name } } = this;
    const info = await ask(client, () => client.manager.consumers.info(stream, name));
    const { max_ack_pending: limit = -1 } = info.config;
    return {
      readyCount: info.num_pending,
      pendingCount: info.num_ack_pending,
      isAtLimit: limit > 0 && info.num_ack_pending >= limit,
    };
  }

  close(unacknowledged: readonly string[]): Promise<void> {
    const limit = this.info.config.max_deliver ?? -1;
    const { length } = unacknowledged.filter((it) => limit > 0 && deliveryCountOf(it) >= limit);
    this.#stall.end();
    if (length > 0) {
      this.context.status.report({
        kind: "warning",
        code: "input_missed",
        isEvent: true,
        key: "given up",
        text: `${length} messages were returned to ${this.name}, which does not deliver them ` +
          `again because of max_deliver ${limit}`,
      });
    }
    return this.#reply(unacknowledged, "-NAK");
  }

  /** The server handles the replies in order, so it confirms only the last one. */
  async #reply(receipts: readonly string[], text: string): Promise<void> {
    const { client, client: { connection } } = this;
    const last = receipts.at(-1);
    if (last === undefined) return;
    const payload = new TextEncoder().encode(text);
    for (const receipt of receipts.slice(0, -1)) connection.publish(receipt, payload);
    await ask(client, () => connection.request(last, payload, { timeout: STEP_LIMITS.slowCallMs }));
  }

  #reportGap(count: number): void {
    if (count === 0) return;
    this.context.status.report({
      kind: "count",
      code: "input_missed",
      key: "gap",
      unit: "record",
      count,
      text: `deleted, as by a limit or a purge, before ${this.name} delivered them`,
    });
  }
}

function nameOf(stream: string, consumer: string): string {
  return `the consumer ${consumer} of the stream ${stream}`;
}

function reportExpiry(
  name: string,
  inactiveMs: Millis | undefined,
  { status }: SourceContext,
): void {
  const text = inactiveMs === undefined
    ? undefined
    : `${name} has inactive_threshold ${inactiveMs / 1_000}s, so the server deletes it if the ` +
      "source is stopped for longer; remove that from the consumer, and from the stream's consumer_limits";
  status.report({ kind: "warning", code: "option_doubtful", key: "inactive_threshold", text });
}

function create(client: Client, options: DurableOptions): Promise<ConsumerInfo> {
  const { stream, consumer } = options;
  return ask(client, () => client.manager.consumers.add(stream, toConfig(options)))
    .catch((error: unknown) => {
      if (!(error instanceof JetStreamApiError) || error.status !== BAD_REQUEST) throw error;
      throw new PermanentError(
        `cannot create ${nameOf(stream, consumer)}: ${error.message}; name an existing consumer, ` +
          "or correct subject or since",
      );
    });
}

/** Undefined with a filter, which leaves gaps by itself, and for a user that may not ask about the stream. */
async function watchGaps(client: Client, info: ConsumerInfo): Promise<Gaps | undefined> {
  if (filtersOf(info.config).length > 0) return undefined;
  const stream = await ask(client, () => client.manager.streams.info(info.stream_name))
    .catch(() => undefined);
  return stream && new Gaps(info.delivered, stream.state.num_deleted ? stream.state.last_seq : 0);
}

/** A request that is denied gets no answer, and neither does one on a closed connection. */
async function ask<T>({ listeners }: Client, request: () => Promise<T>): Promise<T> {
  const { promise, resolve, reject } = Promise.withResolvers<T>();
  listeners.add(reject);
  Promise.try(request).then(resolve, reject);
  return await promise.finally(() => listeners.delete(reject));
}
