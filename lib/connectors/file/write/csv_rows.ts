/** The rows of a CSV file to which a sink appends, as bytes. */
import { Buffer, isAscii, isUtf8 } from "node:buffer";
import type { Timers } from "../../../base/mod.ts";
import { basename, dirname, join } from "../../../base/paths/mod.ts";
import { retryWhileBusy } from "../../../formats/files/busy_file.ts";
import { append, type LastLine, readFrom, syncFolder } from "../../../formats/files/line_file.ts";

const [QUOTE, NEWLINE, RETURN] = [0x22, 0x0a, 0x0d];
const SCAN_BYTES = 256 * 1024;
/** The encoding of a file is checked in at most this many bytes. */
const ENCODING_BYTES = 64 * SCAN_BYTES;

/** `headerStart`: in bytes. What comes before it is no row. */
type RowLayout = { readonly delimiter: string; readonly headerStart: number };

/** Follows the rows of a file to its last one. */
class RowScan {
  rowStart = 0;
  #at = 0;
  #state: "start" | "plain" | "quoted" | "closed" = "start";
  #width = 1;
  #headerWidth = 0;
  readonly #delimiter: number;
  readonly #headerStart: number;

  constructor({ delimiter, headerStart }: RowLayout) {
    this.#delimiter = delimiter.charCodeAt(0);
    this.rowStart = this.#headerStart = headerStart;
  }

  get isInQuotes(): boolean {
    return this.#state === "quoted";
  }

  get isIncomplete(): boolean {
    return this.isInQuotes || this.#width < this.#headerWidth;
  }

  /** `onRowEnd` gets the index of each newline that ends a row, and the number of its values. */
  add(bytes: Uint8Array, onRowEnd?: (index: number, width: number) => void): void {
    for (let i = Math.max(0, this.#headerStart - this.#at); i < bytes.length; i++) {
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

type NewColumns = RowLayout & {
  /** What follows the old header, starting with the delimiter. */
  readonly names: string;
  /** Of the old and the new columns together. */
  readonly width: number;
};

export async function findLastRow(
  file: Deno.FsFile,
  layout: RowLayout,
): Promise<LastLine & { readonly isInQuotes: boolean }> {
  // Only the text before a line break says whether it is within quotes.
  const scan = new RowScan(layout);
  for await (const bytes of partsOf(file)) scan.add(bytes);
  const { rowStart: start, isIncomplete, isInQuotes } = scan;
  return { start, state: isIncomplete ? "cut" : "unknown", isInQuotes };
}

/** Whether the first characters outside ASCII are not UTF-8. A later line can be one that a crash has cut. */
export async function hasOlderEncoding(file: Deno.FsFile): Promise<boolean> {
  for (let at = 0; at < ENCODING_BYTES; at += SCAN_BYTES) {
    const bytes = await readFrom(file, at, SCAN_BYTES);
    if (bytes.length === 0) break;
    if (isAscii(bytes)) continue;
    // The part can end within a character.
    const more = await readFrom(file, at + bytes.length, 3);
    const [first = ""] = /[\x80-\xff]+/.exec(Buffer.concat([bytes, more]).toString("latin1")) ?? [];
    return !isUtf8(Buffer.from(first, "latin1"));
  }
  return false;
}

/** Replaces the file, whose rows are complete, by one with more columns. A crash leaves one of the two. */
export async function addColumns(path: string, added: NewColumns, timers: Timers): Promise<void> {
  const temporary = join(dirname(path), `.${basename(path)}.tmp`);
  // A link with this name must not be followed.
  await Deno.remove(temporary).catch(() => {});
  try {
    const size = await writeWider(path, temporary, added);
    await retryWhileBusy(timers, async () => {
      if ((await Deno.stat(path)).size !== size) {
        throw new Error("was changed by another program while it got new columns");
      }
      await Deno.rename(temporary, path);
    });
  } catch (error) {
    await Deno.remove(temporary).catch(() => {});
    throw error;
  }
  // Otherwise a power loss could bring the old file back, without the rows that follow.
  await syncFolder(path);
}

/** Returns the size that the file at `path` had. Both files are closed afterwards. */
async function writeWider(path: string, temporary: string, added: NewColumns): Promise<number> {
  using file = await Deno.open(path);
  const { size, mode, uid, gid } = await file.stat();
  using copy = await Deno.open(temporary, { write: true, createNew: true, mode: 0o600 });
  await copyRows(file, copy, added);
  await Deno.chown(temporary, uid, gid).catch(() => {});
  if (mode !== null) await Deno.chmod(temporary, mode & 0o777);
  await copy.sync();
  return size;
}

async function copyRows(
  file: Deno.FsFile,
  copy: Deno.FsFile,
  added: NewColumns,
): Promise<void> {
  const { delimiter, names, width } = added;
  const scan = new RowScan(added);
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
