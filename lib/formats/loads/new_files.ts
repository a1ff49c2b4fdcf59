/** Reads what the list of loads lacks of the files or objects of a source. */
import { toSlashes } from "../../base/paths/mod.ts";
import { adviceOf } from "../../steps/advice.ts";
import type { FileLoad } from "../../steps/loads.ts";
import {
  type EarlierProgress,
  type FileIncrement,
  type PartitionRead,
  PermanentError,
  type StepContext,
} from "../../steps/step.ts";
import { ContentError, DoubtError, FileError } from "../file_text.ts";
import { type WholeOptions } from "../files/whole_files.ts";
import { columnsInPath } from "../hive_paths.ts";
import type { ReadableFile } from "../input.ts";
import { PathColumns } from "../path_columns.ts";
import { noticesFor } from "../read_options.ts";
import { openReader } from "../record_reader.ts";
import { FileChangedError } from "../text_stream.ts";
import { ColumnGuard } from "../typing/column_guard.ts";
import { type InputFile, InputTables } from "../typing/input_tables.ts";
import { hasTyping } from "../typing/typing.ts";
import { tableNameOf } from "../typing/names.ts";
import { ArchivedError, pushArchived } from "./archived_files.ts";
import { findMarks, readContent } from "./content.ts";
import { addFilePart, encodeMark } from "./file_parts.ts";
import { givenUp, type ListedFile } from "./listed_file.ts";
import { matchFiles } from "./match_files.ts";
import { planFiles, type PlannedFile } from "./plan_files.ts";

export type Listing = {
  /** In the order of their names. */
  readonly files: readonly ListedFile[];
  /** The checksum of the options that decide which lines are dead letters. */
  readonly optionsChecksum: number;
  /** Whether the first run skips what the files have. */
  readonly skipsExisting?: boolean;
  /** Whether an unreadable file is a dead letter, if the others are read. Otherwise it is an error. */
  readonly rejectsFiles?: boolean;
  /** See `MatchRules`. */
  readonly nameKey?: (name: string) => string;
  /** Is called if there are no files. */
  onEmpty(hasLoaded: boolean): void;
  convert(earlier: EarlierProgress): readonly FileLoad[];
};

/** The reader of new files outlives a run of its source, so that reading continues after an outage. */
export class NewFiles {
  readonly #inputs: InputTables | undefined;
  readonly #pathColumns: PathColumns;
  readonly #columns: ColumnGuard;
  /** The files that are not read to their end yet, the next one last. */
  #queue: PlannedFile[] | undefined;
  /** The end of the last record that was pushed of the next file. */
  #pushed: number | undefined;
  /** The errors of the new objects that cannot be fetched, until their dead letters are pushed. */
  readonly #archived = new Map<ListedFile, string>();
  #listing: Listing | undefined;
  #doneBytes = 0;
  #totalBytes = 0;

  constructor(
    private readonly options: WholeOptions,
    private readonly context: StepContext,
    private readonly increment: FileIncrement,
  ) {
    this.#inputs = hasTyping(options) ? new InputTables(options, context) : undefined;
    this.#pathColumns = new PathColumns(options, context.status);
    this.#columns = new ColumnGuard(options, context);
  }

  async read(list: () => Promise<Listing>, read: PartitionRead): Promise<void> {
    const queue = this.#queue ??= (await this.#plan(await list(), read.signal)).reverse();
    for (let next; (next = queue.at(-1)) !== undefined; queue.pop()) {
      await this.#load(next, read);
      this.#pushed = undefined;
    }
    for (const [file, error] of this.#archived) {
      await pushArchived(file, error, this.increment, read);
      this.#archived.delete(file);
    }
  }

  async #plan(listing: Listing, signal: AbortSignal): Promise<PlannedFile[]> {
    const { options, increment, context: { status } } = this;
    let isConverted = false;
    const loads = await increment.open((earlier) => {
      isConverted = true;
      return listing.convert(earlier);
    });
    this.#listing = listing;
    if (listing.files.length === 0) listing.onEmpty(loads.length > 0);
    const { empty = [], filled = [] } = Object.groupBy(
      listing.files,
      (it) => it.size ? "filled" : "empty",
    );
    const rules = {
      hasKey: increment.rules.key.length > 0,
      hasAppend: increment.rules.checks === "none",
      readsReplaced: increment.rules.dropsRepeats,
      skipsAll: listing.skipsExisting === true && increment.isFirstRun,
      hasFileColumn: Boolean(options.fileColumn) || increment.rules.readsFileNames,
      scopeOf: (name: string) => scopeOf(name, options),
      nameKey: listing.nameKey,
    };
    const optionsOf = ({ path }: ListedFile) => ({ ...options, name: path, signal });
    const unreadable = new Set<string>();
    this.#archived.clear();
    const matches = await matchFiles(filled, loads, rules, {
      readContent: (file) =>
        useFile(file, (it) => readContent(it, optionsOf(file))).catch((error: unknown) => {
          if (error instanceof ArchivedError) return void this.#archived.set(file, error.message);
          unreadable.add(file.name);
          return void this.#skip(file, error);
        }),
      findMarks: (file, marks) => useFile(file, (it) => findMarks(it, optionsOf(file), marks)),
    });
    const facts = {
      matches,
      loads: loads.filter(({ name }) => !unreadable.has(name)),
      optionsChecksum: listing.optionsChecksum,
      advice: adviceOf(this.context.mode),
    };
    const planned = await planFiles(facts, increment, status);
    if (rules.skipsAll) { for (const { load } of planned) increment.put(load); }
    const due = planned.filter(({ load }) => !load.isComplete);
    for (const { file, load, start } of due) {
      const action = start > 0 ? "continued" : load.rows > 0 ? "reread" : "new";
      increment.addResult({ name: file.path, action });
    }
    for (const { path } of this.#archived.keys()) {
      increment.addResult({ name: path, action: "failed" });
    }
    this.#totalBytes = due.reduce((sum, { file }) => sum + file.size, 0);
    for (const { path } of filled) this.#pathColumns.note(path);
    const [first] = due.length > 0 ? matches.filter(({ load }) => load.isComplete) : [];
    if (first !== undefined && this.#columns.wants(first.file.path)) {
      await this.#columns.startWith({ name: first.file.path, use: first.file.use });
    }
    // 0.5.0 kept no types, and found them in all files at each run.
    const surveyed = isConverted && this.#lacksKeptTypes()
      ? filled.filter((file) => !this.#archived.has(file))
      : due.map(({ file }) => file);
    await this.#declare([...surveyed, ...empty], signal);
    return planned;
  }

  #lacksKeptTypes(): boolean {
    const { mode: { job }, pipelineId, stageId } = this.context;
    return this.options.detectTypes === true &&
      job?.keptTypes?.(pipelineId, stageId)?.earlier === undefined;
  }

  async #declare(files: readonly ListedFile[], signal: AbortSignal): Promise<void> {
    const { mode: { job }, pipelineId, stageId } = this.context;
    const inputs = files.map((file): InputFile => {
      return { name: file.path, version: "", use: (read) => useFile(file, read) };
    });
    if (this.#inputs && inputs.length > 0) return await this.#inputs.survey(inputs, signal);
    // A run without new files still has the sink look at its target.
    await job?.declare?.(pipelineId, stageId, { tables: [] });
    await job?.waitForStart?.();
  }

  async #load(planned: PlannedFile, read: PartitionRead): Promise<void> {
    const { increment } = this;
    const { file, load } = planned;
    const { id } = load;
    if (load.isComplete) return void increment.addPart({ id, count: 0, onSettled: () => load });
    if (this.#pushed === undefined) increment.put(load, planned.start);
    this.#pushed ??= planned.start;
    try {
      await useFile(file, (content) => this.#push(planned, content, read));
    } catch (error) {
      this.#skip(file, error);
      if (!this.#archived.has(file)) {
        return void increment.addPart({ id, count: 0, onSettled: givenUp });
      }
    }
    increment.addPart({ id, count: 0, onSettled: (it) => ({ ...it, isComplete: true }) });
    this.#doneBytes += file.size;
  }

  /** Throws the error, unless the other files can be read without this one. With types, they all decide together. */
  #skip(file: ListedFile, error: unknown): void {
    if (this.#inputs !== undefined || !(error instanceof UnreadableError)) throw error;
    if (this.#listing?.rejectsFiles && !(error.cause instanceof DoubtError)) {
      this.#archived.set(file, error.message);
    } else this.increment.addError(this.context.redact?.(error.message) ?? error.message);
  }

  async #push(
    { file: { path: name, metadata }, load, skipped }: PlannedFile,
    content: ReadableFile,
    { push, signal, memory }: PartitionRead,
  ): Promise<void> {
    const { status } = this.context;
    const typing = this.#inputs?.typingOf(name);
    const notices = noticesFor(status, name);
    const options = {
      ...this.options,
      ...this.#columns.readOptions,
      name,
      typing,
      notices,
      memory,
      offersItems: true,
    };
    const reader = await openReader(content, options, load.detected || undefined);
    const extend = this.#pathColumns.open(name, reader.pathTypes);
    let start = this.#pushed ?? 0;
    await reader.skipTo(start);
    for (let found; (found = await reader.read("final")).length > 0;) {
      const { detected = "", mark, isPlain } = reader;
      const origin = {
        name,
        ...metadata && { metadata },
        base: 0n,
        detected,
        positionAt: encodeMark,
      };
      const records = extend(found.toSourceRecords(origin));
      const { optionsChecksum = 0 } = this.#listing ?? {};
      const part = { id: load.id, records, start, skipped, detected, optionsChecksum };
      await push(addFilePart(part, this.increment.addPart));
      start = this.#pushed = Number(records.at(-1)?.sequence);
      signal.throwIfAborted();
      status.setProgress(0, this.#doneBytes + (isPlain ? mark.offset : 0), this.#totalBytes);
    }
    const { waitsFor, mark } = reader;
    if (waitsFor !== "") throw new ContentError(`line ${mark.lineBreaks + 1} lacks ${waitsFor}`);
  }
}

class UnreadableError extends PermanentError {}

/** Throws UnreadableError if the file is damaged or gone. */
function useFile<T>(file: ListedFile, read: (content: ReadableFile) => Promise<T>): Promise<T> {
  return file.use(read).catch((error: unknown) => {
    if (error instanceof FileError) {
      throw Object.assign(new UnreadableError(error.about(file.path)), { cause: error });
    }
    if (!(error instanceof FileChangedError)) throw error;
    throw new UnreadableError(`${file.path} has changed while it was read; run the job again`);
  });
}

/** The tables of a workbook have the names of its sheets. */
function scopeOf(name: string, { tables, partitions }: WholeOptions): string {
  const table = tables && !/\.xls.$/i.test(name) ? tableNameOf(name) : "";
  return partitions === false || !name.includes("=")
    ? table
    : `${table} ${[...columnsInPath(toSlashes(name))]}`;
}
