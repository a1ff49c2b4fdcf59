/** Makes payloads of the body of a request, as its headers describe it. */
import { Buffer, isUtf8 } from "node:buffer";
import type { Transform } from "node:stream";
import { createBrotliDecompress, createGunzip, createInflate } from "node:zlib";
import { mapYielding, RECORD_LIMITS, type Work } from "../../base/mod.ts";
import { readBodyRecords } from "../../formats/body.ts";
import { unpackBytes } from "../../formats/compression.ts";
import { FileError } from "../../formats/file_text.ts";
import type { FileRecord } from "../../formats/input.ts";
import type { ReadOptions } from "../../formats/record_reader.ts";
import {
  describeJsonErrorYielding,
  isJsonYielding,
  itemsYielding,
} from "../../model/record/mod.ts";
import type { Slices } from "../../steps/in_slices.ts";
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
  options: Omit<ReadOptions, "name">,
  slices: Slices,
): Promise<Uint8Array[]> {
  const bytes = Buffer.from(buffer, byteOffset, length);
  const payloads: Uint8Array[] = [];
  const add = ({ payload, error, line }: FileRecord): void => {
    if (error !== undefined) throw new RequestError(400, `line ${line} of the body: ${error}`);
    checkCount(payloads.push(payload));
  };
  await readBodyRecords(bytes, options, HTTP_STEP_LIMITS.sourceRequestBytes, slices, add)
    .catch((error: unknown) => {
      if (!(error instanceof FileError)) throw error;
      const { cause, text } = error.about("the body");
      throw new RequestError(cause === "unpacked_too_large" ? 413 : 400, text);
    });
  if (length === 0) throw new RequestError(400, "the request has no body");
  return payloads;
}

/** Throws RequestError. */
export function* splitBody(bytes: Uint8Array, contentType: string): Work<Uint8Array[]> {
  const type = contentType.replace(/;.*/s, "").trim().toLowerCase();
  const body = toUtf8(bytes, /;\s*charset="?([^\s";]+)/i.exec(contentType)?.[1]);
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
  if (isUtf8(body)) return yield* mapYielding(payloads, (payload) => Buffer.from(payload));
  throw notIn("UTF-8");
}

/** Throws RequestError. */
export function checkCount(recordCount: number): void {
  const { batchRecords } = RECORD_LIMITS;
  if (recordCount <= batchRecords) return;
  throw new RequestError(413, `the request has more than ${batchRecords} records`);
}

function toUtf8(body: Uint8Array, declared: string | undefined): Uint8Array {
  if (declared === undefined || declared.toLowerCase() === "binary") {
    // Windows PowerShell writes UTF-16. Other bodies with these bytes may be binary.
    const start = Buffer.from(body.subarray(0, 4)).toString("hex");
    if (/^(fffe[57]b00|feff00[57]b)$/.test(start)) return toUtf8(body, "utf-16");
    return body;
  }
  const isBigEndian = declared.toLowerCase() === "utf-16" && (body[0] === 0xfe || body[0] === 0);
  let decoder: TextDecoder;
  try {
    decoder = new TextDecoder(isBigEndian ? "utf-16be" : declared, { fatal: true });
  } catch {
    throw new RequestError(415, `the charset ${declared} is not supported; send UTF-8`);
  }
  if (decoder.encoding === "utf-8" && isUtf8(body)) return body;
  try {
    return Buffer.from(decoder.decode(body));
  } catch {
    throw notIn(declared);
  }
}

function notIn(charset: string): RequestError {
  return new RequestError(
    400,
    `the body is not ${charset}; name its encoding, as in Content-Type: application/json; ` +
      "charset=iso-8859-1",
  );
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
    const error = isOneValue
      ? yield* describeJsonErrorYielding(text)
      : yield* describeJsonErrorYielding(line.text, line.number);
    const hint = JSON_START.test(trimmed) ? "" : "; send text with Content-Type: text/plain";
    throw new RequestError(400, `the body is not JSON: ${error}${hint}`);
  }
  return payloads;
}
