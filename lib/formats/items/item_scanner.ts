/** Finds a list in JSON documents of any size, and writes each of its items as a line. Pure. */
import { Buffer } from "node:buffer";
import { STEP_LIMITS } from "../../base/mod.ts";
import { ContentError, FileError } from "../file_text.ts";

/** An open object or list around the items. A list adds nothing to the path. */
type Frame = {
  readonly isList: boolean;
  /** Undefined if no field leads to it. */
  readonly path: string | undefined;
};

const NEWLINE = 0x0a;
const SPACE = 0x20;
const QUOTE = 0x22;
const COMMA = 0x2c;
const COLON = 0x3a;
const OPEN_LIST = 0x5b;
const BACKSLASH = 0x5c;
const CLOSE_LIST = 0x5d;
const OPEN_OBJECT = 0x7b;
const CLOSE_OBJECT = 0x7d;
/** The path of the document itself. */
const ROOT = ".";
const SHOWN_LISTS = 10;
/** A longer name is cut, and so matches no path. */
const NAME_BYTES = 4_096;

/** The scanner checks only strings and brackets. The reader of the lines validates each item. */
export class ItemScanner {
  /** The paths of the first lists outside the items. */
  readonly lists: Set<string> = new Set();
  /** Set at the first byte that cannot be JSON. The items before it are still returned. */
  error: FileError | undefined;
  readonly #frames: Frame[] = [];
  #line = 1;
  #isInString = false;
  #isEscaped = false;
  /** The last string outside the items, as it is written. */
  #name: number[] = [];
  /** The path of the value that comes next; undefined while a name is expected. */
  #path: string | undefined;
  #startsValue = true;
  /** The last byte outside the items that is neither white space nor in a string. */
  #previous = 0;
  /** Within the list, or within a single item that an outer list has in place of a list. */
  #place: "outside" | "list" | "single" = "outside";
  /** Open brackets of the current item. */
  #depth = 0;
  /** The last byte that was written for the current item; 0 before its first. */
  #last = 0;
  #hasGap = false;
  #documentCount = 0;
  /** What the current document has at the path. */
  #hasList = false;
  #hasOtherValue = false;

  /** Without a `target`, it only collects `lists`. */
  constructor(
    private readonly target: string | undefined,
    private readonly decoder: TextDecoder = new TextDecoder(),
  ) {}

  /** Returns the text of the items in the next part of the file. The last line can be incomplete. */
  scan(bytes: Uint8Array): Buffer {
    const lines = Buffer.allocUnsafe(bytes.length + 1);
    const output = { lines, length: 0 };
    for (let at = 0; at < bytes.length && this.error === undefined;) {
      at = this.#place === "outside" ? this.#skip(bytes, at) : this.#copy(bytes, at, output);
    }
    return lines.subarray(0, output.length);
  }

  /** Call it at the end of the file. Throws FileError. */
  finish(): void {
    if (this.#frames.length > 0 || this.#place !== "outside") {
      throw new FileError(
        `ends in line ${this.#line}, before the end of its JSON document; copy or download it again`,
      );
    }
    if (this.#documentCount === 0) throw new FileError("is empty; copy or download it again");
  }

  /** Each document of a file must have the list: one without it can be the answer to a failed request. */
  #endValue(): void {
    this.#startsValue = this.#frames.length === 0;
    if (!this.#startsValue) return;
    this.#documentCount++;
    if (!this.#hasList && this.target !== undefined) this.error = this.#describeMissing();
    this.#hasList = false;
    this.#hasOtherValue = false;
  }

  #describeMissing(): FileError {
    const lists = [...this.lists];
    const name = this.target === ROOT ? "the document" : this.target;
    const problem = this.#hasOtherValue ? `${name} is not a list` : `there is no field ${name}`;
    const place = this.#documentCount > 1 ? `in document ${this.#documentCount}, ` : "";
    const remedy = lists.length === 0
      ? this.#documentCount > 1 ? "correct or remove it" : "the file has no lists, so remove items"
      : `set items to one of its lists: ${lists.join(", ")}`;
    return new ContentError({
      text: `${place}${problem}; ${remedy}`,
      options: lists.slice(0, 3).map((path) => ["items", path]),
    });
  }

  /** Follows the structure around the items. Returns where they start, or the end of `bytes`. */
  #skip(bytes: Uint8Array, from: number): number {
    for (let at = from; at < bytes.length && this.error === undefined; at++) {
      const byte = bytes[at] as number;
      if (this.#isInString) {
        this.#addToString(byte);
        const isName = this.#isInString && !this.#isValueExpected;
        if (isName && this.#name.length < NAME_BYTES) this.#name.push(byte);
      } else if (byte === NEWLINE) this.#line++;
      else if (byte > SPACE && this.#startsItems(byte)) return this.#place === "list" ? at + 1 : at;
      else if (byte > SPACE) this.#follow(byte);
    }
    return bytes.length;
  }

  get #isValueExpected(): boolean {
    return this.#path !== undefined || this.#frames.at(-1)?.isList !== false;
  }

  #startsItems(byte: number): boolean {
    const isStart = this.#startsValue && byte !== CLOSE_LIST;
    this.#startsValue = false;
    if (!isStart || (this.#path ?? ROOT) !== this.target) return false;
    const isInList = this.#frames.some(({ isList }) => isList);
    if (byte === OPEN_LIST) this.#place = "list";
    else if (!isInList) this.#hasOtherValue = true;
    // Only `null` starts with this letter.
    else if (byte !== 0x6e) this.#place = "single";
    this.#hasList ||= byte === OPEN_LIST || isInList;
    return this.#place !== "outside";
  }

  #follow(byte: number): void {
    const frames = this.#frames;
    const frame = frames.at(-1);
    if (byte === OPEN_LIST || byte === OPEN_OBJECT) return this.#open(byte === OPEN_LIST);
    if (frame === undefined) return this.#fail("is not a JSON document; check the format");
    if (byte === QUOTE) {
      this.#isInString = true;
      this.#name = [];
    } else if (byte === COLON && !frame.isList) {
      const name = this.#decodeName();
      this.#path = frame.path === undefined ? name : `${frame.path}.${name}`;
      this.#startsValue = true;
    } else if (byte === COMMA) {
      this.#path = frame.isList ? frame.path : undefined;
      this.#startsValue = frame.isList;
    } else if (byte === CLOSE_LIST || byte === CLOSE_OBJECT) {
      if (frame.isList !== (byte === CLOSE_LIST)) return this.#failAt(byte);
      frames.pop();
      this.#path = frame.path;
      // An empty list on the way has no items, which is no mistake in the path.
      const isOnTheWay = frame.path === undefined || this.target?.startsWith(`${frame.path}.`);
      this.#hasList ||= frame.isList && this.#previous === OPEN_LIST && isOnTheWay === true;
      this.#endValue();
    }
    this.#previous = byte;
  }

  #open(isList: boolean): void {
    const { documentDepth } = STEP_LIMITS;
    if (this.#frames.length >= documentDepth) {
      return this.#fail(`is nested too deeply: the limit is ${documentDepth} objects and lists`);
    }
    if (isList && this.lists.size < SHOWN_LISTS) this.lists.add(this.#path ?? ROOT);
    this.#frames.push({ isList, path: this.#path });
    if (!isList) this.#path = undefined;
    this.#startsValue = isList;
    this.#previous = isList ? OPEN_LIST : OPEN_OBJECT;
  }

  /** Writes items without their white space. Returns where they end, or the end of `bytes`. */
  #copy(bytes: Uint8Array, from: number, output: { lines: Buffer; length: number }): number {
    const { lines } = output;
    let { length } = output;
    let at = from;
    for (; at < bytes.length && this.#place !== "outside" && this.error === undefined; at++) {
      const byte = bytes[at] as number;
      if (this.#isInString) {
        if (byte === QUOTE || byte === BACKSLASH || byte < SPACE || this.#isEscaped) {
          this.#addToString(byte);
        }
        if (this.error === undefined) lines[length++] = byte;
      } else if (byte <= SPACE) {
        if (byte === NEWLINE) this.#line++;
        this.#hasGap = true;
      } else if (this.#depth === 0 && (byte === COMMA || isClosing(byte))) {
        if (this.#last !== 0) lines[length++] = NEWLINE;
        this.#last = 0;
        this.#endItem(byte);
      } else {
        // Without the space, `1 2` would become a valid number.
        if (this.#hasGap && isWord(this.#last) && isWord(byte)) lines[length++] = SPACE;
        if (byte === QUOTE) this.#isInString = true;
        else if (byte === OPEN_LIST || byte === OPEN_OBJECT) this.#depth++;
        else if (isClosing(byte)) this.#depth--;
        lines[length++] = this.#last = byte;
        this.#hasGap = false;
      }
    }
    output.length = length;
    return at;
  }

  #endItem(byte: number): void {
    if (this.#place === "single") {
      this.#place = "outside";
      this.#follow(byte);
    } else if (byte === CLOSE_OBJECT) this.#failAt(byte);
    else if (byte === CLOSE_LIST) {
      this.#place = "outside";
      this.#previous = byte;
      this.#endValue();
    }
  }

  #addToString(byte: number): void {
    if (byte === NEWLINE || byte === 0x0d) {
      return this.#fail("has a line break in a string, so it is not valid JSON; correct the file");
    }
    if (byte === QUOTE && !this.#isEscaped) this.#isInString = false;
    this.#isEscaped = byte === BACKSLASH && !this.#isEscaped;
  }

  #decodeName(): string {
    const text = this.decoder.decode(Uint8Array.from(this.#name));
    if (!text.includes("\\")) return text;
    try {
      return JSON.parse(`"${text}"`);
    } catch {
      // A name with an invalid escape is compared as it is written.
      return text;
    }
  }

  #failAt(bracket: number): void {
    const found = String.fromCharCode(bracket);
    this.#fail(`has an unexpected ${found}, so it is not valid JSON; correct the file`);
  }

  #fail(problem: string): void {
    this.error = new ContentError(`line ${this.#line} ${problem}`);
  }
}

function isClosing(byte: number): boolean {
  return byte === CLOSE_LIST || byte === CLOSE_OBJECT;
}

/** Whether the byte can be part of a number, `true`, `false` or `null`. */
function isWord(byte: number): boolean {
  return /[\w.+-]/.test(String.fromCharCode(byte));
}
