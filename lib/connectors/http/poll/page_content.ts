/** The records in the body of a response. */
import { Buffer, isAscii } from "node:buffer";
import { createBrotliDecompress, createInflate } from "node:zlib";
import {
  decoderFor,
  decodeText,
  EncodingError,
  finish,
  mapYielding,
  messageOf,
  STEP_LIMITS,
  type Work,
} from "../../../base/mod.ts";
import { readBodyRecords, type ReserveBody, unpackBody } from "../../../formats/body.ts";
import {
  blockFormatOf,
  formatOfContentType,
  FORMATS,
  JSON_FORMATS,
} from "../../../formats/formats.ts";
import { csvRows } from "../../../formats/csv/csv_format.ts";
import { ContentError, FileError, FileText } from "../../../formats/file_text.ts";
import type { CsvOptions, FormatOptions } from "../../../formats/read_options.ts";
import {
  describeJsonError,
  isJsonYielding,
  itemsYielding,
  Row,
} from "../../../model/record/mod.ts";
import type { Slices } from "../../../steps/in_slices.ts";
import { PAYLOAD } from "../../../steps/options/field_paths.ts";
import { RATE_LIMITED } from "../../../steps/http_request.ts";
import { PageError, type PageResponse } from "./page_fetch.ts";
import {
  excerptOf,
  findError,
  findSignOfMore,
  isEmptyPage,
  isRecord,
  type Leaf,
  leavesOf,
} from "./page_signs.ts";
import { outlineOf } from "./page_outline.ts";
import { linesOf } from "../text_lines.ts";
import type { PollOptions } from "./poll_options.ts";
import { HTTP_STEP_LIMITS } from "../limits.ts";
import { charsetOf, findCharsetConflict } from "../charset.ts";

export type Item = {
  /** As it is written. */
  readonly text: string;
  /** The entry of the page's list that it is in, if that has a list of items. */
  readonly parent?: string;
  /** Why it is a dead letter. */
  readonly error?: string;
};

export type Content = {
  /** The entries of the outermost list, which are what the API counts. */
  readonly rows: readonly string[];
  readonly items: readonly Item[];
  /** The response, if it is one JSON value. See `outlineOf`. */
  readonly json?: string;
  /** Its fields that can tell of more pages. */
  readonly leaves: readonly Leaf[];
  /** No row has the rest of the path in `items`. */
  readonly lacksPath?: boolean;
  /** A sign that items are missing. Asking again can help only if it is an error. */
  readonly doubt?: { readonly text: string; readonly isError?: true } | undefined;
};

type Options =
  & Pick<PollOptions, "items" | "format" | "encoding" | "skipRows">
  & CsvOptions
  & Pick<FormatOptions, "notices">
  & { readonly maxItems: number };

/** Text that counts as one item against the limit of a page. */
const CHARS_PER_ITEM = 256;

const EMPTY: Content = { rows: [], items: [], leaves: [] };

/** Each item takes memory, however short it is. */
export function findItemLimit(
  freeMemoryBytes: number = Infinity,
  mostBytes: number = Infinity,
): number {
  const { pollPageItems, memoryPerItem } = HTTP_STEP_LIMITS;
  const leastBytes = Math.min(pollPageItems * memoryPerItem, mostBytes);
  return Math.floor(Math.max(leastBytes, freeMemoryBytes) / memoryPerItem);
}

function checkCount(count: number, maxItems: number): void {
  if (count <= maxItems) return;
  const message =
    `a page needs too much memory: the limit on this node is ${maxItems} short items; ` +
    "request smaller pages, or raise the memory limit";
  throw new PageError(message, "none");
}

/** Removes gzip or zstd from a file that is served as it is, and reads formats without fields for pages. */
export async function unpackPage(
  response: PageResponse,
  options: Options,
  slices: Slices,
  reserve: ReserveBody,
): Promise<PageResponse> {
  const { pollPageBytes } = HTTP_STEP_LIMITS;
  try {
    const decoded = await decodeBody(response, slices, reserve);
    const bytes = await unpackBody(decoded, pollPageBytes, slices, reserve);
    const format = options.format ?? blockFormatOf(bytes) ?? "json";
    const isGeneric = FORMATS[format].kind === "blocks" || format === "text";
    if (!isGeneric || bytes.length === 0) return { ...response, bytes };
    const records: Item[] = [];
    const encoding = options.encoding ?? readCharset(response, bytes);
    await readBodyRecords(
      bytes,
      { ...options, encoding },
      pollPageBytes,
      slices,
      ({ payload, error, line }) => {
        records.push({
          text: Buffer.from(payload).toString(),
          ...error && { error: `row ${line} from ${response.url.host}: ${error}` },
        });
        checkCount(records.length, options.maxItems);
      },
      reserve,
    );
    return { ...response, records };
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    throw new PageError(error.about(`the response of ${response.url.host}`).text, "doubtful");
  }
}

/** Removes the encodings that the first bytes do not show. Throws FileError. */
async function decodeBody(
  { bytes, headers }: PageResponse,
  slices: Slices,
  reserve: ReserveBody,
): Promise<Buffer> {
  const encoding = headers.get("content-encoding")?.toLowerCase();
  if (bytes.length === 0 || (encoding !== "br" && encoding !== "deflate")) return bytes;
  const { pollPageBytes } = HTTP_STEP_LIMITS;
  const unpacker = encoding === "br" ? createBrotliDecompress() : createInflate();
  const parts: Buffer[] = [];
  let length = 0;
  try {
    for await (const part of unpacker.end(bytes)) {
      if ((length += part.length) > pollPageBytes) {
        throw new RangeError(`it is larger than ${pollPageBytes} bytes`);
      }
      parts.push(part);
      await reserve(length);
      if (slices.isOver()) await slices.pause();
    }
    return Buffer.concat(parts);
  } catch (error) {
    throw new ContentError(`cannot be unpacked as ${encoding}: ${messageOf(error)}`);
  }
}

/** Uses up the bytes of the response. Throws PageError. */
export function* readContent(
  response: PageResponse,
  options: Options,
  isFirst: boolean,
): Work<Content> {
  const { status, headers, url: { host } } = response;
  if (response.records !== undefined) {
    const items = response.records;
    return { rows: items.map(({ text }) => text), items, leaves: [] };
  }
  const type = headers.get("content-type") ?? "";
  const whole = decode(response, type, options);
  freeIfLarge(response.bytes);
  yield;
  const text = whole.trim();
  const isValid = yield* isJsonYielding(text);
  const format = options.format ??
    (isValid ? undefined : formatOfContentType(type)) ?? "json";
  if (text === "") {
    if (status === 204 || (format !== "json" && status === 200)) return EMPTY;
    const message = `${host} responded with ${status} and no body`;
    if (isFirst) return { ...EMPTY, doubt: { text: message, isError: true } };
    throw new PageError(message, "doubtful");
  }
  if (format === "json") {
    if (isValid) return yield* readJson(text, options, host);
    throw new PageError(
      `the response of ${host} is not JSON: ${
        describeJsonError(
          text,
        )
      }; for CSV or JSON lines, set format`,
      "doubtful",
    );
  }
  const isOther = format === "jsonl"
    ? !(yield* hasJsonLine(text))
    : (isValid && /^[[{]/.test(text)) || /^<(!doctype|html|\?xml)/i.test(text);
  if (isOther) {
    throw new PageError(`the response of ${host} is not ${format}: ${excerptOf(text)}`, "doubtful");
  }
  if (format === "jsonl") return yield* readLines(text, options, host);
  return yield* readCsv(whole, format === "tsv" ? { ...options, delimiter: "\t" } : options, host);
}

/** Returns the memory before the items need theirs. A small buffer can be part of a pool. */
function freeIfLarge({ buffer, length }: Buffer): void {
  const isOwn = length > STEP_LIMITS.unpausedParseChars && length === buffer.byteLength;
  if (isOwn) (buffer as ArrayBuffer).transfer(0);
}

/** Returns the charset that the response states for `bytes`. Throws PageError if they contradict it. */
function readCharset({ headers, url }: PageResponse, bytes: Uint8Array): string | undefined {
  const charset = charsetOf(headers.get("content-type") ?? "", bytes);
  const conflict = findCharsetConflict(charset, bytes);
  if (conflict === undefined) return charset;
  throw new PageError(`the response of ${url.host} ${conflict}; set encoding`, "none");
}

function decode(response: PageResponse, type: string, { encoding, format }: Options): string {
  const { bytes, url } = response;
  const isJson = JSON_FORMATS.includes(format ?? formatOfContentType(type) ?? "json");
  const charset = isJson || encoding !== undefined ? undefined : readCharset(response, bytes);
  try {
    const decoder = decoderFor(bytes, { encoding, charset });
    // A decoder makes a copy in between.
    if (decoder.encoding === "utf-8" && isAscii(bytes)) return bytes.toString("latin1");
    return decodeText(bytes, decoder);
  } catch (error) {
    if (!(error instanceof EncodingError)) throw error;
    throw new PageError(`the response of ${url.host} ${error.message}; set encoding`, "none");
  }
}

function* readJson(whole: string, { items: path, maxItems }: Options, host: string): Work<Content> {
  const json = yield* outlineOf(whole);
  const found = yield* descend(whole, path === PAYLOAD ? "" : path);
  const isList = found?.value.startsWith("[") === true;
  const isObject = found?.value.startsWith("{") === true;
  const rows = isList ? yield* textsOf(found.value, maxItems) : isObject ? [found.value] : [];
  const error = findError(json, path);
  const reported = error && `${host} responded with an error: ${error}`;
  if (reported && rows.length === 0) {
    throw new PageError(reported, RATE_LIMITED.test(error) ? "likely" : "doubtful");
  }
  const leaves = leavesOf(json);
  const isEmpty = found === undefined ? isEmptyPage(leaves) : found.value === "null";
  if (!isList && !isObject && !isEmpty) {
    throw new PageError(
      `the response of ${host} has no list at ${path}; ${describeFields(json, leaves)}`,
      "doubtful",
    );
  }
  const inner = found?.rest ? yield* itemsWithin(rows, found.rest, maxItems) : undefined;
  // The fields of a record say nothing about pages, unless it is a page that was taken for one.
  const hasNoPages = isObject && isRecord(leaves, path !== PAYLOAD);
  return {
    ...{
      rows,
      json,
      items: yield* mapYielding(rows, (text) => ({ text })),
      leaves: hasNoPages ? [] : leaves,
    },
    ...inner,
    doubt: reported ? { text: reported, isError: true } : inner?.doubt,
  };
}

/** Undefined unless `json` has a list on the path. */
export function findItems(json: string, path: string): string[] | undefined {
  const found = finish(descend(json, path));
  if (!found?.value.startsWith("[")) return undefined;
  const rows = finish(textsOf(found.value, Infinity));
  return found.rest === ""
    ? rows
    : finish(itemsWithin(rows, found.rest, Infinity)).items.map(({ text }) => text);
}

export function describeFields(json: string, leaves = leavesOf(json)): string {
  if (leaves.length === 0) return `it is ${excerptOf(json)}`;
  const message = leaves.find(({ name }) => /^(message|msg|detail)$/.test(name));
  const said = message ? `, and says ${excerptOf(message.json)}` : "";
  return `it has the fields ${leaves.slice(0, 20).map(({ path }) => path).join(", ")}${said}`;
}

/** Follows `path` up to its end or to the first list. A name can contain a dot. */
function* descend(value: string, rest: string): Work<{ value: string; rest: string } | undefined> {
  const inner = /^\d+$/.test(rest) && value.startsWith("[")
    ? (yield* textsOf(value, Infinity))[Number(rest)]
    : undefined;
  // A response such as `[{"page":1},[…]]` has its list at an index.
  if (inner?.startsWith("[") || inner === "null") return { value: inner, rest: "" };
  if (rest === "" || value.startsWith("[")) return { value, rest };
  const row = Row.parse(value);
  yield;
  if (row === undefined) return undefined;
  for (let i = row.keys.length - 1; i >= 0; i--) {
    const key = row.nameAt(i).text;
    if (rest !== key && !rest.startsWith(`${key}.`)) continue;
    const found = yield* descend(row.textAt(i), rest.slice(key.length + 1));
    if (found !== undefined) return found;
  }
  return undefined;
}

function* textsOf(list: string, maxItems: number): Work<string[]> {
  const { texts, count } = yield* itemsYielding(list, maxItems);
  checkCount(count, maxItems);
  return texts;
}

/** The items at `path` in each row. */
function* itemsWithin(
  rows: readonly string[],
  path: string,
  maxItems: number,
): Work<Pick<Content, "items" | "lacksPath" | "doubt">> {
  const items: Item[] = [];
  let lacksPath = rows.length > 0;
  let doubt: Content["doubt"];
  function* collect(json: string, path: string, parent: string, depth: number): Work<void> {
    yield;
    const { value, rest = "" } = (yield* descend(json, path)) ?? {};
    if (value === undefined) return;
    if (depth > STEP_LIMITS.nestedLists) {
      throw new PageError(`items is within more than ${STEP_LIMITS.nestedLists} lists`, "none");
    }
    lacksPath &&= rest !== "" && /^\[\s*[^\s\]]/.test(value);
    if (!value.startsWith("[")) {
      if (value !== "null") items.push(depth === 0 ? { text: value } : { text: value, parent });
      return;
    }
    // The fields beside a list, such as `lines.has_more` for `lines.data`.
    const prefix = path.slice(0, path.length - rest.length).replace(/[^.]*\.?$/, "");
    const beside = prefix === ""
      ? []
      : leavesOf(yield* outlineOf(json)).filter((it) => it.path.startsWith(prefix));
    const sign = findSignOfMore(beside, undefined);
    if (sign !== undefined) {
      doubt ??= { text: `a list within an item is incomplete: ${sign}; give it a poll of its own` };
    }
    for (const text of yield* textsOf(value, maxItems)) {
      if (rest === "") items.push({ text, parent });
      else yield* collect(text, rest, parent, depth + 1);
    }
    checkCount(items.length, maxItems);
  }
  for (const row of rows) yield* collect(row, path, row, 0);
  return { items, lacksPath, doubt };
}

function* hasJsonLine(text: string): Work<boolean> {
  for (const line of linesOf(text)) {
    if (line !== undefined && (yield* isJsonYielding(line.text))) return true;
    yield;
  }
  return false;
}

function* readLines(body: string, { items: path, maxItems }: Options, host: string): Work<Content> {
  const rows: string[] = [];
  const items: Item[] = [];
  let lacksPath = path !== PAYLOAD;
  let doubt: Content["doubt"];
  for (const line of linesOf(body)) {
    yield;
    if (line === undefined) continue;
    const text = line.text.trim();
    rows.push(text);
    if (!(yield* isJsonYielding(text))) {
      const reason = describeJsonError(text);
      items.push({ text, error: `line ${rows.length} from ${host} is not JSON: ${reason}` });
    } else if (path === PAYLOAD) items.push({ text });
    else {
      const inner = yield* itemsWithin([text], path, maxItems);
      lacksPath &&= inner.lacksPath === true;
      doubt ??= inner.doubt;
      for (const item of inner.items) items.push(item);
    }
    checkCount(Math.max(rows.length, items.length), maxItems);
  }
  const error = rows.length === 1 ? findError(yield* outlineOf(body), path) : undefined;
  if (error !== undefined) {
    doubt = { text: `the only line from ${host} looks like an error: ${error}`, isError: true };
  }
  return { rows, items, leaves: [], lacksPath, doubt };
}

function* readCsv(whole: string, options: Options, host: string): Work<Content> {
  const all = new FileText(Buffer.from(whole), "final");
  let start = 0;
  for (let i = 0; i < options.skipRows; i++) start = all.nextLine(all.lineEnd(start));
  const text = new FileText(all.bytes.subarray(start), "final");
  const items: Item[] = [];
  let chars = 0;
  try {
    const format = csvRows(options)(text);
    let at = text.skipEmptyLines(format?.start ?? 0);
    while (format && at < text.bytes.length) {
      const cut = format.cut(text, at);
      if ("waitsFor" in cut) throw new ContentError(`it ends before ${cut.waitsFor}`);
      if (cut.error !== undefined) {
        const error = `row ${items.length + 1} from ${host}: ${cut.error}`;
        items.push({ text: text.decode(at, cut.end), error });
      } else if (cut.payload) items.push({ text: Buffer.from(cut.payload).toString() });
      // Each row repeats the names of the header, so a long header multiplies the page.
      chars += items.at(-1)?.text.length ?? 0;
      checkCount(Math.max(items.length, chars / CHARS_PER_ITEM), options.maxItems);
      yield;
      at = text.skipEmptyLines(text.nextLine(cut.end));
    }
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    throw new PageError(error.about(`the response of ${host}`).text, "doubtful");
  }
  return { rows: items.map(({ text }) => text), items, leaves: [] };
}
