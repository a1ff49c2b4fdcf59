/** Hands the batches of a load to the engine, and books what has become of each. */
import { NO_BYTES } from "../base/mod.ts";
import type { Delivered, Isolation } from "../engine/mod.ts";
import { SourceBatch, type SourceRecords, type StepRecord } from "../model/record/mod.ts";
import { findFailureKind, type LoadPart, STAMP_KEY, type Storage } from "../steps/mod.ts";
import type { Batch, Group, Unit } from "./group.ts";
import type { DeadLetters, LetterOrigin } from "./job/dead_letters.ts";
import type { LoadParts } from "./parts.ts";
import { KEYS_STAMP } from "./sinks/sink_options.ts";
import { toWarning } from "./sinks/sinks.ts";

export type BatchOrigin = {
  readonly group: Group;
  readonly unit: Unit;
  readonly isolation: Isolation | undefined;
};

/** `first` and `last` are sequence numbers. */
type OpenBatch = BatchOrigin & {
  readonly part: LoadPart | undefined;
  readonly first: bigint;
  readonly last: bigint;
};

export class Deliveries implements LetterOrigin {
  /** The batches that are not booked yet, in their order. */
  readonly #open: OpenBatch[] = [];
  #booked = Promise.resolve();
  /** The number of the last record that has got one here. */
  #count = 0;

  constructor(private readonly parts: LoadParts, private readonly letters: DeadLetters) {
    letters.origins.set(parts.source.stage.selector.serviceName, this);
  }

  /** Resolves when the pipeline has accepted the batch. */
  async add({ records: read, part }: Batch, origin: BatchOrigin): Promise<void> {
    const { feed, journal, list } = this.parts;
    if (part && list) journal.progress.add(part);
    if (read.length === 0) return;
    const records = part ? this.#number(read) : read;
    const last = records.at(-1)!.sequence;
    const batch = { ...origin, part, first: last - BigInt(records.length - 1), last };
    this.#open.push(batch);
    const delivered = feed.deliver(records, this.#storage);
    this.#booked = this.#booked.then(async () => this.#book(batch, await delivered));
    // The job fails by itself if it cannot store dead letters.
    this.#booked.catch(() => {});
    await feed.accepted;
  }

  /** Resolves when no record of the pipeline waits, and all batches are booked. */
  async settle(): Promise<void> {
    await this.parts.feed.whenIdle();
    await this.#booked;
  }

  /** A replaced table is read whole in every run, so its dead letters need no replay. */
  stamp(
    { partition, sequenceNumber, payload }: StepRecord,
    error: string,
  ): ReturnType<LetterOrigin["stamp"]> {
    const batch = this.#open.find(({ last }) => partition === 0 && sequenceNumber <= last);
    if (batch?.part === undefined || sequenceNumber < batch.first) return {};
    const { unit, part, group: { writes, lent: { keys = {} } = {} } } = batch;
    unit.refusal ??= error;
    // Without a list, the command prints the dead letters of a sync.
    if (writes === "replace" || writes === "sync") return this.parts.list ? undefined : {};
    const stamp = part.stampOf?.(Number(sequenceNumber - batch.first), payload);
    return {
      ...stamp !== undefined && { [STAMP_KEY]: stamp },
      ...Object.keys(keys).length > 0 && { [KEYS_STAMP]: JSON.stringify(keys) },
    };
  }

  async onStored(records: readonly StepRecord[]): Promise<void> {
    const { job, list, journal: { progress } } = this.parts;
    if (list === undefined || job.replaysLetters) return;
    await list.kept.countDeadLetters(records.length);
    progress.addDead(records.map((it) => progress.numberOf(it)));
  }

  get #storage(): Storage {
    const { job, feed, list } = this.parts;
    return list?.kept.storage ??
      (job.dataDir !== undefined && feed.stage.input === "transient" ? "first" : "never");
  }

  /** The list passes a dead letter only once that is in its file. */
  async #book(
    { unit, isolation, part, last }: OpenBatch,
    { written, dead, finishedUpTo }: Delivered,
  ): Promise<void> {
    const { source, report, journal: { progress } } = this.parts;
    if (dead > 0) await this.letters.flush();
    const dropped = [...isolation?.dropped ?? []].filter((it) => it <= last);
    for (const sequence of dropped) {
      isolation?.dropped.delete(sequence);
      progress.stopBefore(part?.id ?? "", Number(sequence - progress.base));
    }
    const droppedCount = Math.min(written, dropped.length);
    report.discardedCount += droppedCount;
    unit.rows += written - droppedCount;
    unit.dead += dead;
    if (isolation?.failure !== undefined && unit.errors.length === 0) {
      const { stageId, error } = isolation.failure;
      unit.errors.push(
        toWarning(source.spec.id, {
          stageId,
          text: error.message,
          failureKind: findFailureKind(error),
        }),
      );
    }
    progress.finishUpTo(Number(finishedUpTo - progress.base));
    this.#open.shift();
  }

  /** The numbers are consecutive, so a sink sees which records it has not got. */
  #number(records: SourceRecords): SourceRecords {
    const { list, journal: { progress } } = this.parts;
    const start = this.#count;
    this.#count += records.length;
    const base = progress.base + BigInt(start);
    const positionAt = (index: number): Uint8Array =>
      list?.positionAt(start + index + 1) ?? NO_BYTES;
    if (records instanceof SourceBatch) {
      const numbers = new Float64Array(records.length);
      for (let i = 0; i < numbers.length; i++) numbers[i] = i + 1;
      return new SourceBatch({ ...records.parts, base, numbers, positionAt });
    }
    return records.map(({ payload, shape, metadata, error }, i) => ({
      payload,
      shape,
      metadata,
      error,
      sequence: base + BigInt(i + 1),
      get position() {
        return positionAt(i);
      },
    }));
  }
}
