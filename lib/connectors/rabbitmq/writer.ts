import { Buffer } from "node:buffer";
import { messageOf } from "../../base/mod.ts";
import { pollUntil } from "../../base/wait.ts";
import { RecordError, type RecordList } from "../../model/record/mod.ts";
import { inSlices, type Work } from "../../steps/in_slices.ts";
import { findTargets, parseTemplate, type Template } from "../../steps/options/template.ts";
import { Answers } from "../../steps/servers/answers.ts";
import type { ServerLink } from "../../steps/servers/server_link.ts";
import { DONE, rejected, type SinkContext, type Step, type StepResult } from "../../steps/step.ts";
import { withTimeLimit } from "../../steps/time_limit.ts";
import { type Client, codeOf, CODES, linkTo } from "./client.ts";
import { type ExchangeKind, findExchangeKind } from "./exchange_kind.ts";
import { checkLength, type Publish, toPublishOptions } from "./message.ts";
import { PART_OF_KEY, type SinkOptions } from "./options.ts";
import { type Outcome, Publisher } from "./publisher.ts";
import { hasDelay } from "./returns.ts";

/** No server is taken to have a lower `max_message_size`. */
const SAFE_BYTES = 4_096;

export class RabbitSink implements Step {
  readonly #link: ServerLink<Client>;
  readonly #routingKey: Template;
  /** The channels that no call uses. */
  #idle: Publisher[] = [];
  /** The size of the largest message that the server has taken. */
  #safeBytes = SAFE_BYTES;
  /** While one queue of an exchange refuses, each retry repeats its messages in the others. So a retry begins with one. */
  readonly #queues: { isRefusing: boolean };
  #exchangeKind: ExchangeKind | undefined;

  constructor(private readonly options: SinkOptions, private readonly context: SinkContext) {
    this.#link = linkTo(options, context);
    this.#queues = context.keep("queues", () => ({ isRefusing: false }));
    this.#routingKey = options.queue ?? options.routingKey ?? parseTemplate("");
  }

  async call(records: RecordList, signal: AbortSignal): Promise<readonly StepResult[]> {
    const { context } = this;
    const work = findTargets(records, this.#routingKey, PART_OF_KEY, context);
    const answers = new Answers(await inSlices(context, work), this.#routingKey);
    const publishes = await inSlices(context, toPublishes(records, answers));
    return await answers.settle(this.#sendAll(publishes, answers, signal), context.status);
  }

  async probe(signal: AbortSignal): Promise<void> {
    const { exchange } = this.options;
    await this.#link.call(signal, async (client) => {
      const channel = await client.model.createChannel();
      channel.on("error", () => {});
      if (exchange !== undefined) await channel.checkExchange(exchange);
      await channel.close();
    });
  }

  close(): Promise<void> {
    return this.#link.close();
  }

  async #sendAll(all: readonly Publish[], answers: Answers, signal: AbortSignal): Promise<void> {
    for (let from = 0; from < all.length;) {
      const large = all.findIndex((it, i) => i >= from && it.content.length > this.#safeBytes);
      const end = this.#queues.isRefusing ? from : large < 0 ? all.length : large;
      const to = Math.max(end, from + 1);
      await this.#send(all.slice(from, to), answers, signal);
      from = to;
    }
  }

  async #send(publishes: readonly Publish[], answers: Answers, signal: AbortSignal): Promise<void> {
    const { exchange } = this.options;
    if (exchange !== undefined && this.#exchangeKind === undefined && publishes.some(hasDelay)) {
      this.#exchangeKind = await this.#link.call(signal, (it) => findExchangeKind(it, exchange));
    }
    const publisher = await this.#link.call(signal, (client) => this.#takePublisher(client));
    let refusedCount = 0;
    const onOutcome = (publish: Publish, outcome: Outcome): void => {
      const { position, content } = publish;
      // Another queue of the exchange can have stored a refused message.
      if (outcome !== "refused" || exchange === undefined) answers.openCount--;
      this.#safeBytes = Math.max(this.#safeBytes, content.length);
      if (outcome === "stored") answers.results[position] = DONE;
      else if (outcome === "refused") refusedCount++;
      else this.#onReturned(publish, answers);
    };
    answers.openCount = publishes.length;
    await this.#waitForConfirms(publisher.client, publisher.send(publishes, onOutcome), signal);
    if (publisher.failure !== undefined) {
      return this.#onClosed(publisher.failure, publishes, answers);
    }
    this.#idle.push(publisher);
    this.#queues.isRefusing = refusedCount > 0;
    if (refusedCount === 0) return;
    throw this.#link.explain(
      new Error(
        "a queue refuses messages, as when it has reached its length limit",
      ),
    );
  }

  #onReturned(publish: Publish, answers: Answers): void {
    const { position, routingKey } = publish;
    const kind = hasDelay(publish) ? this.#exchangeKind : "plain";
    if (kind === "delayed") answers.results[position] = DONE;
    else if (kind !== "unknown") {
      answers.refuseTarget(position, this.#describeUnroutable(routingKey));
    } else {
      // A delayed-message exchange would store the message again with each retry.
      answers.results[position] = rejected(
        `outcome unknown: the exchange ${this.options.exchange} has returned a message with x-delay, ` +
          "as a delayed-message exchange does with those that it stores; give the user the " +
          "permission configure for it, with which the sink learns its type",
      );
    }
  }

  async #takePublisher(client: Client): Promise<Publisher> {
    this.#idle = this.#idle.filter(({ failure }) => failure === undefined);
    return this.#idle.pop() ?? await Publisher.open(client, this.options.exchange ?? "");
  }

  /** A server that blocks its publishers takes the messages later, so a new connection would repeat them. */
  async #waitForConfirms(client: Client, sent: Promise<void>, signal: AbortSignal): Promise<void> {
    const { context } = this;
    let hasEnded = false;
    const ended = sent.then(() => void (hasEnded = true));
    const waitUntil = (isDone: () => boolean) => (signal: AbortSignal) =>
      Promise.race([ended, pollUntil(context.timers, () => hasEnded || isDone(), { signal })]);
    for (;;) {
      await this.#link.callOpen(signal, waitUntil(() => client.blockage !== undefined));
      if (hasEnded) return;
      const waitsFor = `RabbitMQ, which blocks its publishers: ${client.blockage}`;
      const limit = { waitsFor, signal, limitMs: Infinity, slowMs: 0 };
      await withTimeLimit(context, limit, waitUntil(() => client.blockage === undefined));
    }
  }

  #onClosed(error: Error, publishes: readonly Publish[], answers: Answers): void {
    const code = codeOf(error);
    const [only] = publishes.length === 1 ? publishes : [];
    if (only && code === CODES.preconditionFailed && /message size/.test(error.message)) {
      const reason = /message size[^"]*/.exec(messageOf(error))?.[0];
      answers.results[only.position] = rejected(`RabbitMQ refuses the message: ${reason}`);
      answers.openCount = 0;
      return;
    }
    // The first message has closed the channel, unless the permission depends on its routing key.
    const isRefused = code === CODES.notFound || code === CODES.accessRefused;
    if (isRefused && !/to topic/.test(error.message)) answers.openCount = 0;
    throw this.#link.explain(error);
  }

  #describeUnroutable(routingKey: string): string {
    const { exchange } = this.options;
    return exchange === undefined
      ? `RabbitMQ has no queue ${routingKey}; create it, or correct queue`
      : `no queue takes the routing key ${
        JSON.stringify(routingKey)
      } from the exchange ${exchange}; ` +
        "bind one, or correct routingKey";
  }
}

function* toPublishes(records: RecordList, { results, targetAt }: Answers): Work<Publish[]> {
  const publishes: Publish[] = [];
  for (let position = 0; position < records.length; position++) {
    if (position % 100 === 0) yield;
    if (results[position] !== undefined) continue;
    const record = records.at(position);
    try {
      const { buffer, byteOffset, length } = record.payload;
      publishes.push({
        position,
        routingKey: checkLength("the routing key", targetAt(position)),
        content: Buffer.from(buffer, byteOffset, length),
        options: toPublishOptions(record),
      });
    } catch (error) {
      if (!(error instanceof RecordError)) throw error;
      results[position] = rejected(error.message);
    }
  }
  return publishes;
}
