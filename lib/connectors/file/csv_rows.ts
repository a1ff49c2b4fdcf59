/** The rows of a CSV file that a sink has written, as bytes. */
import { Buffer } from "node:buffer";
import { basename, dirname, join } from "@std/path";
import { RECORD_LIMITS } from "../../base/mod.ts";
import { formatValue } from "../../base/config/mod.ts";
import type { CsvOutput } from "../../steps/formats/csv_output.ts";
import { TargetError } from "../../steps/write_records.ts";
import { append, type LastLine, readFrom, syncFolder } from "../../steps/files/line_file.ts";

const [QUOTE, NEWLINE, RETURN] = [0x22, 0x0a, 0x0d];
const SCAN_BYTES = 256 * 1024;
const HEAD_BYTES = 4_096;
const REMEDY = "move the file away, or write to another path";

/** Follows the rows of a file to its last one. */
class RowScan {
  rowStart = 0;
  #at = 0;
  #state: "start" | "plain" | "quoted" | "closed" = "start";
  #width = 1;
  #headerWidth = 0;
  readonly #delimiter: number;

  constructor(delimiter: string) {
    this.#delimiter = delimiter.charCodeAt(0);
  }

  get isIncomplete(): boolean {
    return this.#state === "quoted" || this.#width < this.#headerWidth;
  }

  /** `onRowEnd` gets the index of each newline that ends a row, and the number of its values. */
  add(bytes: Uint8Array, onRowEnd?: (index: number, width: number) => void): void {
    for (let i = 0; i < bytes.length; i++) {
      const byte = bytes[i];
      if (this.#state === "quoted") this.#state = byte === QUOTE ? "closed" : "quoted";
      else if (byte === QUOTE && this.#state !== "plain") this.#state = "quoted";
      else if (byte === this.#delimiter) [this.#state, this.#width] = ["start", this.#width + 1];
      else if (byte !== NEWLINE) this.#state = "plain";
      else {
        onRowEnd?.(i, this.#width);
        this.#headerWidth ||= this.#width;
        [this.#state, this.#width, this.rowStart] = ["start", 1, this.#at + i + 1];
      }
    }
    this.#at += bytes.length;
  }
}

/** The parts of a file. None ends between a carriage return and its newline. */
async function* partsOf(file: Deno.FsFile): AsyncGenerator<Uint8Array> {
  for (let at = 0;;) {
    const bytes = await readFrom(file, at, SCAN_BYTES);
    if (bytes.length === 0) return;
    const part = bytes.length > 1 && bytes.at(-1) === RETURN ? bytes.subarray(0, -1) : bytes;
    at += part.length;
    yield part;
  }
}

type NewColumns = {
  readonly delimiter: string;
  /** What follows the old header, starting with the delimiter. */
  readonly names: string;
  /** Of the old and the new columns together. */
  readonly width: number;
};

/** The columns of a file; undefined if it is empty. Throws if they are not those of the options. */
export async function readHeader(
  file: Deno.FsFile,
  csv: CsvOutput,
): Promise<readonly string[] | undefined> {
  const scan = new RowScan(csv.delimiter);
  let [end, at] = [-1, 0];
  for (let count = HEAD_BYTES; end < 0 && at <= RECORD_LIMITS.payloadBytes; count *= 8) {
    const bytes = await readFrom(file, at, count);
    if (at === 0 && bytes.length === 0) return undefined;
    scan.add(bytes, (index) => end = end < 0 ? at + index : end);
    if (end >= 0 && at === 0) return checkHeader(bytes.subarray(0, end), csv);
    if (bytes.length < count) break;
    at += count;
  }
  if (end >= 0) return checkHeader(await readFrom(file, 0, end), csv);
  throw new TargetError(`does not start with a CSV header; ${REMEDY}`);
}

function checkHeader(bytes: Uint8Array, csv: CsvOutput): readonly string[] {
  const row = new TextDecoder().decode(bytes).replace(/\r$/, "");
  if (/^\[?\{"/.test(row)) throw new TargetError(`has JSON, not CSV; ${REMEDY}`);
  const [names, { columns }] = [csv.columnsOf(row), csv.options];
  if (columns === undefined || JSON.stringify(columns) === JSON.stringify(names)) return names;
  throw new TargetError(
    `has the header ${formatValue(row)}, which differs from columns; ${REMEDY}`,
  );
}

export async function findLastRow(file: Deno.FsFile, { delimiter }: CsvOutput): Promise<LastLine> {
  // Only the text before a line break says whether it is within quotes.
  const scan = new RowScan(delimiter);
  for await (const bytes of partsOf(file)) scan.add(bytes);
  return { start: scan.rowStart, state: scan.isIncomplete ? "cut" : "unknown" };
}

/**
 * Replaces the file, whose rows are complete and have the first `count` of the columns, by one with all. A crash
 * leaves one of the two.
 */
export async function addColumns(
  path: string,
  csv: CsvOutput,
  columns: readonly string[],
  count: number,
): Promise<void> {
  const names = csv.addedNames(columns.slice(count));
  const added = { delimiter: csv.delimiter, names, width: columns.length };
  const temporary = join(dirname(path), `.${basename(path)}.tmp`);
  // A link with this name must not be followed.
  await Deno.remove(temporary).catch(() => {});
  try {
    using file = await Deno.open(path);
    const { size, mode, uid, gid } = await file.stat();
    using copy = await Deno.open(temporary, { write: true, createNew: true, mode: 0o600 });
    await copyRows(file, copy, added);
    await Deno.chown(temporary, uid, gid).catch(() => {});
    if (mode !== null) await Deno.chmod(temporary, mode & 0o777);
    await copy.sync();
    if ((await Deno.stat(path)).size !== size) {
      throw new Error("was changed by another program while it got new columns");
    }
    await Deno.rename(temporary, path);
  } catch (error) {
    await Deno.remove(temporary).catch(() => {});
    throw error;
  }
  // Otherwise a power loss could bring the old file back, without the rows that follow.
  await syncFolder(path);
}

async function copyRows(
  file: Deno.FsFile,
  copy: Deno.FsFile,
  { delimiter, names, width }: NewColumns,
): Promise<void> {
  const scan = new RowScan(delimiter);
  const padding = Buffer.from(delimiter.repeat(width));
  let header: Uint8Array | undefined = Buffer.from(names);
  for await (const bytes of partsOf(file)) {
    const ends: (readonly [end: number, addition: Uint8Array])[] = [];
    scan.add(bytes, (newline, rowWidth) => {
      const end = bytes[newline - 1] === RETURN ? newline - 1 : newline;
      ends.push([end, header ?? padding.subarray(rowWidth)]);
      header = undefined;
    });
    let [parts, length, from]: [Uint8Array[], number, number] = [[], 0, 0];
    for (const [end, addition] of ends) {
      parts.push(bytes.subarray(from, end), addition);
      from = end;
      if ((length += addition.length) < SCAN_BYTES) continue;
      await append(copy, Buffer.concat(parts));
      [parts, length] = [[], 0];
    }
    await append(copy, Buffer.concat([...parts, bytes.subarray(from)]));
  }
}
