import {
  type Clock,
  ConveyorError,
  messageOf,
  type Revision,
  type Timers,
} from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import type { Partition } from "../buffer/mod.ts";
import type { ControlPlane } from "../../cluster/node/api.ts";
import {
  packPositions,
  ReadBatch,
  type SourceBatch,
  type SourceRecords,
  toSourceBatch,
} from "../../model/record/mod.ts";
import { COPIES_VERSION, UNSTORED_VERSION } from "../../cluster/state/mod.ts";
import type { Progress, SourceStep, StepStatus } from "../../steps/mod.ts";
import type { Logger } from "../../base/telemetry/mod.ts";
import type { PushClient } from "../intake/push.ts";
import type { InnerPositions } from "../progress/source_positions.ts";
import type { RecordRouter } from "../record_router.ts";
import { RowNumbering } from "./row_numbering.ts";
import { toBatch } from "./source_batch.ts";
import { pushUnlessStalled } from "./stalled_push.ts";

export type PartitionRunOptions = {
  readonly source: SourceStep;
  readonly sourceId: string;
  readonly status: StepStatus;
  readonly records: RecordRouter;
  readonly plane: ControlPlane;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
  /** The source stays on this node, and would add its waiting records again if it resumed before them. */
  readonly keepsAccepted: boolean;
  /** Its records need not be stored. */
  readonly canReadAgain: boolean;
  /** A record that is read again gets a new number. */
  readonly hasNewNumbers: boolean;
  /** See `RowNumbering`. */
  readonly countsRows: "of_table" | "of_log" | undefined;
  /** Whether this failure of the source ends the run. */
  readonly failsForGood: (error: unknown) => boolean;
};

const [MIN_RETRY_MS, MAX_RETRY_MS] = [200, 2_000];
/** A source that has no new records, but has not failed for so long, has no problem any more. */
const RECOVERY_MS = 5_000;

/** Reads one partition of a built-in source, until it ends or is stopped. */
export class PartitionRun {
  readonly ended: Promise<void>;
  hasEnded = false;
  /** Why it has ended early. */
  failure: string | undefined;
  readonly #epoch: Revision;
  readonly #abort = new AbortController();
  #skippedCount = 0;

  /** `partition` is undefined for a source that runs on all nodes and has no position. */
  constructor(
    private readonly options: PartitionRunOptions,
    private readonly number: number,
    private readonly partition: Partition | undefined,
  ) {
    this.#epoch = partition?.epoch ?? 0;
    if (partition !== undefined) partition.stopSource = () => this.stop();
    this.ended = this.#run().finally(() => this.hasEnded = true);
  }

  /** Whether the offset can have been reset since the start. */
  get isOutdated(): boolean {
    if (this.#abort.signal.aborted) return true;
    return this.partition !== undefined && this.partition.epoch !== this.#epoch;
  }

  stop(): void {
    // The partition may go on at another node.
    this.#report(undefined);
    this.options.status.setWait(this.number, undefined);
    this.options.status.setLag(this.number, undefined);
    this.options.status.setRetainedBytes(undefined);
    this.#abort.abort();
  }

  async #run(): Promise<void> {
    const { sourceId, timers, logger } = this.options;
    const { signal } = this.#abort;
    for (let pauseMs = MIN_RETRY_MS; !signal.aborted;) {
      const onWorking = () => this.#report(undefined);
      const cancelTimer = timers.after(RECOVERY_MS, onWorking);
      try {
        return await this.#read(() => {
          pauseMs = MIN_RETRY_MS;
          onWorking();
        });
      } catch (error) {
        cancelTimer();
        if (signal.aborted) return;
        const message = messageOf(error);
        this.#report(message);
        if (this.options.failsForGood(error)) {
          return void (this.failure = message);
        }
        const fields = { source: sourceId, partition: this.number, error: message };
        logger.warn("cannot read from the source; retrying", fields);
        await sleep(timers, pauseMs, signal).catch(() => {});
        pauseMs = Math.min(2 * pauseMs, MAX_RETRY_MS);
      }
    }
  }

  #report(problem: string | undefined): void {
    if (this.#abort.signal.aborted) return;
    this.options.status.setWait(`run ${this.number}`, problem);
  }

  async #read(onProgress: () => void): Promise<void> {
    const { source, sourceId, plane, records, countsRows, timers } = this.options;
    const { partition, number } = this;
    const committed = await plane.read(
      ({ offsets }) => offsets.get(sourceId)?.get(number),
      { consistency: "stale" },
    );
    // After a reset to a lower offset, the source starts from its beginning.
    const isBehind = (committed?.position?.sequence ?? 0n) <= (committed?.offset ?? 0n);
    const stored = isBehind ? committed?.position : undefined;
    const position = partition === undefined
      ? stored
      : records.positions.restart(partition, stored);
    const from = position && { sequence: position.sequence, position: position.bytes };
    const client: PushClient = {
      signal: this.#abort.signal,
      resumedOffsets: partition && new Map([[number, position?.sequence ?? 0n]]),
      onBackpressure: () => {},
    };
    let sequence = from?.sequence ?? 0n;
    const numbering = this.#createNumbering(sequence);
    const hadMissing = Boolean(numbering?.missingCount);
    let cancelReport = (): void => {};
    // An emptied table gives no row that could differ.
    const watchMissing = (): void => {
      if (!numbering?.isRepeating || numbering.missingCount === 0) return;
      cancelReport = timers.after(RECOVERY_MS, () => this.#reportMissing(numbering.missingCount));
    };
    const push = async (given: SourceRecords, sender?: AbortSignal) => {
      cancelReport();
      let batch: SourceBatch;
      let inner: InnerPositions | undefined;
      if (numbering === undefined || this.#isStored) batch = toSourceBatch(given);
      else {
        const rows = [...given];
        batch = await numbering.toBatch(sequence, rows);
        const { base, numbers } = batch.parts;
        if (countsRows === "of_table") inner = { base, numbers, positionAt: packPositions(rows) };
        if (hadMissing) this.#reportMissing(numbering.isRepeating ? 0 : numbering.missingCount);
      }
      sequence = batch.at(-1)?.sequence ?? sequence;
      const duplicateCount = await this.#push(batch, client, sender, inner);
      watchMissing();
      onProgress();
      return { duplicateCount };
    };
    const progress: Progress | undefined = partition && {
      usedUpTo: partition.nextNumber - 1n,
      rebase: () => {},
      committed: () => {
        const current = plane.localState.offsets.get(sourceId)?.get(number);
        return { offset: current?.offset ?? 0n, position: current?.position?.bytes };
      },
      mark: (bytes) => {
        if (this.isOutdated) return this.stop();
        records.positions.add(partition, { sequence, bytes });
        records.onProgress(partition);
      },
    };
    watchMissing();
    try {
      await source.run(number, from, push, this.#abort.signal, progress);
    } finally {
      cancelReport();
    }
    if (numbering?.missingCount) this.#reportMissing(numbering.missingCount);
  }

  get #isStored(): boolean {
    const { canReadAgain, plane } = this.options;
    return !canReadAgain || plane.localState.featureVersion < UNSTORED_VERSION;
  }

  #createNumbering(after: bigint): RowNumbering | undefined {
    const { partition, options: { countsRows, records, plane, sourceId, timers } } = this;
    if (countsRows === undefined || partition === undefined) return undefined;
    const expectsHandOver = (): boolean =>
      partition.hasEarlierOwners ||
      plane.localState.offsets.ownership(sourceId, partition.number).earlier.length > 0;
    const [numbers, { signal }] = [records.positions.rowNumbers, this.#abort];
    return new RowNumbering({ numbers, partition, expectsHandOver, timers, signal }, after);
  }

  #reportMissing(count: number): void {
    if (this.options.countsRows !== "of_table" || this.#abort.signal.aborted) return;
    const warning =
      `up to ${count} rows that were waiting before a restart have not been read again as they were; ` +
      "those that were deleted meanwhile are lost, so delete rows only when nothing waits";
    this.options.status.setWarning("missing rows", count > 0 ? warning : undefined);
  }

  /** Returns the number of duplicates. */
  async #push(
    records: SourceBatch,
    client: PushClient,
    sender: AbortSignal | undefined,
    inner: InnerPositions | undefined,
  ): Promise<number> {
    const { records: router, plane, sourceId, clock, status, keepsAccepted } = this.options;
    const { partition, number } = this;
    const last = records.at(-1);
    if (last === undefined) return 0;
    // Records from the old position would move the new offset past those that are to be read again.
    if (this.isOutdated) this.stop();
    this.#abort.signal.throwIfAborted();
    const isNumbered = partition !== undefined && last.sequence > 0n;
    const position = { sequence: last.sequence, bytes: last.position };
    if (isNumbered) router.positions.add(partition, position, inner);
    const origin = { sourceId, partition: number, wallMs: clock.wall() };
    const batch = toBatch(new ReadBatch(records, origin), this.#isStored);
    // A source without a position has a client that waits.
    const { results } =
      await (partition === undefined
        ? pushUnlessStalled(this.options, origin, batch, [client.signal, ...sender ? [sender] : []])
        : router.pushes.push([batch], client));
    let duplicateCount = 0;
    const skippedBefore = this.#skippedCount;
    for (const { result, count } of results.flat()) {
      if (result.status === "duplicate") duplicateCount += count;
      if (result.status !== "rejected") continue;
      // The pipeline was disabled or deleted: the records must be read again.
      if (!await this.#isTaken()) throw new ConveyorError("unavailable", result.reason);
      this.#skippedCount += count;
      const reason = `partition ${number}: invalid records were skipped: ${result.reason}`;
      status.setSkipped(`run ${number}`, this.#skippedCount, reason);
    }
    const keeps = keepsAccepted && plane.localState.featureVersion >= COPIES_VERSION &&
      !this.isOutdated;
    if (isNumbered && keeps) {
      router.positions.keep(partition, position, batch.unstored === undefined);
      // The offset never reaches a skipped record at the end of the batch.
      if (this.options.hasNewNumbers && this.#skippedCount === skippedBefore) {
        router.positions.commitWhole(partition, position.sequence);
      }
    }
    // Records that were read again can be finished already.
    if (isNumbered) router.onProgress(partition);
    return duplicateCount;
  }

  async #isTaken(): Promise<boolean> {
    const { records, sourceId } = this.options;
    const pipelines = await records.intake.findPipelines([sourceId]);
    return (pipelines.get(sourceId)?.length ?? 0) > 0;
  }
}
