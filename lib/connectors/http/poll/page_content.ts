/** The records in the body of a response. */
import { Buffer } from "node:buffer";
import { brotliDecompressSync, inflateSync } from "node:zlib";
import { messageOf, STEP_LIMITS } from "../../../base/mod.ts";
import { readBodyRecords, unpackBody } from "../../../formats/body.ts";
import { blockFormatOf, formatOfContentType, FORMATS } from "../../../formats/formats.ts";
import { csvRows } from "../../../formats/csv/csv_format.ts";
import { ContentError, FileError, FileText } from "../../../formats/file_text.ts";
import type { CsvOptions, FormatOptions } from "../../../formats/read_options.ts";
import { describeJsonError, isJson, itemsOf, membersOf } from "../../../model/record/mod.ts";
import { PAYLOAD } from "../../../steps/options/field_paths.ts";
import { RATE_LIMITED } from "../../../steps/http_request.ts";
import { PageError, type PageResponse } from "./page_fetch.ts";
import {
  excerptOf,
  findError,
  findSignOfMore,
  isEmptyPage,
  type Leaf,
  leavesOf,
} from "./page_signs.ts";
import type { PollOptions } from "./poll_options.ts";
import { HTTP_STEP_LIMITS } from "../limits.ts";
import { findEncoding } from "../response_encoding.ts";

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
  /** The response, if it is one JSON value. */
  readonly json?: string;
  /** Its fields that can tell of more pages. */
  readonly leaves: readonly Leaf[];
  /** No row has the rest of the path in `items`. */
  readonly lacksPath?: boolean;
  readonly warning?: string | undefined;
};

type Options =
  & Pick<PollOptions, "items" | "format" | "encoding" | "skipRows">
  & CsvOptions
  & Pick<FormatOptions, "notices">;

const EMPTY: Content = { rows: [], items: [], leaves: [] };

/** Removes gzip or zstd from a file that is served as it is, and reads formats without fields for pages. */
export async function unpackPage(response: PageResponse, options: Options): Promise<PageResponse> {
  const { pollPageBytes } = HTTP_STEP_LIMITS;
  try {
    const bytes = await unpackBody(decodeBody(response), pollPageBytes);
    const format = options.format ?? blockFormatOf(bytes) ?? "json";
    const isGeneric = FORMATS[format].kind === "blocks" || format === "text";
    if (!isGeneric || bytes.length === 0) return { ...response, bytes };
    return { ...response, records: await readBodyRecords(bytes, options, pollPageBytes) };
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    throw new PageError(error.about(`the response of ${response.url.host}`).text, "doubtful");
  }
}

/** Removes the encodings that the first bytes do not show. Throws FileError. */
function decodeBody({ bytes, headers }: PageResponse): Buffer {
  const encoding = headers.get("content-encoding")?.toLowerCase();
  if (bytes.length === 0 || (encoding !== "br" && encoding !== "deflate")) return bytes;
  const unpack = encoding === "br" ? brotliDecompressSync : inflateSync;
  try {
    return unpack(bytes, { maxOutputLength: HTTP_STEP_LIMITS.pollPageBytes });
  } catch (error) {
    throw new ContentError(`cannot be unpacked as ${encoding}: ${messageOf(error)}`);
  }
}

/** Throws PageError. */
export function readContent(response: PageResponse, options: Options, isFirst: boolean): Content {
  const { status, headers, url: { host } } = response;
  if (response.records !== undefined) {
    const items = response.records.map(({ payload, error, line }): Item => {
      return {
        text: Buffer.from(payload).toString(),
        ...error && { error: `row ${line} from ${host}: ${error}` },
      };
    });
    return { rows: items.map(({ text }) => text), items, leaves: [] };
  }
  const type = headers.get("content-type") ?? "";
  const whole = decode(response, type, options.encoding);
  const text = whole.trim();
  const isValid = isJson(text);
  const format = options.format ??
    (isValid ? undefined : formatOfContentType(type)) ?? "json";
  if (text === "") {
    if (status === 204 || (format !== "json" && status === 200)) return EMPTY;
    const message = `${host} responded with ${status} and no body`;
    if (isFirst) return { ...EMPTY, warning: `${message}, which counts as no items` };
    throw new PageError(message, "doubtful");
  }
  if (format === "json") {
    if (isValid) return readJson(text, options.items, host);
    throw new PageError(
      `the response of ${host} is not JSON: ${
        describeJsonError(text)
      }; for CSV or JSON lines, set format`,
      "doubtful",
    );
  }
  const isOther = format === "jsonl"
    ? !text.split("\n").some(isJson)
    : (isValid && /^[[{]/.test(text)) || /^<(!doctype|html|\?xml)/i.test(text);
  if (isOther) {
    throw new PageError(`the response of ${host} is not ${format}: ${excerptOf(text)}`, "doubtful");
  }
  if (format === "jsonl") return readLines(text, options.items, host);
  return readCsv(whole, format === "tsv" ? { ...options, delimiter: "\t" } : options, host);
}

function decode({ bytes, url }: PageResponse, type: string, given: string | undefined): string {
  const encoding = findEncoding(bytes, type, given);
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    throw new PageError(`the response of ${url.host} is not ${encoding}; set encoding`, "none");
  }
}

function readJson(json: string, path: string, host: string): Content {
  const found = descend(json, path === PAYLOAD ? "" : path);
  const isList = found?.value.startsWith("[") === true;
  const isObject = found?.value.startsWith("{") === true;
  const rows = isList ? textsOf(found.value) : isObject ? [found.value] : [];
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
  const inner = found?.rest ? itemsWithin(rows, found.rest) : undefined;
  // The fields of a record say nothing about pages, unless it is a page that was taken for one.
  const isRecord = isObject && !leaves.some(({ json }) => json.startsWith("["));
  return {
    ...{ rows, json, items: rows.map((text) => ({ text })), leaves: isRecord ? [] : leaves },
    ...inner,
    warning: reported
      ? `${reported}; its items are delivered, but some can be missing`
      : inner?.warning,
  };
}

/** Undefined unless `json` has a list on the path. */
export function findItems(json: string, path: string): string[] | undefined {
  const found = descend(json, path);
  if (!found?.value.startsWith("[")) return undefined;
  const rows = textsOf(found.value);
  return found.rest === "" ? rows : itemsWithin(rows, found.rest).items.map(({ text }) => text);
}

export function describeFields(json: string, leaves = leavesOf(json)): string {
  if (leaves.length === 0) return `it is ${excerptOf(json)}`;
  const message = leaves.find(({ name }) => /^(message|msg|detail)$/.test(name));
  const said = message ? `, and says ${excerptOf(message.json)}` : "";
  return `it has the fields ${leaves.slice(0, 20).map(({ path }) => path).join(", ")}${said}`;
}

/** Follows `path` up to its end or to the first list. A name can contain a dot. */
function descend(value: string, rest: string): { value: string; rest: string } | undefined {
  if (rest === "" || value.startsWith("[")) return { value, rest };
  for (const { key, text, valueAt } of membersOf(value)?.toReversed() ?? []) {
    if (rest !== key && !rest.startsWith(`${key}.`)) continue;
    const found = descend(text.slice(valueAt), rest.slice(key.length + 1));
    if (found !== undefined) return found;
  }
  return undefined;
}

function textsOf(list: string): string[] {
  return itemsOf(list)?.map(({ text }) => text) ?? [];
}

/** The items at `path` in each row. */
function itemsWithin(
  rows: readonly string[],
  path: string,
): Pick<Content, "items" | "lacksPath" | "warning"> {
  const items: Item[] = [];
  let [lacksPath, warning]: [boolean, string | undefined] = [rows.length > 0, undefined];
  const collect = (json: string, path: string, parent: string, depth: number): void => {
    const { value, rest = "" } = descend(json, path) ?? {};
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
    const beside = prefix === "" ? [] : leavesOf(json).filter((it) => it.path.startsWith(prefix));
    const sign = findSignOfMore(beside, undefined);
    warning ??= sign &&
      `a list within an item is incomplete: ${sign}; read it with a poll of its own`;
    for (const text of textsOf(value)) {
      if (rest === "") items.push({ text, parent });
      else collect(text, rest, parent, depth + 1);
    }
  };
  for (const row of rows) collect(row, path, row, 0);
  return { items, lacksPath, warning };
}

function readLines(text: string, path: string, host: string): Content {
  const rows = text.split("\n").map((line) => line.trim()).filter((line) => line !== "");
  let [lacksPath, warning]: [boolean, string | undefined] = [path !== PAYLOAD, undefined];
  const items = rows.flatMap((text, i): readonly Item[] => {
    if (!isJson(text)) {
      return [{
        text,
        error: `line ${i + 1} from ${host} is not JSON: ${describeJsonError(text)}`,
      }];
    }
    if (path === PAYLOAD) return [{ text }];
    const inner = itemsWithin([text], path);
    lacksPath &&= inner.lacksPath === true;
    warning ??= inner.warning;
    return inner.items;
  });
  const error = rows.length === 1 ? findError(text, path) : undefined;
  if (error !== undefined) warning = `the only line from ${host} looks like an error: ${error}`;
  return { rows, items, leaves: [], lacksPath, warning };
}

function readCsv(whole: string, options: Options, host: string): Content {
  const all = new FileText(Buffer.from(whole), "final");
  let start = 0;
  for (let i = 0; i < options.skipRows; i++) start = all.nextLine(all.lineEnd(start));
  const text = new FileText(all.bytes.subarray(start), "final");
  const items: Item[] = [];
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
      at = text.skipEmptyLines(text.nextLine(cut.end));
    }
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    throw new PageError(error.about(`the response of ${host}`).text, "doubtful");
  }
  return { rows: items.map(({ text }) => text), items, leaves: [] };
}
