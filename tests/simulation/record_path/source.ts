import {
  decodeBatch,
  encodeRecordId,
  type PushResult,
  type RecordBatch,
  type ResumedOffsets,
} from "../../../lib/engine/mod.ts";
import { ProtobufWriter } from "../../../lib/base/protobuf/mod.ts";
import type { NodeProcess } from "../machine.ts";
import type { World } from "../world.ts";
import { ClusterClient } from "./cluster_client.ts";
import { payloadOf, recordKey } from "./item.ts";
import type { History, SentRecord } from "./oracle/history.ts";
import { SOURCE_IDS } from "./random_graph.ts";
import { Promises } from "./oracle/promises.ts";
import type { Scenario } from "./scenario.ts";

type Entry = { readonly partition: number; readonly sequence: bigint; readonly record: SentRecord };

type Connection = {
  readonly process: NodeProcess;
  readonly resumedOffsets: ResumedOffsets | undefined;
};

/** More than a value of the record store. */
const LARGE_KEY = new Uint8Array(70_000);

/**
 * A source with several partitions. After an error it connects to any node, and resumes behind the
 * committed offsets or behind its last results.
 */
export class Source extends ClusterClient {
  readonly sourceId: string;
  /** Whether it makes no new records. */
  isClosed = false;
  /** Everything that it has made and that was not rejected. */
  #log: Entry[] = [];
  /** What it has to send. */
  #queue: Entry[] = [];
  readonly #sequences = new Map<number, bigint>();
  #connection: Connection | undefined;
  readonly #isNumbered: boolean;
  readonly #usesOffsets: boolean;
  readonly #usesCredits: boolean;
  readonly #batchRecords: number;

  constructor(
    world: World,
    number: number,
    readonly scenario: Scenario,
    readonly history: History,
  ) {
    super(world, number, "source");
    this.sourceId = SOURCE_IDS[number]!;
    this.#isNumbered = !scenario.features.has("unnumbered records") || this.random.chance(0.4);
    this.#usesOffsets = this.#isNumbered && this.random.chance(0.5);
    this.#usesCredits = this.random.chance(0.5);
    this.#batchRecords = this.random.pick([3, 8, 20]);
  }

  get hasQueue(): boolean {
    return this.#queue.length > 0;
  }

  /** Whether every record has a result. */
  get isDone(): boolean {
    return !this.hasQueue && !this.isBusy;
  }

  /** The highest acknowledged number of each partition that has one. */
  get lastSequences(): ReadonlyMap<number, bigint> {
    const acked = this.#log.filter(({ record }) => record.isNumbered && record.ackedAt);
    return new Map(acked.map(({ partition, sequence }) => [partition, sequence]));
  }

  /** Sets the offset of partition 0 back, and pushes its records again. Returns how many. */
  async rewind(): Promise<number> {
    const entries = this.#log.filter(({ partition, sequence }) => partition === 0 && sequence > 0n);
    const [before, ...again] = entries.slice(-10);
    if (before === undefined) return 0;
    const { sourceId } = this;
    const reset = { type: "commit_offset", sourceId, partition: 0, reset: true } as const;
    const result = await this.call(({ cluster }, signal) =>
      cluster.offsets.resetOffset({ ...reset, offset: before.sequence, timestamp: undefined }, {
        signal,
      })
    );
    if (result.type !== "answered") return 0;
    this.world.coverage.count("offsets reset");
    [this.#queue, this.#connection] = [again.slice(), undefined];
    return again.length;
  }

  protected async runOnce(): Promise<void> {
    if (this.isClosed && this.#queue.length === 0) return;
    if (this.#connection === undefined || this.random.chance(0.05)) await this.#connect();
    const connection = this.#connection;
    if (connection === undefined) return;
    if (!this.isClosed && this.#queue.length === 0) this.#makeRecords();
    const count = this.#usesCredits ? await this.#requestCredits(connection) : this.#batchRecords;
    const entries = this.#queue.slice(0, count);
    if (entries.length > 0) await this.#push(connection, entries);
  }

  async #connect(): Promise<void> {
    this.#connection = undefined;
    const process = this.pickProcess();
    if (process === undefined) return;
    if (!this.#usesOffsets) return void (this.#connection = { process, resumedOffsets: undefined });
    const read = await this.linearizableRead(process, ({ offsets }) => {
      const numbers = Array.from({ length: this.scenario.partitionCount }, (_, i) => i);
      return new Map(numbers.map((i) => [i, offsets.get(this.sourceId)?.get(i)?.offset ?? 0n]));
    });
    if (read === undefined) return;
    this.#queue = this.#log.filter(({ partition, sequence }) =>
      sequence > read.value.get(partition)!
    );
    this.#connection = { process, resumedOffsets: read.value };
  }

  #makeRecords(): void {
    const { random, history: { streams } } = this;
    let partition = 0;
    for (let left = random.integer(1, this.#batchRecords + 1); left > 0; left--) {
      if (random.chance(0.4)) partition = random.integer(0, this.scenario.partitionCount);
      const stream = `${this.sourceId}/${partition}`;
      const records = streams.get(stream) ?? [];
      const record: SentRecord = {
        ...{ stream, n: records.length + 1, part: 0, isNumbered: this.#isNumbered },
        ...{ sentAt: this.world.now, pushCount: 0, ackedAt: undefined },
      };
      streams.set(stream, records);
      records.push(record);
      const sequence = (this.#sequences.get(partition) ?? 0n) + random.pick([1n, 1n, 1n, 1n, 3n]);
      this.#sequences.set(partition, sequence);
      if (this.#isNumbered) record.sequence = sequence;
      const entry = { partition, sequence: this.#isNumbered ? sequence : 0n, record };
      this.#log.push(entry);
      this.#queue.push(entry);
    }
  }

  async #requestCredits({ process }: Connection): Promise<number> {
    const grant = await this.call(
      ({ router }) => router.pushes.grant(this.sourceId, this.#batchRecords, "normal"),
      process,
    );
    if (grant.type !== "answered") this.#connection = undefined;
    const credits = grant.type === "answered" ? grant.value.credits : 0;
    this.world.coverage.count(credits > 0 ? "credits granted" : "credits refused");
    return credits;
  }

  async #push({ process, resumedOffsets }: Connection, entries: readonly Entry[]): Promise<void> {
    const { trace, coverage } = this.world;
    for (const { record } of entries) record.pushCount++;
    const keys = entries.map(({ record }) => recordKey(record));
    trace.note(`source pushes ${keys} to ${process.name}`);
    const onBackpressure = () => coverage.count("pushes held back");
    const batch = this.#batchOf(entries);
    const pushed = await this.call(
      ({ router }, signal) =>
        router.pushes.push([batch], { signal, onBackpressure, resumedOffsets }),
      process,
    );
    if (pushed.type === "answered") return this.#onResults(entries, pushed.value);
    this.#connection = undefined;
    // The next owner then has only the copies of what got no ack.
    const staysAway = this.scenario.features.has("lost nodes") && this.random.chance(0.4);
    if (staysAway) await this.sleep(this.random.between(0, 5_000));
  }

  #onResults(entries: readonly Entry[], { results }: PushResult): void {
    const { world } = this;
    let at = 0;
    for (const { result, count } of results.flat()) {
      const answered = entries.slice(at, at += count);
      world.trace.note(`${result.status}: ${answered.map(({ record }) => recordKey(record))}`);
      world.coverage.count(`records ${result.status}`, count);
      if (result.status !== "rejected") {
        for (const { record } of answered) record.ackedAt ??= world.now;
      } else if (result.reason.includes("no enabled pipeline") && this.#mayLackPipeline(answered)) {
        this.#log = this.#log.filter((entry) => !answered.includes(entry));
      } else world.fail("valid records are not rejected", result.reason);
    }
    this.#queue.splice(0, at);
    this.history.onAcked();
  }

  #mayLackPipeline(entries: readonly Entry[]): boolean {
    const { history } = this;
    // A run with edits has no history of its pipeline, which is always enabled.
    return history.pipelines.length > 0 &&
      history.pipelines.every((pipeline) => {
        const promises = new Promises(history, pipeline);
        return !entries.some(({ record }) => promises.mustAccept(record));
      });
  }

  #batchOf(entries: readonly Entry[]): RecordBatch {
    const writer = new ProtobufWriter();
    for (const { partition, sequence, record: { stream, n } } of entries) {
      writer.message(2, () => {
        writer.message(1, () => {
          writer.append(encodeRecordId(this.sourceId, partition, sequence));
          if (sequence === 0n) writer.string(4, recordKey({ stream, n }));
        });
        if (n % 97 === 0) writer.bytes(3, LARGE_KEY);
        writer.string(4, payloadOf({ stream, n, part: 0 }));
      });
    }
    const { partition, record } = entries.at(-1)!;
    // A watermark has the same first fields as a record id.
    const watermark = encodeRecordId(this.sourceId, partition, BigInt(record.n));
    if (this.random.chance(0.1)) writer.bytes(3, watermark);
    return decodeBatch(writer.finish());
  }
}
