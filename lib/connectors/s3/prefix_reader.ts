/** Reads the objects below a prefix, in passes through its listing. */
import { Buffer } from "node:buffer";
import { type Millis, STEP_LIMITS } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import type { SourceRecord, SourceRecords } from "../../model/record/mod.ts";
import { ContentError, DoubtError, FileError } from "../../formats/file_text.ts";
import { type FileOrigin } from "../../formats/input.ts";
import { openReader, type ReadOptions } from "../../formats/record_reader.ts";
import { noticesFor } from "../../formats/read_options.ts";
import { PathColumns } from "../../formats/path_columns.ts";
import { sortByName } from "../../formats/name_order.ts";
import { ColumnGuard } from "../../formats/typing/column_guard.ts";
import { type InputFile, InputTables } from "../../formats/typing/input_tables.ts";
import { hasTyping } from "../../formats/typing/typing.ts";
import { reportReadAgain } from "../../steps/read_again.ts";
import { DecisionError, type PartitionRead, type SourceContext } from "../../steps/step.ts";
import type { Bucket, Listed } from "./bucket.ts";
import { ObjectError } from "./errors.ts";
import {
  digestOf,
  type Finished,
  finishedBy,
  needOf,
  NOTHING_FINISHED,
  type Pass,
  Survey,
} from "./finished.ts";
import { TableGuard } from "./find_tables.ts";
import type { ListedDigests } from "./listed_digests.ts";
import { ObjectFile } from "./object_file.ts";
import { encodePosition, isBehind, type ListingCursor, type Position } from "./position.ts";
import { findHiddenRows, hasContent, keyFilter, warnOfHidden } from "./options.ts";
import { ReadKeys } from "./read_keys.ts";
import { S3_LIMITS } from "./limits.ts";

export type PrefixOptions = Omit<ReadOptions, "name"> & {
  readonly bucket: string;
  readonly prefix: string;
  /** Identifies what the position belongs to. */
  readonly scope: string;
  readonly match?: string | undefined;
  readonly ignoreTableLog?: boolean | undefined;
  readonly partitions?: boolean | undefined;
  /** Undefined to end with the objects that are there. */
  readonly intervalMs: Millis | undefined;
};

export type PrefixRun = PartitionRead & {
  readonly context: SourceContext;
  /** Above the numbers of all earlier runs. */
  readonly firstNumber: bigint;
};

/** Objects whose first request is made while an earlier one is read. */
const READ_AHEAD = 8;
/** The records of smaller objects are pushed together, since each push has a position. */
const SMALL_BYTES = 32 * 1024;
const GATHER_MS: Millis = 200;
/** An idle source makes at most one request in this time, on average. */
const PAGE_PAUSE_MS: Millis = 1_000;

export class PrefixReader {
  #number: bigint;
  #gathered: SourceRecord[] = [];
  #gatheredBytes = 0;
  #pushedAt: Millis = 0;
  #missedCount = 0;
  /** The time of the oldest unread object from each listed one on. */
  readonly #waitingSince = new WeakMap<Listed, Millis>();
  /** Set while no record follows a finished object. Its last record does not say that it is the last. */
  #finishedPosition: (() => Uint8Array) | undefined;
  #bytes = { read: 0, total: 0 };
  readonly #fits: (key: string) => boolean;
  readonly #pathColumns: PathColumns;
  #readKeys!: ReadKeys;
  readonly #tables: TableGuard;
  readonly #columns: ColumnGuard;
  /** Set if an option names or types the columns. */
  readonly #inputs: InputTables | undefined;

  constructor(
    private readonly bucket: Bucket,
    private readonly options: PrefixOptions,
    private readonly run: PrefixRun,
  ) {
    this.#number = run.firstNumber;
    this.#fits = keyFilter(options.prefix, options.match);
    this.#pathColumns = new PathColumns(options, run.context.status);
    this.#tables = new TableGuard(options);
    this.#columns = new ColumnGuard(options, run.context);
    this.#inputs = hasTyping(options) ? new InputTables(options, run.context) : undefined;
  }

  async read(from: Position | undefined): Promise<void> {
    const {
      options: { intervalMs, prefix, bucket },
      run: { context: { timers, status }, signal },
    } = this;
    this.#readKeys = new ReadKeys(from?.keys);
    await this.#tables.searchAbove(this.bucket, prefix, signal);
    await this.#findTypes();
    let finished = from === undefined ? NOTHING_FINISHED : await this.#resume(from);
    let listed: ListedDigests | undefined;
    let lacksKeys = from !== undefined && from.keys === undefined;
    for (let endMs = Infinity;;) {
      const { survey, nowMs, pageCount, count } = await this.#survey(finished, listed);
      listed = survey.listed.isComplete ? survey.listed : undefined;
      const { pass, missedCount } = survey.plan();
      // An end that moves with new objects may never come.
      if (intervalMs === undefined) endMs = Math.min(endMs, nowMs + 2_000);
      this.#reportMissed(missedCount);
      const isEmpty = count === 0 && from === undefined && intervalMs === undefined;
      status.report({
        kind: "warning",
        code: "input_empty",
        key: "empty",
        text: isEmpty ? `s3://${bucket}/${prefix} has no objects` : undefined,
      });
      this.#bytes.total = this.#bytes.read + survey.dueBytes;
      const isDue = survey.dueCount > 0 || pass.late.size > 0;
      const objects = pass.late.size > 0 ? undefined : survey.due;
      const waitingMs = isDue ? await this.#pass(pass, objects, undefined) : Infinity;
      const addsKeys = lacksKeys && this.#readKeys.copySums() !== undefined;
      if (!isDue && (addsKeys || !isSame(finished, finishedBy(pass)))) this.#mark(pass);
      if (addsKeys) lacksKeys = false;
      finished = finishedBy(pass);
      if (waitingMs <= endMs && waitingMs < Infinity) {
        await sleep(timers, PAGE_PAUSE_MS * pageCount, signal);
      } else if (intervalMs === undefined) return status.setFinished(0, true);
      else await sleep(timers, Math.max(intervalMs, PAGE_PAUSE_MS * (pageCount - 1)), signal);
    }
  }

  /** The types come from the finished objects too, so that a restart finds the same. */
  async #findTypes(): Promise<void> {
    const { bucket, options, run: { signal } } = this;
    if (this.#inputs === undefined || options.follow) return;
    const files: InputFile[] = [];
    for await (const { objects } of bucket.list(options.prefix, undefined, signal)) {
      for (const object of objects.filter((it) => this.#isWanted(it))) {
        files.push(this.#toInputFile(object));
      }
    }
    await this.#inputs.survey(sortByName(files, ({ name }) => name), signal);
  }

  #toInputFile(object: Listed): InputFile {
    const use: InputFile["use"] = (read) =>
      read(new ObjectFile(object, this.bucket, this.run.signal)).catch((error: unknown) => {
        // The second pass reports it.
        if (!(error instanceof ObjectError)) throw error;
      });
    return { name: `s3://${this.options.bucket}/${object.key}`, version: "", use };
  }

  /** Ends the pass that was interrupted. */
  async #resume({ pass, place }: Position): Promise<Finished> {
    if (place === undefined) return finishedBy(pass);
    const { match = "" } = this.options;
    // The types of the columns and the overwritten keys depend on the whole listing.
    await this.#survey(finishedBy(pass), undefined, (object) => isBehind(pass, place, object));
    // It has planned objects as finished that it now leaves out.
    const resumed = pass.match === match ? pass : { ...pass, match: undefined };
    await this.#pass(resumed, undefined, place);
    return finishedBy(resumed);
  }

  async #survey(
    finished: Finished,
    before?: ListedDigests,
    wasRead?: (object: Listed) => boolean,
  ): Promise<{ survey: Survey; nowMs: Millis; pageCount: number; count: number }> {
    const { options: { prefix, match = "" }, run: { signal, context } } = this;
    const isEdited = finished.match !== undefined && finished.match !== match;
    const fitted = isEdited ? keyFilter(prefix, finished.match || undefined) : undefined;
    const stored = match.length <= S3_LIMITS.storedMatchChars ? match : undefined;
    let survey: Survey | undefined;
    let skipped: string | undefined;
    let first: Listed | undefined;
    let [nowMs, pageCount, count] = [0, 0, 0];
    for await (const page of this.bucket.list(prefix, undefined, signal)) {
      survey ??= new Survey(finished, (nowMs = page.nowMs) - S3_LIMITS.settleMs, stored, before);
      const wanted: Listed[] = [];
      for (const object of page.objects.filter(hasContent)) {
        const isWanted = this.#fits(object.key);
        const wasWanted = fitted?.(object.key) ?? isWanted;
        if (!isWanted) {
          if (match === "") skipped ??= findHiddenRows(prefix, object.key);
          survey.addUnwanted(object, wasWanted);
          continue;
        }
        survey.add(object, wasWanted);
        const isFinished = () => wasRead?.(object) ?? survey?.countsAsFinished(object) === true;
        this.#readKeys.onListed(object.key, isFinished);
        wanted.push(object);
        if (first === undefined && isFinished()) first = object;
        this.#pathColumns.note(object.key);
      }
      this.#tables.note(page.objects, wanted);
      [pageCount, count] = [pageCount + 1, count + wanted.length];
    }
    this.#readKeys.endListing();
    this.#tables.check();
    if (first !== undefined && this.#columns.wants(first.key) && (wasRead || survey?.dueCount)) {
      await this.#columns.startWith(this.#toInputFile(first));
    }
    warnOfHidden(context.status, skipped);
    return { survey: survey as Survey, nowMs, pageCount, count };
  }

  #isWanted(object: Listed): boolean {
    return hasContent(object) && this.#fits(object.key);
  }

  /** Returns the time of the oldest object that has to wait for room among the known ones. */
  async #pass(
    pass: Pass,
    listed: readonly Listed[] | undefined,
    from: ListingCursor | undefined,
  ): Promise<Millis> {
    const { bucket, run: { signal } } = this;
    if (from?.offset !== undefined) {
      await this.#readObject(pass, new ObjectFile(from.object, bucket, signal), from);
    }
    const queue: ObjectFile[] = [];
    let [room, waitingMs] = [S3_LIMITS.knownObjects - pass.known.size, Infinity];
    const pages = listed
      ? [{ objects: listed }]
      : bucket.list(this.options.prefix, from?.object.key, signal);
    for await (const { objects } of pages) {
      this.#noteWaiting(pass, objects);
      for (const object of objects) {
        const need = this.#isWanted(object) ? needOf(pass, object) : "nothing";
        if (need === "digest" && room-- <= 0) waitingMs = Math.min(waitingMs, object.timeMs);
        else if (need !== "nothing") queue.push(new ObjectFile(object, bucket, signal));
        if (queue.length > READ_AHEAD) await this.#readObject(pass, queue.shift()!, undefined);
      }
    }
    for (const file of queue) await this.#readObject(pass, file, undefined);
    await this.#push([]);
    this.#mark(pass);
    return waitingMs;
  }

  /** Objects are read in the order of their keys, so a later one can have waited longer. */
  #noteWaiting(pass: Pass, objects: readonly Listed[]): void {
    let oldestMs = Infinity;
    for (const object of objects.toReversed()) {
      if (!this.#isWanted(object) || needOf(pass, object) === "nothing") continue;
      oldestMs = Math.min(oldestMs, object.timeMs);
      this.#waitingSince.set(object, oldestMs);
    }
  }

  async #readObject(pass: Pass, file: ObjectFile, from: ListingCursor | undefined): Promise<void> {
    const { options: { scope, bucket }, run: { context: { status, clock } } } = this;
    const [{ object }, { size: knownCount }] = [file, pass.known];
    const name = `s3://${bucket}/${object.key}`;
    const metadata = [["bucket", bucket], ["key", object.key], ["file", name]] as const;
    const base = this.#number - BigInt(from?.offset ?? 0);
    let isStarted = from !== undefined;
    const isRepeat = !isStarted && this.#readKeys.onRead(object.key);
    const keys = this.#readKeys.copySums();
    let failure: string | undefined;
    try {
      const typing = this.#inputs?.typingOf(this.#toInputFile(object).name);
      const notices = noticesFor(status, name);
      const options = { ...this.options, follow: false, name: object.key, typing, notices };
      const reader = await openReader(
        file,
        { ...options, ...this.#columns.readOptions, offersItems: true, memory: this.run.memory },
        from?.detected || undefined,
      );
      const extend = this.#pathColumns.open(object.key, reader.pathTypes);
      await reader.skipTo(from?.offset ?? 0);
      for (let records; (records = await reader.read("final")).length > 0; isStarted = true) {
        if (isRepeat && !isStarted) this.#reportRepeat(pass, object, name);
        const { detected = "", mark } = reader;
        const positionAt = positionsIn({ scope, pass, keys }, { object, detected }, knownCount);
        const read = extend(
          records.toSourceRecords({ name, metadata, base, detected, positionAt }),
        );
        this.#number = base + BigInt(mark.offset);
        if (this.#gathered.length === 0) {
          this.run.progress?.setWaitingSince?.(this.#waitingSince.get(object) ?? object.timeMs);
        }
        if (object.size < SMALL_BYTES && mark.offset < SMALL_BYTES) this.#gather(read);
        else await this.#push(read);
        this.#reportProgress(file.readUpTo);
      }
      if (reader.waitsFor !== "") throw new ContentError(`ends before ${reader.waitsFor}`);
    } catch (error) {
      if (error instanceof DoubtError) {
        // The position stays before this object, or within it, until an option decides.
        await this.#push([]);
        throw new DecisionError(error.about(name));
      }
      if (error instanceof FileError) {
        failure = error.about(name).text;
        status.report({ kind: "error", ...error.data });
      } else if (!(error instanceof ObjectError)) throw error;
      else if (error.kind === "unreadable") failure = `${name} ${error.message}`;
      else {
        const when = isStarted ? "while it was read; its rest is missing" : "before it was read";
        const text = `${name} ${error.message} ${when}`;
        await status.report({ kind: "vanished", key: `${scope} ${digestOf(object)}`, text });
      }
    }
    if (object.timeMs > pass.upToMs) pass.known.add(digestOf(object));
    const place = { object, offset: undefined, detected: "" };
    const finishedCount = pass.known.size;
    const finishedPosition = (): Uint8Array =>
      encodePosition({ scope, pass, place, keys }, finishedCount);
    if (failure !== undefined) {
      this.#gather([{
        sequence: ++this.#number,
        error: failure,
        metadata: new Map(metadata),
        payload: Buffer.from(JSON.stringify({ bucket, key: object.key })),
        position: finishedPosition(),
      }]);
    }
    this.#finishedPosition = finishedPosition;
    if (this.#gathered.length === 0) this.#markFinished();
    this.#bytes.read += object.size;
    this.#reportProgress(0);
    const isFull = this.#gathered.length >= STEP_LIMITS.pushRecords / 2 ||
      this.#gatheredBytes >= STEP_LIMITS.pushBytes / 2;
    if (isFull || clock.monotonic() - this.#pushedAt >= GATHER_MS) await this.#push([]);
  }

  /** Call at the first record of an object whose key was read before. */
  #reportRepeat({ late }: Pass, object: Listed, name: string): void {
    const { context } = this.run;
    if (late.has(digestOf(object))) return;
    // The status names the last such object, and the log all of them.
    reportReadAgain(context.status, "object", { input: name, reason: "it was overwritten" });
  }

  #gather(records: SourceRecords): void {
    this.#finishedPosition = undefined;
    for (const record of records) {
      this.#gathered.push(record);
      this.#gatheredBytes += record.payload.length;
    }
  }

  /** Pushes the gathered records first. */
  async #push(records: SourceRecords): Promise<void> {
    const { run: { push, signal, context } } = this;
    const gathered = this.#gathered;
    [this.#gathered, this.#gatheredBytes] = [[], 0];
    if (gathered.length > 0) await push(gathered);
    this.#markFinished();
    if (records.length > 0) await push(records);
    this.#pushedAt = context.clock.monotonic();
    signal.throwIfAborted();
  }

  #markFinished(): void {
    if (this.#finishedPosition !== undefined) this.run.progress?.mark(this.#finishedPosition());
    this.#finishedPosition = undefined;
  }

  #mark(pass: Pass): void {
    const position = { scope: this.options.scope, pass, keys: this.#readKeys.copySums() };
    this.run.progress?.mark(encodePosition(position, pass.known.size));
  }

  #reportProgress(ofObject: number): void {
    const { read, total } = this.#bytes;
    this.run.context.status.setProgress(
      0,
      read + ofObject,
      total > read + ofObject ? total : read + ofObject,
    );
  }

  #reportMissed(count: number): void {
    if (count === 0) return;
    const { bucket, prefix } = this.options;
    this.run.context.status.report({
      kind: "warning",
      code: "input_missed",
      isEvent: true,
      key: `late ${this.#missedCount += count}`,
      text:
        `${count} objects below s3://${bucket}/${prefix} are not read: they have appeared long after ` +
        "their time of modification, or now fit match; copy them to new keys",
    });
  }
}

/** Outside the reader, where the closure would keep its buffers. */
function positionsIn(
  position: Position,
  place: Omit<ListingCursor, "offset">,
  knownCount: number,
): FileOrigin["positionAt"] {
  return ({ offset }) => encodePosition({ ...position, place: { ...place, offset } }, knownCount);
}

function isSame(a: Finished, b: Finished): boolean {
  return a.upToMs === b.upToMs && a.known.length === b.known.length &&
    (a.upToMs < 0 || a.match === b.match) &&
    a.sketch.sums.every((sum, i) => sum === b.sketch.sums[i]);
}
