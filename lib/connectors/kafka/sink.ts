import { Buffer } from "node:buffer";
import type { Producer } from "@platformatic/kafka";
import * as z from "zod";
import {
  EvaluationContext,
  EvaluationError,
  type JsonEvaluator,
  type Warn,
} from "../../model/expressions/mod.ts";
import { formatValue } from "../../base/config/mod.ts";
import { sink } from "../../steps/define_step.ts";
import { inSlices, type Work } from "../../steps/in_slices.ts";
import { createBatchProducer } from "./batch_producer.ts";
import { callBrokers, clientOptions, closeClient, findTopic, loadKafka } from "./client.ts";
import { topicError } from "./errors.ts";
import { toMessageParts } from "./message_parts.ts";
import { inspectConnections } from "./inspect.ts";
import { checkConnection, CONNECTION, SECRETS, TOPIC } from "./options.ts";
import { isUnanswered, refusalOf, writtenPartitions } from "./produce_errors.ts";
import { type BatchMessage, encodeBatch, EncodedMessages } from "./record_batch.ts";
import { checkExpression } from "../../steps/options/check_expression.ts";
import { jsonExpression } from "../../steps/options/schema.ts";
import {
  checkTemplate,
  findTargets,
  parseTemplate,
  type Targeted,
} from "../../steps/options/template.ts";
import type { ValueRule } from "../../steps/options/value_rule.ts";
import { MessageEncoder, type Unencoded } from "./registry/message_encoder.ts";
import { REGISTRY_META, WRITING } from "./registry/options.ts";
import { RecordError, type RecordList, type StepRecord } from "../../model/record/mod.ts";
import {
  DONE,
  type Finding,
  rejected,
  type SinkContext,
  type Step,
  type StepResult,
  warnOnce,
} from "../../steps/step.ts";
import { TargetError, WriteError, writeRecords } from "../../steps/write_records.ts";
import { suggestKeyList, toMessageKey } from "../../model/aliases/mod.ts";
import { itemsOf } from "../../steps/options/record_key.ts";

/** For each request: the client ignores the `acks` of its own options. */
const ALL_REPLICAS = -1;
const NO_KEY = -1;

const PART_OF_NAME: ValueRule = {
  refuse: (value) =>
    /^[\w.-]+$/.test(value) ? undefined : "has other characters than a-z, A-Z, 0-9, _, . and -",
};

const KEY: z.ZodType<JsonEvaluator> = z.union(
  [z.string(), z.number(), z.boolean(), z.array(z.string())],
  { error: "must be a field, a list of fields, or a CEL expression on the variable `record`" },
).transform((key) => toMessageKey(key) as string | number | boolean).pipe(
  jsonExpression("key", suggestKeyList),
)
  .meta({ holds: "expression" });

const OPTIONS = z.strictObject({
  ...CONNECTION,
  topic: z.string().refine(
    (text) => TOPIC.safeParse(parseTemplate(text).sample("x")).success || parseTemplate(text).error,
    {
      error: ({ input }) => `must be the name of a topic, got ${JSON.stringify(input)}`,
    },
  ).transform(parseTemplate).meta({
    holds: "template",
    description: "Name of the topic; can contain `${…}`",
  }),
  key: KEY.optional().meta({
    description:
      "Field, list of fields or expression for the key of a message, or null for none; the record's own key by default",
  }),
  compression: z.enum(["none", "gzip", "snappy", "lz4", "zstd"]).default("none").meta({
    description: "Compression of the messages",
  }),
  tombstones: z.boolean().default(false).meta({
    description: "Whether a record with the metadata `op: delete` is written without a value",
  }),
  registry: WRITING.optional().meta(REGISTRY_META),
});

type Options = z.output<typeof OPTIONS>;
type Message = BatchMessage & Unencoded & { readonly position: number; readonly topic: string };
/** `keyHashes`: by position, as the rest. */
type Call = Targeted & { readonly messages: EncodedMessages; readonly keyHashes: number[] };

export const KAFKA_SINK = sink({
  name: "kafka",
  summary: "Writes records to a Kafka topic",
  details:
    `The payload becomes the value of the message, an empty one null; metadata become headers, and the
event time the timestamp. A message from the \`kafka\` source is copied exactly. Messages with the same key
go to the same partition, the one that Java clients would choose, in their order. A key of several fields is a JSON list.

A message that the brokers refuse becomes a dead letter with their reason: it is too large, its time is
out of range, or it has no key in a compacted topic. A missing topic blocks the stage; the sink creates none.

With \`tombstones\`, a compacted topic keeps the current rows of [\`postgres_changes\`](postgres_changes.md). That needs
\`alter table TABLE replica identity full\` for tables with large values, which an update otherwise lacks if they are unchanged.
A \`truncate\` has no key, so it becomes a dead letter.`,
  example: `kafka:
  brokers: [kafka-1:9092, kafka-2:9092]
  topic: orders
  key: customer`,
  secrets: SECRETS,
  options: OPTIONS,
  check: (
    written,
  ) => [
    ...checkConnection(written),
    ...checkTemplate("topic", written.topic),
    ...checkKey(written.key),
  ],
  isBulk: true,
  target: { rules: { value: PART_OF_NAME } },
  inspect: (...args) => inspectConnections(...args),
  create: (options, context) => new KafkaSink(options, context),
});

class KafkaSink implements Step {
  #warn: Warn | undefined;
  #producer: Promise<Producer> | undefined;
  readonly #calls = new Set<Promise<unknown>>();
  #keylessCount = 0;
  readonly #encoder: MessageEncoder | undefined;

  constructor(private readonly options: Options, private readonly context: SinkContext) {
    this.#encoder = options.registry && new MessageEncoder(options.registry, context);
  }

  call(records: RecordList, signal: AbortSignal): Promise<readonly StepResult[]> {
    const call = this.#write(records, signal).finally(() => this.#calls.delete(call));
    this.#calls.add(call);
    return call;
  }

  async probe(signal: AbortSignal): Promise<void> {
    const topic = this.options.topic.fixed;
    if (topic !== undefined) await this.#countPartitions(topic, signal, true);
  }

  /** Calls in progress end first: otherwise their outcome would be unknown, and they would be repeated. */
  async close(): Promise<void> {
    await Promise.allSettled(this.#calls);
    const producer = await this.#producer?.catch(() => undefined);
    if (producer !== undefined) await closeClient(producer);
  }

  async #write(records: RecordList, signal: AbortSignal): Promise<readonly StepResult[]> {
    const [{ topic }, { context }] = [this.options, this];
    const kafka = await loadKafka();
    const found = await inSlices(context, findTargets(records, topic, PART_OF_NAME, context));
    const { targetAt, results } = found;
    const call: Call = { ...found, messages: new EncodedMessages(records.bytes), keyHashes: [] };
    const add = (message: Message): void => {
      const { position, key, topic } = message;
      call.messages.set(position, message);
      call.keyHashes[position] = key ? kafka.compatibilityPartitioner({ topic }, key) : NO_KEY;
    };
    // A schema may have to be fetched, so only then do messages wait as objects.
    const unencoded: Message[] = [];
    const take = this.#encoder ? (message: Message): void => void unencoded.push(message) : add;
    await inSlices(context, this.#toMessages(records, found, take));
    const refusals = await this.#encode(unencoded, results, signal);
    unencoded.splice(0).forEach(add);
    return await writeRecords(results, {
      write: (some) => {
        const refusal = refusals.get(targetAt(some[0] ?? 0));
        return refusal ? Promise.reject(refusal) : this.#send(call, some, signal);
      },
      targets: topic.fixed === undefined ? { of: targetAt, areSeparate: true } : undefined,
      isStopping: context.isStopping,
    });
  }

  *#toMessages(
    records: RecordList,
    { targetAt, results }: Targeted,
    take: (message: Message) => void,
  ): Work<void> {
    const nowMs = this.context.clock.wall();
    for (let position = 0; position < records.length; position++) {
      if (this.options.key !== undefined) yield;
      if (results[position] !== undefined) continue;
      try {
        if (this.options.topic.fixed === undefined) checkTopic(targetAt(position));
        take(this.#toMessage(records.at(position), position, targetAt(position), nowMs));
      } catch (error) {
        if (!(error instanceof EvaluationError || error instanceof RecordError)) throw error;
        results[position] = rejected(error.message);
      }
    }
  }

  /** Applies `registry`. Returns the errors of the topics that have no schema. */
  async #encode(
    messages: readonly Message[],
    results: Targeted["results"],
    signal: AbortSignal,
  ): Promise<ReadonlyMap<string, TargetError>> {
    const refusals = new Map<string, TargetError>();
    if (this.#encoder === undefined) return refusals;
    for (const [topic, own] of Map.groupBy(messages, ({ topic }) => topic)) {
      try {
        // A topic that does not exist must not leave a subject.
        await this.#countPartitions(topic, signal, false);
        const errors = await this.#encoder.encode(topic, own, signal);
        for (const [{ position }, error] of errors) results[position] = rejected(error);
      } catch (error) {
        if (!(error instanceof TargetError)) throw error;
        refusals.set(topic, error);
      }
    }
    return refusals;
  }

  /** The messages at `positions` have one topic. */
  async #send(
    { messages, keyHashes, targetAt, results }: Call,
    positions: readonly number[],
    signal: AbortSignal,
  ): Promise<void> {
    const kafka = await loadKafka();
    const topic = targetAt(positions[0] ?? 0);
    const partitionCount = await this.#countPartitions(topic, signal, false);
    const byPartition = Map.groupBy(positions, (position) => {
      const keyHash = keyHashes[position] as number;
      return (keyHash === NO_KEY ? this.#keylessCount++ : keyHash) % partitionCount;
    });
    const { options, context } = this;
    const producer = await this.#connect();
    const batches = await Promise.all(Array.from(byPartition, async ([partition, own]) => {
      const value = await encodeBatch(kafka, messages, own, options.compression);
      return { topic, partition, value };
    }));
    const request = { messages: batches, acks: ALL_REPLICAS };
    try {
      await callBrokers(options, context, signal, () => producer.send(request));
    } catch (error) {
      const written = [...writtenPartitions(error)].flatMap((it) => byPartition.get(it) ?? []);
      const refusal = refusalOf(error);
      if (refusal) throw new WriteError(refusal.message, refusal.cause, new Set(written));
      if (signal.aborted || isUnanswered(error)) context.status.report({ kind: "unanswered" });
      for (const position of written) results[position] = DONE;
      throw topicError(error, { ...options, topic });
    }
  }

  async #countPartitions(
    topic: string,
    signal: AbortSignal,
    forceUpdate: boolean,
  ): Promise<number> {
    const { options, context } = this;
    try {
      const producer = await this.#connect();
      const find = () => findTopic(producer, topic, forceUpdate);
      return (await callBrokers(options, context, signal, find)).partitionsCount;
    } catch (error) {
      throw topicError(error, { ...options, topic });
    }
  }

  #toMessage(record: StepRecord, position: number, topic: string, nowMs: number): Message {
    const { key: ownKey, value: payload, headers } = toMessageParts(record);
    const keyJson = this.options.key?.(
      new EvaluationContext(
        record,
        nowMs,
        this.#warn ??= warnOnce(this.context.status, this.context.clock),
      ),
    );
    const key = keyJson === undefined ? ownKey : toKey(keyJson);
    const isTombstone = this.options.tombstones && record.change.op === "delete";
    if (isTombstone && !key) {
      throw new RecordError("a tombstone needs a key; give the table a primary key, or set key");
    }
    const value = isTombstone ? null : payload;
    const timeMs = Math.floor(record.eventTimeMs ?? nowMs);
    return { topic, position, record, keyJson, key, value, headers, timeMs };
  }

  #connect(): Promise<Producer> {
    return this.#producer ??= loadKafka().then((kafka) =>
      createBatchProducer(kafka, {
        ...clientOptions(this.options),
        // `callBrokers` limits each request. The client's own timer would count a pause of the process.
        requestTimeout: 2 ** 31 - 1,
        // The client would repeat a whole request, with the partitions that have succeeded.
        retries: 0,
        repeatOnStaleMetadata: false,
      })
    );
  }
}

/** Releases up to 0.7.0 stored a YAML list as JSON, which is a constant in CEL. */
function checkKey(key: unknown): Finding[] {
  if (/^[1-9]\d*$/.test(String(key))) {
    const message = `is the same number for every message${suggestKeyList(key)}`;
    return [{ severity: "warning", path: "key", message }];
  }
  if (typeof key !== "string" || itemsOf(key) === undefined) return checkExpression("key", key);
  const message = "is the same list for every message; to use fields, apply a manifest with a " +
    "list such as key: [shop, id]";
  return [{ severity: "warning", path: "key", message }];
}

function checkTopic(name: string): void {
  if (TOPIC.safeParse(name).success && !/^(__|\.\.?$)/.test(name)) return;
  throw new RecordError(
    `${formatValue(name)} cannot be a topic: a name has at most 249 characters, and ` +
      "is not that of an internal topic; change the expression",
  );
}

function toKey(json: string): Buffer | null {
  if (json === "null" || json === '""') return null;
  return Buffer.from(json.startsWith('"') ? String(JSON.parse(json)) : json);
}
