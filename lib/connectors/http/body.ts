/** Makes payloads of the body of a request, as its headers describe it. */
import { Buffer, isUtf8 } from "node:buffer";
import type { Transform } from "node:stream";
import { createBrotliDecompress, createGunzip, createInflate } from "node:zlib";
import {
  decoderFor,
  decodeText,
  type EncodingChoice,
  EncodingError,
  encodingOfMark,
  mapYielding,
  RECORD_LIMITS,
  type Work,
} from "../../base/mod.ts";
import { readBodyRecords } from "../../formats/body.ts";
import { unpackBytes } from "../../formats/compression.ts";
import { FileError } from "../../formats/file_text.ts";
import { JSON_FORMATS } from "../../formats/formats.ts";
import type { FileRecord } from "../../formats/input.ts";
import type { ReadOptions } from "../../formats/record_reader.ts";
import { describeJsonError, isJsonYielding, itemsYielding } from "../../model/record/mod.ts";
import type { Slices } from "../../steps/in_slices.ts";
import { isEncoding } from "../../steps/options/schema.ts";
import { charsetOf, findCharsetConflict } from "./charset.ts";
import { HTTP_STEP_LIMITS } from "./limits.ts";
import { linesOf } from "./text_lines.ts";

/** A request that is not accepted. */
export class RequestError extends Error {
  constructor(
    readonly status: number,
    message: string,
    readonly headers: Readonly<Record<string, string>> = {},
  ) {
    super(message);
  }
}

const DECOMPRESSORS: ReadonlyMap<string, () => Transform> = new Map([
  ["gzip", () => createGunzip()],
  ["x-gzip", () => createGunzip()],
  ["deflate", () => createInflate()],
  ["br", () => createBrotliDecompress()],
]);

const JSON_LINES_TYPE = /[/+](x-)?(ndjson|jsonl|json-?lines)$/;
/** `curl -d` sends JSON as a form. */
const JSON_TYPE = /^$|[/+]json$|^application\/x-www-form-urlencoded$/;
/** What is JSON under any type, unlike `[10:00] started`: `fetch` sends it as text/plain. */
const JSON_START = /^[\s[]*(\{\s*)?"/;
const ENCODING_REMEDY = "send UTF-8, or set encoding in the http source";
const TEXT_TYPE = /^text\/|json/;
/** `[` or `{` after the mark of UTF-16, as Windows PowerShell writes it. The mark alone can start binary data. */
const MARKED_JSON = /^(fffe[57]b00|feff00[57]b)$/;

/** The parts of the unpacked body. Throws RequestError. */
export async function* decompress(body: Uint8Array, header: string): AsyncGenerator<Uint8Array> {
  const encoding = header.trim().toLowerCase();
  if (encoding === "zstd") {
    try {
      return yield* unpackBytes("zstd", Buffer.from(body.buffer, body.byteOffset, body.length));
    } catch (error) {
      throw error instanceof FileError
        ? new RequestError(400, error.about("the body").text)
        : error;
    }
  }
  const stream = DECOMPRESSORS.get(encoding)?.();
  if (stream === undefined) {
    const message =
      `Content-Encoding ${header} is not supported; use gzip, deflate, br, zstd or none`;
    throw new RequestError(415, message, { "accept-encoding": "gzip, deflate, br, zstd" });
  }
  try {
    yield* stream.end(body);
  } catch (error) {
    throw new RequestError(400, `the body is not valid ${encoding}: ${(error as Error).message}`);
  }
}

export function isCompressed(header: string): boolean {
  return !/^\s*(identity|utf-?8)?\s*$/i.test(header);
}

/** Reads the body as a file. Throws RequestError, also for one bad row: the client keeps its records. */
export async function readAsFile(
  { buffer, byteOffset, length }: Uint8Array,
  contentType: string,
  options: Omit<ReadOptions, "name">,
  slices: Slices,
): Promise<Uint8Array[]> {
  const bytes = Buffer.from(buffer, byteOffset, length);
  const payloads: Uint8Array[] = [];
  const add = ({ payload, error, line }: FileRecord): void => {
    if (error !== undefined) throw new RequestError(400, `line ${line} of the body: ${error}`);
    checkCount(payloads.push(payload));
  };
  const isJson = JSON_FORMATS.includes(options.format);
  const { encoding, charset } = chooseEncoding(bytes, isJson ? "" : contentType, options.encoding);
  const read = { ...options, encoding: encoding ?? charset };
  await readBodyRecords(bytes, read, HTTP_STEP_LIMITS.sourceRequestBytes, slices, add)
    .catch((error: unknown) => {
      if (!(error instanceof FileError)) throw error;
      const { cause, text } = error.about("the body");
      throw new RequestError(cause === "unpacked_too_large" ? 413 : 400, text);
    });
  if (length === 0) throw new RequestError(400, "the request has no body");
  return payloads;
}

/** Throws RequestError. */
export function* splitBody(
  bytes: Uint8Array,
  contentType: string,
  encoding?: string,
): Work<Uint8Array[]> {
  const type = contentType.replace(/;.*/s, "").trim().toLowerCase();
  const choice = chooseEncoding(bytes, contentType, encoding);
  const isText = (choice.encoding ?? choice.charset) !== undefined || TEXT_TYPE.test(type) ||
    MARKED_JSON.test(bytes.subarray(0, 4).toHex());
  const body = isText ? withoutMark(toUtf8(bytes, choice)) : bytes;
  const text = Buffer.from(body.buffer, body.byteOffset, body.length).toString()
    .replace(/^\ufeff/, "");
  const trimmed = text.trim();
  if (trimmed === "") throw new RequestError(400, "the request has no body");
  const hasLines = JSON_LINES_TYPE.test(type);
  if (!hasLines && !/^[[{]/.test(trimmed)) return [body];
  let payloads: string[];
  try {
    payloads = yield* splitJson(text, hasLines);
  } catch (error) {
    if (!hasLines && !JSON_TYPE.test(type) && !JSON_START.test(trimmed)) return [body];
    throw error;
  }
  checkCount(payloads.length);
  if (!isText && !isUtf8(body)) throw toRequestError(new EncodingError("is not valid UTF-8"));
  return yield* mapYielding(payloads, (payload) => Buffer.from(payload));
}

/** Throws RequestError. */
export function checkCount(recordCount: number): void {
  const { batchRecords } = RECORD_LIMITS;
  if (recordCount <= batchRecords) return;
  throw new RequestError(413, `the request has more than ${batchRecords} records`);
}

/** Throws RequestError if the stated charset counts, and is unknown or contradicts the body. */
export function chooseEncoding(
  body: Uint8Array,
  contentType: string,
  encoding: string | undefined,
): EncodingChoice {
  if (encoding !== undefined) return { encoding };
  const charset = charsetOf(contentType, body);
  if (charset !== undefined && !isEncoding(charset)) {
    throw new RequestError(415, `the charset ${charset} is not supported; ${ENCODING_REMEDY}`);
  }
  const conflict = findCharsetConflict(charset, body);
  if (conflict === undefined) return { charset };
  throw new RequestError(
    400,
    `the body ${conflict}; correct Content-Type, or set encoding in the http source`,
  );
}

/** Returns `body` itself if it is UTF-8. Throws RequestError. */
export function toUtf8(body: Uint8Array, choice: EncodingChoice): Uint8Array {
  try {
    const decoder = decoderFor(body, choice);
    if (decoder.encoding === "utf-8" && isUtf8(body)) return body;
    return Buffer.from(decodeText(body, decoder));
  } catch (error) {
    throw toRequestError(error);
  }
}

function withoutMark(utf8: Uint8Array): Uint8Array {
  return encodingOfMark(utf8) === "utf-8" ? utf8.subarray(3) : utf8;
}

/** Returns other errors than EncodingError as they are. */
export function toRequestError(error: unknown): unknown {
  if (!(error instanceof EncodingError)) return error;
  return new RequestError(400, `the body ${error.message}; ${ENCODING_REMEDY}`);
}

/** Returns at most one payload more than a request may have. */
function* splitJson(text: string, hasLines: boolean): Work<string[]> {
  const limit = RECORD_LIMITS.batchRecords + 1;
  const trimmed = text.trim();
  if ((!hasLines || trimmed.includes("\n")) && (yield* isJsonYielding(trimmed))) {
    return trimmed.startsWith("[") ? (yield* itemsYielding(trimmed, limit)).texts : [trimmed];
  }
  const payloads: string[] = [];
  for (const line of linesOf(text)) {
    yield;
    if (line === undefined) continue;
    const payload = line.text.trim();
    if (yield* isJsonYielding(payload)) {
      if (payloads.push(payload) < limit) continue;
      break;
    }
    const isOneValue = !hasLines && payloads.length === 0;
    const error = isOneValue ? describeJsonError(text) : describeJsonError(line.text, line.number);
    const hint = JSON_START.test(trimmed) ? "" : "; send text with Content-Type: text/plain";
    throw new RequestError(400, `the body is not JSON: ${error}${hint}`);
  }
  return payloads;
}
