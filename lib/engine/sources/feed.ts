/** The way into a pipeline for records that a job has read itself. It says what has become of each batch. */
import { Queue } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import type { Stage } from "../../model/pipeline/mod.ts";
import type { SourceRecords } from "../../model/record/mod.ts";
import type { SourceKind, Storage } from "../../steps/mod.ts";
import { type Partition, type RecordRun, STATUS } from "../buffer/mod.ts";
import { findStep } from "../catalog/mod.ts";
import { isFinal, type OpenStage, openStage, type StageOptions } from "./open_stage.ts";
import { SourceMemory } from "./source_memory.ts";

export type FeedOptions = StageOptions & {
  /** The records that sinks hold for their objects. */
  readonly held: { flushIfAllHeld(pipelineId: string): void };
  /** Aborted when the job stops reading. */
  readonly signal: AbortSignal;
};

/** What has become of the records of a batch. Only after `close` can some have none of these outcomes. */
export type Delivered = {
  readonly written: number;
  readonly filtered: number;
  /** Their dead letters are in the store. */
  readonly dead: number;
  /** All records up to this sequence number are finished, also those of earlier batches. */
  readonly finishedUpTo: bigint;
};

type OpenBatch = {
  last: bigint;
  readonly runs: readonly RecordRun[];
  readonly resolve: (delivered: Delivered) => void;
};

const CLAIM_PAUSE_MS = 10;

export class Feed {
  readonly stage: OpenStage;
  /** What the reader of the batches reserves from. */
  readonly memory: SourceMemory;
  /** Resolves when the pipeline has had room for the last batch. Await it before the next `deliver`. */
  accepted: Promise<unknown> = Promise.resolve();
  readonly #kind: SourceKind;
  readonly #open = new Queue<OpenBatch>();
  #partition: Partition | undefined;
  #idle: PromiseWithResolvers<void> | undefined;
  #isClosed = false;

  constructor(
    private readonly pipelineId: string,
    private readonly source: Stage,
    private readonly options: FeedOptions,
  ) {
    const { records, signal } = options;
    this.#kind = findStep("source", source.builtin) as SourceKind;
    const signals = { reading: signal, reporting: signal };
    this.stage = openStage({ pipelineId, stage: source }, this.#kind, options, signals);
    const waitForRoom = (): Promise<void> => records.reads.whenRoom(this.#partition!, signal);
    this.memory = new SourceMemory(records.memory, signal, waitForRoom);
    records.progressListeners.add(() => this.#check());
  }

  /** Whether no retry can help after this error of the source. */
  isFinal(error: unknown): boolean {
    return isFinal(this.#kind, error);
  }

  /** Takes the only partition of the source. Call it before the first batch. Throws PermanentError. */
  async open(): Promise<void> {
    const { records: { partitions, positions, reads }, timers, signal } = this.options;
    const sourceId = this.source.selector.serviceName;
    while (this.#partition === undefined) {
      await partitions.claim([{ sourceId, partition: 0 }]);
      const confirmed = await partitions.findConfirmed(sourceId, [0]);
      this.#partition = confirmed.find((it) => reads.mayRead(it));
      if (this.#partition === undefined) await sleep(timers, CLAIM_PAUSE_MS, signal);
    }
    await positions.load(this.#partition);
    const latest = positions.latest(this.#partition);
    // The envelope has the masked columns of the last run.
    if (latest !== undefined) this.stage.unseal(latest.bytes);
  }

  /** Several batches can be open, and they resolve in their order. The numbers of the records must rise. */
  deliver(batch: SourceRecords, storage: Storage): Promise<Delivered> {
    const { stage: { source, seal }, options: { records: { reads }, signal }, memory } = this;
    const { promise, resolve } = Promise.withResolvers<Delivered>();
    const runs: RecordRun[] = [];
    const open = { last: batch.at(-1)?.sequence ?? 0n, runs, resolve };
    this.#open.push(open);
    const onRun = (run: RecordRun): void => void runs.push(run);
    const reading = { signal, seal, storage, held: memory, onRun };
    this.accepted = reads.add(this.#partition!, source.redact(batch), reading)
      .then(() => memory.onPushed(), (error: unknown) => {
        open.last = runs.at(-1)?.last ?? 0n;
        this.#check();
        throw error;
      });
    return promise;
  }

  /** Resolves when no record of the pipeline waits, or with `close`. Sinks then write the objects that they collect. */
  whenIdle(): Promise<void> {
    const { promise } = this.#idle ??= Promise.withResolvers();
    this.#check();
    return promise;
  }

  get waitingCount(): number {
    return this.options.records.buffer.backlog(this.pipelineId).ledger.waiting;
  }

  /** Returns the sequence number up to which all records are finished or stored. */
  findLastStored(): bigint {
    const { buffer } = this.options.records;
    const own = buffer.findPartition(this.source.selector.serviceName, 0);
    const unstored = buffer.provisional.entries().find(({ partition, run }) =>
      partition === own && !run.isStored
    );
    return (unstored?.run.first ?? own?.nextNumber ?? 0n) - 1n;
  }

  /** Call it when the delivery has stopped. It resolves the open batches with what they have reached. */
  close(): void {
    this.#isClosed = true;
    this.#check();
    this.memory.close();
  }

  #check(): void {
    const finished = this.#open.size > 0 ? this.#partition!.finishedOffset() : 0n;
    for (let it; (it = this.#open.first) && (it.last <= finished || this.#isClosed);) {
      this.#open.shift();
      it.resolve(this.#count(it, finished));
    }
    if (this.#idle === undefined) return;
    const isBusy = this.#open.size > 0 || this.waitingCount > 0;
    if (isBusy && !this.#isClosed) return this.options.held.flushIfAllHeld(this.pipelineId);
    this.#idle.resolve();
    this.#idle = undefined;
  }

  #count({ last, runs }: OpenBatch, finished: bigint): Delivered {
    const counts = runs.map((run) => run.countStatuses(run.slotOf(this.pipelineId), 0, run.count));
    const sum = (status: number): number => counts.reduce((total, it) => total + it[status]!, 0);
    return {
      written: sum(STATUS.delivered),
      filtered: sum(STATUS.filtered),
      dead: sum(STATUS.dead),
      finishedUpTo: last < finished ? last : finished,
    };
  }
}
