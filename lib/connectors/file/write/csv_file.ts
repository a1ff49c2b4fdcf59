/** A CSV file to which a sink appends. Other programs can have written it, and can replace it at any time. */
import { Buffer, isAscii } from "node:buffer";
import { formatValue } from "../../../base/config/mod.ts";
import { RECORD_LIMITS } from "../../../base/mod.ts";
import type { RecordList } from "../../../model/record/mod.ts";
import {
  type FileWriters,
  readFrom,
  repairEnd,
  repairOpenQuote,
} from "../../../formats/files/line_file.ts";
import type { CsvOutput } from "../../../formats/csv/csv_output.ts";
import { inSlices } from "../../../steps/in_slices.ts";
import { type SinkContext, startsAfresh, type StepResult } from "../../../steps/step.ts";
import { TargetError } from "../../../steps/write_records.ts";
import { columnsOf, type CsvDialect, detectDialect, REMEDY } from "./csv_dialect.ts";
import { addColumns, findLastRow, hasOlderEncoding } from "./csv_rows.ts";

const HEAD_BYTES = 64 * 1_024;
const BYTE_ORDER_MARK = "\ufeff";

/** `added` is set if the file lacks columns. */
export type Lines = {
  readonly lines: Uint8Array;
  readonly results: readonly StepResult[];
  readonly added?: { readonly columns: readonly string[]; readonly oldCount: number };
};

type Known = {
  /** The start of the file, up to the line break after its header. */
  readonly start: Buffer;
  readonly dialect: CsvDialect;
  /** Writes in that dialect. */
  readonly csv: CsvOutput;
  isUtf8?: boolean;
};

export class CsvFile {
  #known: Known | undefined;

  /** `own` writes a new file. */
  constructor(
    private readonly own: CsvOutput,
    private readonly writers: FileWriters,
    private readonly context: SinkContext,
  ) {}

  /** Ends the last row. Returns a warning. Throws TargetError, before any change, for a file that it cannot follow. */
  async repair(file: Deno.FsFile, path: string): Promise<string | undefined> {
    const { dialect } = await this.#inspect(file) ?? {};
    const { delimiter = this.own.delimiter, headerStart = 0, lineEnd = "\n" } = dialect ?? {};
    const findLast = () => findLastRow(file, { delimiter, headerStart });
    // Such a job does not write a row of an earlier run again.
    const keepsLast = startsAfresh(this.context.mode);
    const findEnd = async () => {
      const last = await findLast();
      return keepsLast && !last.isInQuotes ? { ...last, state: "kept" as const } : last;
    };
    return await repairEnd(file, path, findEnd, lineEnd) ??
      await repairOpenQuote(file, path, findLast);
  }

  /** Throws the TargetError that rows with these fields would meet. It changes nothing. */
  async check(file: Deno.FsFile, fields: readonly string[]): Promise<void> {
    const known = await this.#inspect(file);
    if (known === undefined) return;
    const header = columnsOf(known.dialect, known.csv);
    const names = new Set(header.map(foldName));
    const isMatched = fields.some((field) => names.has(foldName(field)));
    if (isMatched || fields.length === 0 || this.own.options.columns !== undefined) return;
    this.#refuseUnmatched(header, fields);
  }

  /** `first`: the columns with which a new file starts. Throws TargetError. */
  async toLines(
    records: RecordList,
    file: Deno.FsFile,
    first: readonly string[] | undefined,
  ): Promise<Lines> {
    const known = await this.#inspect(file);
    if (known === undefined && (await file.stat()).size > 0) {
      throw new TargetError(`does not start with a CSV header; ${REMEDY}`);
    }
    const csv = known?.csv ?? this.own;
    const header = known && columnsOf(known.dialect, csv);
    const { columns, rows: lines, results, isMatched } = await inSlices(
      this.context,
      csv.toRows(records, header ?? first),
    );
    if (header === undefined) {
      if (lines.length === 0) return { lines, results };
      this.writers.hasRows = true;
      return { lines: Buffer.concat([Buffer.from(csv.headerOf(columns)), lines]), results };
    }
    if (csv.options.byteOrderMark && !known?.start.toString().startsWith(BYTE_ORDER_MARK)) {
      this.#warnOfMissingMark();
    }
    const added = columns.slice(header.length);
    if (!isMatched && added.length > 0) this.#refuseUnmatched(header, added);
    if (known !== undefined && !(isAscii(lines) && isAscii(Buffer.from(added.join())))) {
      await checkEncoding(file, known);
    }
    this.writers.hasRows ||= lines.length > 0;
    if (added.length === 0) return { lines, results };
    return { lines, results, added: { columns, oldCount: header.length } };
  }

  /** Adds the new columns of the last lines to the file. */
  async addColumns(path: string, { columns, oldCount }: Required<Lines>["added"]): Promise<void> {
    const { csv, dialect } = this.#known as Known;
    const added = columns.slice(oldCount);
    const wider = { ...dialect, names: csv.addedNames(added), width: columns.length };
    await addColumns(path, wider, this.context.timers);
    this.context.status.report({
      kind: "note",
      text: `${path}: added the ${added.length === 1 ? "column" : "columns"} ${listOf(added)}`,
    });
  }

  #warnOfMissingMark(): void {
    const text =
      "rows were appended to a file without a byte order mark, which only a new file gets";
    this.context.status.report({
      kind: "warning",
      code: "target_layout",
      key: "byte order mark",
      text,
    });
  }

  /** On a node, records of any kind can follow each other. */
  #refuseUnmatched(header: readonly string[], fields: readonly string[]): void {
    if (this.writers.hasRows || !startsAfresh(this.context.mode)) return;
    throw new TargetError(
      `has the columns ${listOf(header)}, but the input has only others: ${listOf(fields)}; ` +
        `rename them in one of the two, ${REMEDY}`,
    );
  }

  /** Undefined if the file has no whole header. */
  async #inspect(file: Deno.FsFile): Promise<Known | undefined> {
    const known = this.#known;
    if (known?.start.equals(await readFrom(file, 0, known.start.length))) return known;
    this.#known = undefined;
    for (let count = HEAD_BYTES;; count *= 8) {
      const bytes = await readFrom(file, 0, count);
      if (bytes.length === 0) return undefined;
      const head = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
      const isWhole = head.length < count;
      const dialect = detectDialect(head, isWhole, this.own);
      if (dialect === undefined && !isWhole && count <= RECORD_LIMITS.payloadBytes) continue;
      if (dialect === undefined) return undefined;
      const start = Buffer.from(head.subarray(0, dialect.headerEnd + 1));
      const found = { start, dialect, csv: this.own.forFile(dialect) };
      // A header without a line break can still grow.
      return dialect.headerEnd < head.length ? this.#known = found : found;
    }
  }
}

async function checkEncoding(file: Deno.FsFile, known: Known): Promise<void> {
  known.isUtf8 ||= !await hasOlderEncoding(file);
  if (known.isUtf8) return;
  throw new TargetError(
    `is not UTF-8, and the new rows have characters outside ASCII; convert it to UTF-8, ${REMEDY}`,
  );
}

function foldName(name: string): string {
  return name.trim().toLowerCase();
}

function listOf(names: readonly string[]): string {
  const shown = names.slice(0, 10).map((name) => formatValue(name)).join(", ");
  return names.length > 10 ? `${shown} and ${names.length - 10} more` : shown;
}
