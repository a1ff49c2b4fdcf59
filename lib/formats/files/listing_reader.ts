/** Reads the files of a listing twice: the first pass finds their types and their errors, and the second their records. */
import type { Message } from "../../base/mod.ts";
import type { SourceRecords } from "../../model/record/mod.ts";
import { PermanentError, type ReadMemory, type SourceContext } from "../../steps/step.ts";
import { compressionOfBytes } from "../compression.ts";
import { ContentError, cutMessage, DoubtError, FileError } from "../file_text.ts";
import { blockFormatOf } from "../formats.ts";
import type { FileOrigin, ReadableFile } from "../input.ts";
import { PathColumns } from "../path_columns.ts";
import { noticesFor } from "../read_options.ts";
import { openReader } from "../record_reader.ts";
import { FileChangedError } from "../text_stream.ts";
import { ColumnGuard } from "../typing/column_guard.ts";
import { InputTables, type JobTyping } from "../typing/input_tables.ts";
import { hasTyping } from "../typing/typing.ts";
import type { ListedFile, Listing, ListingOptions } from "./listing.ts";

export type SurveyRules = JobTyping & {
  /** Whether the job has a list of loads, so that its next run continues within a file, and reads only what has failed. */
  readonly isListed: boolean;
  /** Whether a file that is cut must give no record. */
  readonly checksEnds: boolean;
};

export type FileRead = Pick<FileOrigin, "base" | "positionAt"> & {
  /** The offset at which reading starts. */
  readonly start: number;
  /** See `RecordReader.detected`. */
  readonly detected?: string | undefined;
  readonly memory?: ReadMemory | undefined;
};

export type ReadRecords = {
  readonly records: SourceRecords;
  readonly detected: string;
  /** The stored bytes of the file that are read so far. */
  readonly readBytes: number;
};

/** Files whose first request is made while an earlier one is read. */
const READ_AHEAD = 8;
/** Such a file has bytes also without rows. Spark writes empty parts, though. */
const HAS_HEADER = /(^|\/)(?!part-)[^/]*\.(csv|tsv|xlsx|xlsm|parquet|avro)(\.gz|\.zst)?$/i;
const EMPTY = "is empty, without even a header; fetch it again, or remove it";

export class ListingReader {
  /** Set by `survey` if an option names or types the columns. */
  tables: InputTables | undefined;
  readonly #pathColumns: PathColumns;
  readonly #columns: ColumnGuard;

  constructor(
    private readonly options: ListingOptions,
    private readonly listing: Listing,
    private readonly context: SourceContext,
    private readonly signal: AbortSignal,
  ) {
    this.#pathColumns = new PathColumns(options, context.status);
    this.#columns = new ColumnGuard(options, context);
    for (const { path, size } of listing.files) if (size > 0) this.#pathColumns.note(path);
  }

  /** Has later files compared with the columns of one that an earlier run has loaded. */
  async startAfter(file: ListedFile): Promise<void> {
    if (!this.#columns.wants(file.path)) return;
    await this.#columns.startWith({ name: file.path, use: (read) => useFile(file, read) });
  }

  /** Returns the errors of the files that cannot be read. If there are any, survey the others again. Throws PermanentError. */
  async survey(
    files: readonly ListedFile[],
    rules: SurveyRules,
  ): Promise<Map<ListedFile, Message>> {
    const { errors, doubted } = await this.#surveyInOrder(files, rules);
    // The first file sets the columns. If most others do not fit them, that file can be an error page, so they get to go first.
    const lead = doubted.length - (files.length - errors.size) +
      (this.tables?.hasOneColumn ? 1 : 0);
    if (rules.keptTypes !== undefined || doubted.length === 0 || lead <= 0) return errors;
    const other = await this.#surveyInOrder([...new Set([...doubted, ...files])], rules);
    const isBetter = other.errors.size > 0 && other.errors.size <= errors.size &&
      !other.errors.has(doubted[0]!);
    return isBetter ? other.errors : errors;
  }

  /** `doubted`: the failed files that an option could let pass, such as those that lack a column. */
  async #surveyInOrder(
    files: readonly ListedFile[],
    rules: SurveyRules,
  ): Promise<{ errors: Map<ListedFile, Message>; doubted: ListedFile[] }> {
    const { options, listing: { arePages = false }, context } = this;
    const doubted: ListedFile[] = [];
    const tables = this.tables = hasTyping(options)
      ? new InputTables({ ...options, arePages }, context, rules)
      : undefined;
    const errors = new Map<ListedFile, Message>();
    for (
      const file of tables || rules.checksEnds || context.mode.job?.isDryRun ? inTurn(files) : []
    ) {
      try {
        await useFile(file, (content) => this.#surveyFile(file, content, rules));
      } catch (error) {
        errors.set(file, describeFileError(file, error));
        if (error instanceof DoubtError) doubted.push(file);
        // The option that decides a doubt holds for all files, and the next run would repeat the others.
        if (!(error instanceof DoubtError) || rules.isListed) continue;
        tables?.report();
        throw new PermanentError(errors.get(file));
      }
    }
    if (errors.size === 0) tables?.findTypes();
    return { errors, doubted };
  }

  /** Throws an error for `describeFileError`. */
  async *read(
    file: ListedFile,
    { start, detected, memory, ...origin }: FileRead,
  ): AsyncGenerator<ReadRecords> {
    const { path: name, metadata } = file;
    using content = await file.open();
    const reader = await openReader(content, {
      ...this.options,
      ...this.#columns.readOptions,
      name,
      typing: this.tables?.typingOf(name),
      notices: noticesFor(this.context.status, name),
      memory,
      offersItems: true,
    }, detected);
    const extend = this.#pathColumns.open(name, reader.pathTypes);
    await reader.skipTo(start);
    for (let found; (found = await reader.read(this.listing.ending ?? "final")).length > 0;) {
      const { detected = "", mark, isPlain } = reader;
      const records = extend(
        found.toSourceRecords({ ...origin, name, ...metadata && { metadata }, detected }),
      );
      yield { records, detected, readBytes: isPlain ? mark.offset : content.readUpTo ?? 0 };
    }
    const { waitsFor, mark } = reader;
    if (waitsFor !== "") throw new ContentError(`line ${mark.lineBreaks + 1} lacks ${waitsFor}`);
  }

  async #surveyFile(
    { path: name, size }: ListedFile,
    content: ReadableFile,
    rules: SurveyRules,
  ): Promise<void> {
    const { options, signal, listing } = this;
    const isOneOfMany = rules.isListed || listing.files.length > 1;
    const hasHeader = options.columns === undefined && options.header !== false &&
      HAS_HEADER.test(name);
    const needsHeader = isOneOfMany && hasHeader;
    if (size === 0 && needsHeader) throw new FileError(cutMessage(EMPTY));
    const end = rules.checksEnds && size > 0 ? await judgeEnd(content, size, options) : "sound";
    const refusesOpenEnd = end === "open" ? "line" : rules.isListed ? "value" : undefined;
    const isReadWhole = await this.tables?.add(name, content, { signal, refusesOpenEnd });
    if (needsHeader && this.tables?.isEmpty(name)) throw new FileError(cutMessage(EMPTY));
    // A dry run has no second pass in which a file could fail.
    if (isReadWhole || (end === "sound" && !this.context.mode.job?.isDryRun)) return;
    const hidesRows = this.context.feedsMask?.();
    const reader = await openReader(content, {
      ...options,
      name,
      signal,
      refusesOpenEnd,
      hidesRows,
      offersItems: true,
    });
    while ((await reader.read("final")).length > 0) signal.throwIfAborted();
  }
}

/** Yields the files, and fetches the next ones meanwhile. */
export function* inTurn(files: readonly ListedFile[]): Generator<ListedFile> {
  for (const [i, file] of files.entries()) {
    for (const next of files.slice(i, i + READ_AHEAD)) next.prefetch?.();
    yield file;
  }
}

export async function useFile<T>(
  file: ListedFile,
  read: (content: ReadableFile) => Promise<T>,
): Promise<T> {
  using content = await file.open();
  return await read(content);
}

/** Returns the message for an error that concerns only this file. Throws any other error. */
export function describeFileError({ path }: ListedFile, error: unknown): Message {
  const about = { subject: path, failureKind: "input_file" } as const;
  if (error instanceof FileError) return { ...about, ...error.about(path) };
  if (!(error instanceof FileChangedError)) throw error;
  return { ...about, text: `${path} has changed while it was read; run the job again` };
}

/**
 * Says where a cut would show. A `sound` file fails before its first record, or ends with a whole line. Otherwise only
 * reading all of it tells, and the last line of an `open` one has no line break.
 */
async function judgeEnd(
  content: ReadableFile,
  size: number,
  { items }: ListingOptions,
): Promise<"sound" | "open" | "hidden"> {
  const head = await content.read(0, 64);
  const blocks = blockFormatOf(head);
  if (blocks !== undefined) return blocks === "avro" ? "hidden" : "sound";
  if (
    items || compressionOfBytes(head) ||
    /^[\s\0\xbb\xbf\xef\xfe\xff]*\[/.test(head.toString("latin1"))
  ) return "hidden";
  // In UTF-16, a NUL follows the line break.
  return /[\r\n]\0?$/.test((await content.read(Math.max(0, size - 2), 2)).toString("latin1"))
    ? "sound"
    : "open";
}
