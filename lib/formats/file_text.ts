/** What the formats of files have in common. They are pure: they get a part of a file and cut it. */
import { Buffer, isAscii, isUtf8 } from "node:buffer";
import { type Message, MessageError } from "../base/mod.ts";
import {
  type CellReader,
  Layout,
  quoteString,
  RecordError,
  type TextRow,
  Utf8Text,
} from "../model/record/mod.ts";
import type { SkipReason } from "./skipped_rows.ts";
import type { LinePattern } from "./typing/pattern_chain.ts";
import type { TableLabel } from "./typing/typing.ts";

/** What can follow a part of a file. */
export type Ending =
  /** More of the file. */
  | "more"
  /** More of the file, but the record at its start has reached the limit. */
  | "limit"
  /** What is written next. */
  | "growing"
  /** The same, but nothing was written for a while. */
  | "resting"
  /** Nothing. */
  | "final";

/** The file cannot be read with the options of its source. The message follows its name: "is empty". */
export class FileError extends MessageError {
  override readonly name = "FileError";

  /** The message with the name of the file. */
  about(file: string): Message {
    return { ...this.data, text: `${file} ${this.message}` };
  }
}

/** A FileError whose message follows the name of the file and a colon. */
export class ContentError extends FileError {
  override about(file: string): Message {
    return super.about(`${file}:`);
  }
}

/** Returns the message for a file that ends too early. */
export function cutMessage(text: string): Message {
  return { text, failureKind: "file_cut" };
}

/** The file can be read in two ways, and an option must decide. Its records wait, and none becomes a dead letter. */
export class DoubtError extends ContentError {}

/** A record, a dead letter with `error`, or with neither something that is skipped. */
export type Cut = {
  /** Behind its last character. */
  readonly end: number;
  readonly payload?: Uint8Array;
  readonly error?: string;
  /** The payload of the dead letter; by default its text in the file. */
  readonly excerpt?: Uint8Array;
  /** The source of `error`, if it was thrown. */
  readonly cause?: RecordError;
  /** Set if a row is left out that the user may expect. */
  readonly skipped?: SkipReason;
  /** It could have gone on if the file had not ended. */
  readonly isOpenEnded?: boolean;
  /** The number of the record's first line, if that is an earlier one. */
  readonly line?: number;
  /** The event time, in RFC 3339. */
  readonly time?: string;
};

/** The end of a record is not in the text. */
export type Incomplete = { readonly waitsFor: string };

export const NO_LINE_END: Incomplete = { waitsFor: "the end of the line" };
/** With `multiline`, only the next line or a timeout ends a record. */
export const NO_NEXT_LINE: Incomplete = { waitsFor: "the next line" };
/** The format has to `scan` the whole text before it can cut this record. */
export const NO_SCAN: Incomplete = { waitsFor: "the closing quote of a value" };

/** `detected` of a file that is read with `items`. Its lines count the items. */
export const LIST_ITEMS = "items";

/** Whether a format with this `detected` reads the items of a JSON list. */
export function isListFormat(detected: string | undefined): boolean {
  return detected === "[" || detected === LIST_ITEMS;
}

export type PlainLines = {
  /**
   * Sticky; for one character per byte. A line in UTF-8 that it matches whole is a valid record. With `json`, any
   * object or list on one line is, and the records stay bytes.
   */
  readonly pattern: LinePattern | "json";
  /** Returns false if later lines can belong to the record of this one. */
  readonly isWhole?: ((text: FileText, start: number, end: number) => boolean) | undefined;
  /** Without it, the line is the payload. */
  readonly toRow?: (line: string) => TextRow;
  readonly cells?: CellReader | undefined;
};

/** Consecutive parts of a text, with one character per byte. */
export type TextParts = AsyncIterable<string>;

/** `count`: the number of its lines that have a value. */
export type DoubtfulFooter = { readonly count: number; readonly refusal: Message };

export interface RecordFormat {
  /** Where the first record starts. */
  readonly start: number;
  /** What was detected and must not change while the file grows. */
  readonly detected: string;
  /** The rows before `start` that are left out. */
  readonly skippedAbove?: readonly SkipReason[];
  /** For the ordinary lines, which need no `cut`. */
  readonly plain?: PlainLines | undefined;
  readonly label?: TableLabel | undefined;
  /** For the records that fail; see `encodeRowHeader`. */
  readonly rowHeader?: string | undefined;
  /** `start` is not in an empty line. `line` is the number of its line in a file. */
  cut(text: FileText, start: number, line?: number): Cut | Incomplete;
  /** Whether the records so far are the items of a list that has not been closed. */
  readonly isInList?: (() => boolean) | undefined;
  /** Gets the last whole lines of the text, and finds those among them that can be a footer. */
  readonly findFooter?: ((lines: readonly string[]) => DoubtfulFooter | undefined) | undefined;
  /** Returns how many of the `lines` of `skipFooter` are data; see `countDataRows`. Throws FileError. */
  countDataLines?(above: readonly string[], lines: readonly string[]): number;
  /** Gets the text from its start, after `cut` has returned `NO_SCAN`. */
  scan?(parts: TextParts, isFinal: boolean): Promise<void>;
  /**
   * Gets the text from the start of a record above the limit, and returns the length of that record. Undefined if its
   * end is not written yet. Without this method, the record ends with its line. Throws FileError.
   */
  measureLong?(parts: TextParts, isFinal: boolean, line: number): Promise<number | undefined>;
}

/** Creates the format of a file from its beginning; undefined if that is too short yet. */
export type DetectFormat = (head: FileText, detected?: string) => RecordFormat | undefined;

const [NEWLINE, RETURN] = [0x0a, 0x0d];
const NOT_ASCII = /[\x80-\xff]/;
/** Three times as fast as a Buffer for text with accents. */
const UTF8 = new TextDecoder("utf-8", { ignoreBOM: true });

/** A part of a file, in an encoding that extends ASCII. Lines end with LF, CRLF or CR. */
export class FileText {
  readonly isAscii: boolean;
  /** `bytes` for the scanner of JSON. Only ranges that `isUtf8` accepts may be decoded. */
  readonly scanned: Utf8Text;
  #chars: string | undefined;
  #lastLineStart: number | undefined;
  /** The first CR from `#returnFrom` on, and the first LF from `#newlineFrom` on. */
  #return = -1;
  #returnFrom = 0;
  #newline = -1;
  #newlineFrom = 0;
  #utf8End: number | undefined;

  /** Without a `decoder` the bytes are UTF-8. */
  constructor(
    readonly bytes: Buffer,
    readonly ending: Ending,
    private readonly decoder?: TextDecoder,
  ) {
    this.isAscii = isAscii(bytes);
    this.scanned = Utf8Text.ofBytes(bytes);
  }

  /** The bytes as a string with one character per byte, for searching. */
  get chars(): string {
    return this.#chars ??= this.bytes.toString("latin1");
  }

  /** Behind the last LF. */
  get lastLineStart(): number {
    return this.#lastLineStart ??= this.scanned.bytes.lastIndexOf(NEWLINE) + 1;
  }

  view(start: number, end: number): Uint8Array {
    return this.scanned.bytes.subarray(start, end);
  }

  /** Where the line with `from` ends, without its line break; -1 if that is not known yet. */
  lineEnd(from: number): number {
    const { chars, ending } = this;
    if (this.#return < from || from < this.#returnFrom) {
      this.#return = this.#find("\r", this.#returnFrom = from);
    }
    if (this.#newline < from || from < this.#newlineFrom) {
      this.#newline = this.#find("\n", this.#newlineFrom = from);
    }
    const end = Math.min(this.#return, this.#newline);
    if (end === chars.length) return ending === "final" ? end : -1;
    // The LF of a CRLF may be in the next part.
    const isLastReturn = ending === "more" && end >= chars.length - 2 && chars.endsWith("\r");
    return isLastReturn ? -1 : end;
  }

  /** Behind the line break at `at`; `at` if there is none. Text mode on Windows writes CRCRLF. */
  nextLine(at: number): number {
    const { bytes } = this;
    if (bytes[at] === NEWLINE) return at + 1;
    if (bytes[at] !== RETURN) return at;
    if (bytes[at + 1] === NEWLINE) return at + 2;
    return bytes[at + 1] === RETURN && bytes[at + 2] === NEWLINE ? at + 3 : at + 1;
  }

  /** Behind the empty lines from `from` on. */
  skipEmptyLines(from: number): number {
    const { bytes } = this;
    let start = from;
    for (let at = from; at < bytes.length; at++) {
      const byte = bytes[at];
      if (byte === NEWLINE || (byte === RETURN && this.nextLine(at) === at + 1)) {
        if (this.lineEnd(at) < 0) return start;
        start = at + 1;
      } else if (byte !== 0x20 && byte !== 0x09 && byte !== RETURN && byte !== 0x1a) return start;
    }
    return this.ending === "final" ? bytes.length : start;
  }

  countLineBreaks(from: number, to: number): number {
    let count = 0;
    for (let at = from; at < to; count++) {
      const end = this.lineEnd(at);
      if (end < 0 || end >= to) break;
      at = this.nextLine(end);
    }
    return count;
  }

  /** Whether `bytes` from `start` to `end` are valid UTF-8, and meant as that. */
  isUtf8(start: number, end: number): boolean {
    if (this.isAscii || this.decoder) return this.isAscii;
    // One call for all complete lines costs less than one for each.
    if (this.#utf8End === undefined) {
      const last = this.lastLineStart;
      this.#utf8End = isUtf8(this.view(0, last)) ? last : -1;
    }
    const isWhole = !isContinuation(this.bytes[start]) && !isContinuation(this.bytes[end]);
    return (end <= this.#utf8End && isWhole) || isUtf8(this.view(start, end));
  }

  /** Throws RecordError if the bytes are not valid in the encoding. */
  decode(start: number, end: number): string {
    if (this.isAscii) return this.chars.slice(start, end);
    if (this.isUtf8(start, end)) return UTF8.decode(this.view(start, end));
    try {
      if (this.decoder) return this.decoder.decode(this.bytes.subarray(start, end));
    } catch (error) {
      if (!(error instanceof TypeError)) throw error;
    }
    throw new RecordError({
      text:
        `is not valid ${
          this.decoder?.encoding ?? "UTF-8"
        }; set encoding to that of the file, such ` +
        "as windows-1252",
      options: [["encoding", this.decoder ? undefined : "windows-1252"]],
    });
  }

  /** Like `decode`, but invalid bytes become U+FFFD. */
  decodeLossy(start: number, end: number): string {
    const chars = this.chars.slice(start, end);
    if (this.isAscii || !NOT_ASCII.test(chars)) return chars;
    const decoder = this.decoder ? new TextDecoder(this.decoder.encoding) : UTF8;
    return decoder.decode(this.view(start, end));
  }

  #find(character: string, from: number): number {
    const at = this.chars.indexOf(character, from);
    return at < 0 ? this.chars.length : at;
  }
}

/** The record that `toPayload` makes, or a dead letter if it throws RecordError. */
export function cutAt(
  text: FileText,
  end: number,
  toPayload: () => Uint8Array | undefined,
): Cut {
  const isOpenEnded = end === text.bytes.length;
  try {
    const payload = toPayload();
    return payload === undefined ? { end } : { end, payload, isOpenEnded };
  } catch (error) {
    if (!(error instanceof RecordError)) throw error;
    return { end, error: error.message, cause: error, isOpenEnded };
  }
}

/** A format with a record per line. */
function lines(
  toPayload: (text: FileText, start: number, end: number) => Uint8Array,
  plain: PlainLines,
): DetectFormat {
  const cut = (text: FileText, start: number) => {
    const end = text.lineEnd(start);
    return end < 0 ? NO_LINE_END : cutAt(text, end, () => toPayload(text, start, end));
  };
  return () => ({ start: 0, detected: "", cut, plain });
}

const ANY_LINE = /[^\r\n]+/y;
const LINE_LAYOUT = new Layout(["line"]);

export const RAW_LINES: DetectFormat = lines(
  (text, start, end) => text.view(start, end),
  { pattern: ANY_LINE },
);

export const TEXT_LINES: DetectFormat = lines(
  (text, start, end) => Buffer.from(`{"line":${quoteString(text.decode(start, end))}}`),
  { pattern: ANY_LINE, toRow: (line) => ({ layout: LINE_LAYOUT, values: [quoteString(line)] }) },
);

/** For messages. */
export function quote(text: string): string {
  return JSON.stringify(text.length > 80 ? `${text.slice(0, 80)}…` : text);
}

function isContinuation(byte = 0): boolean {
  return (byte & 0xc0) === 0x80;
}
