/** How the bytes of a file become records. */
import { Buffer } from "node:buffer";
import { decodeString } from "../../protobuf/mod.ts";
import { csvObject, parseCsvRow } from "../csv.ts";
import { RecordError } from "../record.ts";
import { StepUnavailableError } from "../step.ts";

const [NEWLINE, RETURN, SPACE, QUOTE] = [0x0a, 0x0d, 0x20, 0x22];

export type FilePayload = {
  readonly payload: Uint8Array;
  /** Why the payload is the line as it was, and not JSON. */
  readonly error?: string;
};

/** Splits a file into records, and decodes them. */
export interface FileFormat {
  /** Position behind the record that starts at `start`; -1 if its end is not in `bytes`. */
  findEnd(bytes: Uint8Array, start: number): number;
  /** Whether the first record holds the names of the columns. */
  readonly hasHeader: boolean;
  /** `line` has no newline. `header`: the first record if the format has a header. */
  decoder(header: Uint8Array): (line: Uint8Array) => FilePayload;
}

/** A record per line, taken over as it is. */
export const JSON_LINES: FileFormat = {
  findEnd: findNewline,
  hasHeader: false,
  decoder: () => (payload) => ({ payload }),
};

export const TEXT_LINES: FileFormat = {
  findEnd: findNewline,
  hasHeader: false,
  decoder: () => (line) => decodeLine(line, (text) => `{"line":${JSON.stringify(text)}}`),
};

/** Without `columns`, the first row names them. */
export function csvRows(delimiter: string, columns: readonly string[] | undefined): FileFormat {
  return {
    findEnd: (bytes, start) => findRowEnd(bytes, start, delimiter.charCodeAt(0)),
    hasHeader: columns === undefined,
    decoder: (header) => {
      const names = columns ?? parseHeader(header, delimiter);
      return (line) => decodeLine(line, (row) => csvObject(names, parseCsvRow(row, delimiter)));
    },
  };
}

function decodeLine(line: Uint8Array, toJson: (text: string) => string): FilePayload {
  try {
    return { payload: Buffer.from(toJson(decodeString(line))) };
  } catch (error) {
    return { payload: line, error: (error as Error).message };
  }
}

function parseHeader(header: Uint8Array, delimiter: string): readonly string[] {
  const names = parseHeaderRow(header, delimiter).map((name) => name.trim());
  const problem = headerProblem(names);
  if (problem !== undefined) throw new StepUnavailableError(`first row: ${problem}`);
  return names;
}

function headerProblem(names: readonly string[]): string | undefined {
  const other = names.length === 1 ? /[;\t|]/.exec(names[0]!)?.[0] : undefined;
  if (other !== undefined) {
    return `only one column, named ${names[0]}; set delimiter: ${JSON.stringify(other)}`;
  }
  const duplicate = names.find((name, i) => name === "" || names.indexOf(name) !== i);
  if (duplicate === undefined) return undefined;
  const problem = duplicate === "" ? "a column has no name" : `two columns are named ${duplicate}`;
  return `${problem}; name the columns with the option columns`;
}

function parseHeaderRow(header: Uint8Array, delimiter: string): readonly string[] {
  try {
    return parseCsvRow(decodeString(header), delimiter);
  } catch (error) {
    if (error instanceof RecordError) throw new StepUnavailableError(`first row: ${error.message}`);
    throw new StepUnavailableError("the first row is not UTF-8; convert the file to UTF-8");
  }
}

function findNewline(bytes: Uint8Array, start: number): number {
  return bytes.indexOf(NEWLINE, start) + 1 || -1;
}

/** Rows can have newlines within quotes, which count only at the beginning of a value. */
function findRowEnd(bytes: Uint8Array, start: number, delimiter: number): number {
  const newline = bytes.indexOf(NEWLINE, start);
  if (newline < 0) return -1;
  if (!bytes.subarray(start, newline).includes(QUOTE)) return newline + 1;
  let state: "start" | "unquoted" | "quoted" | "closed" = "start";
  for (let at = start; at < bytes.length; at++) {
    const byte = bytes[at];
    if (byte === QUOTE) {
      if (state === "quoted") state = "closed";
      // A doubled quote within quotes closes and opens them again.
      else if (state !== "unquoted") state = "quoted";
    } else if (state === "quoted") continue;
    else if (byte === NEWLINE) return at + 1;
    else state = byte === delimiter ? "start" : "unquoted";
  }
  return -1;
}

/** Whether lines end with CR alone. One at the very end may still be followed by LF. */
export function hasOnlyReturns(bytes: Uint8Array): boolean {
  return !bytes.includes(NEWLINE) && bytes.subarray(0, -1).includes(RETURN);
}

/** Whether it has nothing but spaces. */
export function isBlank(line: Uint8Array): boolean {
  return line.every((byte) => byte === SPACE);
}

/** Without the newline. */
export function trimNewline(line: Uint8Array): Uint8Array {
  let end = line.length;
  if (line[end - 1] === NEWLINE) end--;
  if (line[end - 1] === RETURN) end--;
  return line.subarray(0, end);
}
