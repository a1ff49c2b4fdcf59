import type { RecordsBatch } from "@platformatic/kafka";
import { STEP_LIMITS } from "../../base/mod.ts";
import { type SourceBatch, toSourceBatch } from "../../model/record/mod.ts";
import {
  endsWithInput,
  PermanentError,
  type Push,
  type ResumePoint,
  StepUnavailableError,
} from "../../steps/step.ts";
import { inSlices } from "../../steps/in_slices.ts";
import { restartRemedy } from "../../steps/job.ts";
import { callBrokers, findTopic } from "./client.ts";
import { hasErrorId } from "./errors.ts";
import { LagReporter, type ReporterOptions } from "./lag_reporter.ts";
import type { MessageContents } from "./message_contents.ts";
import { decodePosition, encodePosition, type Position, topicIdOf } from "./position.ts";
import { batchesFrom, endOf, recordsOf } from "./read_batches.ts";

/** Time that a broker waits for new messages. */
const MAX_WAIT_MS = 1_000;
/** Values of Kafka's protocol for the ends of a partition. */
const [EARLIEST, LATEST] = [-2n, -1n];
const READ_COMMITTED = 1;
/** A new leader can refuse an offset for a moment. More refusals in a row are an outage. */
const MAX_REFUSALS = 5;

export type ReaderOptions = ReporterOptions & {
  /** A time in milliseconds. */
  readonly since: number | "latest" | undefined;
  /** Of its records. */
  readonly recordType: string | undefined;
  readonly contents: MessageContents | undefined;
  readonly signal: AbortSignal;
};

type Fetched = { readonly batches: readonly RecordsBatch[]; readonly end: bigint | undefined };

/** `next`: the offset after the batches. `end`: that of the partition. */
type Read = Pick<Fetched, "end"> & {
  readonly batches: readonly SourceBatch[];
  readonly next: bigint | undefined;
};

/** What a failed attempt to read a partition leaves for the next one. */
type Findings = {
  /** The topic that records were pushed from. They may not be committed yet. */
  topicId?: string | undefined;
  /** The offset lay behind the end. That stays wrong when the partition has grown past it. */
  truncation?: Error;
  /** For `since: latest`. It may not be committed yet. */
  start?: bigint;
};

/** By the signal that the attempts share. It ends when the offsets are deleted. */
const FINDINGS = new WeakMap<AbortSignal, Findings>();

/** Reads one partition, until it fails or is stopped. */
export class PartitionReader {
  #position: Position;
  readonly #findings: Findings;
  /** Messages are skipped until one has at least this time. */
  #sinceMs: number | undefined;

  constructor(private readonly options: ReaderOptions) {
    this.#position = { topic: options.connection.topic, lostCount: 0 };
    this.#findings = FINDINGS.get(options.signal) ?? {};
    FINDINGS.set(options.signal, this.#findings);
  }

  async run(from: ResumePoint | undefined, push: Push): Promise<void> {
    if (from !== undefined && this.#findings.truncation) throw this.#findings.truncation;
    const { connection: { topic }, context, signal } = this.options;
    const { next: marked, ...stored } = from?.position.length
      ? decodePosition(from.position)
      : this.#position;
    if (stored.topic !== topic) {
      // No message of the other topic has a number.
      if (from?.sequence === 0n) return await this.run(undefined, push);
      throw this.#needsReset(
        "the committed offset belongs to what this source read before it was changed",
      );
    }
    this.#position = { ...stored, topicId: stored.topicId ?? this.#findings.topicId };
    // Message n has the number n + 1, so the next one is n + 1. Without a message, `from` is a start.
    const next = from && BigInt(marked ?? (from.sequence || (stored.start?.offset ?? 0)));
    const start = next === undefined ? await this.#first() : await this.#resume(next);
    const end = endsWithInput(context.mode) ? await this.#offsetAt(LATEST, true) : undefined;
    const reporter = new LagReporter(this.options, start);
    const ended = new AbortController();
    const reported = reporter.run(
      () => this.#offsetAt(LATEST),
      AbortSignal.any([signal, ended.signal]),
    );
    try {
      await this.#read({ start, end, isFirst: !from?.sequence }, push, reporter);
      if (!signal.aborted) await reporter.finish(signal);
    } finally {
      ended.abort();
      await reported;
    }
  }

  async #read(
    range: { readonly start: bigint; readonly end: bigint | undefined; readonly isFirst: boolean },
    push: Push,
    reporter: LagReporter,
  ): Promise<void> {
    const { since, signal } = this.options;
    this.#sinceMs = range.isFirst && since !== "latest" ? since : undefined;
    let refusalCount = 0;
    for (let offset = range.start; !signal.aborted && offset < (range.end ?? Infinity);) {
      const read = await this.#readAt(offset);
      if (read === undefined) {
        const refused = offset;
        offset = await this.#resume(offset);
        if (offset === refused && ++refusalCount > MAX_REFUSALS) throw this.#refusalOf(offset);
        reporter.onFetched(offset, undefined, undefined);
        continue;
      }
      refusalCount = 0;
      const { batches, next = offset, end } = read;
      if (batches.length > 0) this.#findings.topicId = this.#position.topicId;
      reporter.onFetched(offset = next, batches.at(-1)?.at(-1)?.sequence, end);
      for (const batch of batches) await push(batch);
      // Retention that deletes only transaction markers or aborted messages is no loss.
      const endsWithGap = read.next !== undefined && next !== batches.at(-1)?.at(-1)?.sequence;
      if (endsWithGap && this.#sinceMs === undefined) this.#markNext(next);
    }
  }

  /** The objects that the library makes of each message end here, and do not wait for room. */
  async #readAt(offset: bigint): Promise<Read | undefined> {
    const { connection: { topic }, partition, recordType, contents, context, signal } =
      this.options;
    const fetched = await this.#fetch(offset);
    if (fetched === undefined) return undefined;
    const position = encodePosition(this.#position);
    const messages = batchesFrom(fetched.batches, offset);
    await contents?.prepare(messages.flatMap(({ records }) => records), signal);
    const origin = { topic, partition, position, recordType, contents };
    const records = await inSlices(context, recordsOf(messages, origin));
    const sinceMs = this.#sinceMs ?? -Infinity;
    const first = records.findIndex(({ eventTimeMs = 0 }) => eventTimeMs >= sinceMs);
    if (first >= 0) this.#sinceMs = undefined;
    const batches: SourceBatch[] = [];
    for (let at = first; at >= 0 && at < records.length; at += STEP_LIMITS.pushRecords) {
      batches.push(toSourceBatch(records.slice(at, at + STEP_LIMITS.pushRecords)));
    }
    return { batches, next: endOf(fetched.batches), end: fetched.end };
  }

  async #first(): Promise<bigint> {
    const { since } = this.options;
    const { partitionsCount } = await this.#topic(true);
    this.#reportSkipped();
    if (since === undefined) return this.#markNext(await this.#offsetAt(EARLIEST));
    if (since === "latest") return await this.#startAtEnd(partitionsCount);
    const latest = await this.#offsetAt(LATEST);
    // Negative times have a meaning of their own.
    const first = await this.#offsetAt(BigInt(Math.max(0, since)));
    return first < 0n ? latest : this.#markNext(first);
  }

  /** Stores `offset` and returns it. A restart then knows which of the deleted messages are unread. */
  #markNext(offset: bigint): bigint {
    this.options.progress?.mark(encodePosition({ ...this.#position, next: String(offset) }));
    return offset;
  }

  /** The start is stored: a restart before the first message must not move it. */
  async #startAtEnd(currentCount: number): Promise<bigint> {
    const { connection: { topic }, partition, context, progress } = this.options;
    const partitionCount = [...context.positions?.().values() ?? []].map(decodePosition)
      .find((it) => it.topic === topic && it.start)?.start?.partitionCount ?? currentCount;
    const offset = this.#findings.start ??= await this.#offsetAt(
      partition < partitionCount ? LATEST : EARLIEST,
      true,
    );
    this.#position = { ...this.#position, start: { offset: String(offset), partitionCount } };
    progress?.mark(encodePosition(this.#position));
    return offset;
  }

  /** The first offset from `next` on that still exists. */
  async #resume(next: bigint): Promise<bigint> {
    const { connection: { topic }, partition } = this.options;
    await this.#topic(true);
    const [earliest, latest] = [await this.#offsetAt(EARLIEST), await this.#offsetAt(LATEST)];
    this.#findings.topicId = this.#position.topicId;
    if (next > latest) {
      throw this.#findings.truncation = this.#needsReset(
        `${topic}/${partition} was read up to offset ${next}, but ends at ${latest}: the topic was ` +
          "created again or truncated",
      );
    }
    if (next < earliest) await this.#passDeleted(next, earliest);
    this.#reportSkipped();
    return next < earliest ? earliest : next;
  }

  async #passDeleted(next: bigint, earliest: bigint): Promise<void> {
    const { context, partition, progress } = this.options;
    const { topic, topicId, lostCount } = this.#position;
    // The committed offset can be ahead of the position.
    const committed = progress?.committed().offset ?? 0n;
    const count = Number(earliest - (committed > next ? committed : next));
    if (count <= 0) return;
    const key = `${topicId ?? topic} ${partition} ${earliest}`;
    await context.status.report({ kind: "vanished", key, text: this.#describeLoss(count) });
    this.#position = { ...this.#position, lostCount: lostCount + count };
    this.#markNext(earliest);
  }

  #reportSkipped(): void {
    const { context, number } = this.options;
    const { lostCount } = this.#position;
    context.status.report({
      kind: "skipped",
      code: "input_vanished",
      key: number,
      count: lostCount,
      text: undefined,
    });
  }

  /** "Up to": an offset can also belong to a transaction marker or a compacted message. */
  #describeLoss(count: number): string {
    const { connection: { topic }, partition } = this.options;
    return `up to ${count} messages of ${topic}, partition ${partition}, were ` +
      "deleted before they were read; raise the topic's retention";
  }

  /** `isStable`: the end is the first message of an open transaction, up to which a fetch reads. */
  async #offsetAt(timestamp: bigint, isStable = false): Promise<bigint> {
    const { consumer, connection: { topic }, partition } = this.options;
    const partitions = { [topic]: [partition] };
    const request = {
      topics: [topic],
      partitions,
      timestamp,
      ...(isStable && { isolationLevel: READ_COMMITTED }),
    };
    const offsets = await this.#call(() => consumer.listOffsets(request));
    return offsets.get(topic)?.[partition] ?? -1n;
  }

  /** Returns undefined if the partition does not have the offset. */
  async #fetch(fetchOffset: bigint): Promise<Fetched | undefined> {
    const { consumer, partition } = this.options;
    const { id, partitions } = await this.#topic(false);
    const request = {
      node: partitions[partition]?.leader ?? -1,
      topics: [{
        topicId: id,
        partitions: [{
          partition,
          fetchOffset,
          currentLeaderEpoch: -1,
          lastFetchedEpoch: -1,
          partitionMaxBytes: STEP_LIMITS.pushBytes,
        }],
      }],
      maxWaitTime: MAX_WAIT_MS,
      minBytes: 1,
      maxBytes: STEP_LIMITS.pushBytes,
      isolationLevel: READ_COMMITTED,
    };
    try {
      const { responses } = await this.#call(() => consumer.fetch(request));
      const found = responses.flatMap((topic) => topic.partitions)
        .filter(({ partitionIndex }) => partitionIndex === partition);
      return {
        batches: found.flatMap(({ records }) => records ?? []),
        end: found[0]?.highWatermark,
      };
    } catch (error) {
      if (hasErrorId(error, "OFFSET_OUT_OF_RANGE")) return undefined;
      throw error;
    }
  }

  /** Throws if it is not the topic that the offset belongs to. */
  async #topic(forceUpdate: boolean): ReturnType<typeof findTopic> {
    const { consumer } = this.options;
    const { topic, topicId: known } = this.#position;
    const metadata = await this.#call(() => findTopic(consumer, topic, forceUpdate));
    const topicId = topicIdOf(metadata.id, topic) ?? known;
    if (known !== undefined && topicId !== known) {
      throw this.#needsReset(
        `the offset belongs to another topic named ${topic}: it was created again, or the brokers ` +
          "are those of another cluster",
      );
    }
    this.#position = { ...this.#position, topicId };
    return metadata;
  }

  #call<T>(call: () => Promise<T>): Promise<T> {
    const { connection, context, signal } = this.options;
    return callBrokers(connection, context, signal, call);
  }

  #refusalOf(offset: bigint): StepUnavailableError {
    const { connection: { topic }, partition } = this.options;
    return new StepUnavailableError(
      `the broker refuses offset ${offset} of ${topic}/${partition} as out of range, although it ` +
        "lists that offset; check the broker's log",
    );
  }

  #needsReset(problem: string): PermanentError {
    return new PermanentError(
      `${problem}; start from the beginning with ${restartRemedy(this.options.context)}`,
    );
  }
}
