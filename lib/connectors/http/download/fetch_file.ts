/** Downloads a file, or the pages of an API, into a spool. */
import { messageOf } from "../../../base/mod.ts";
import type { SpooledFiles } from "../../../formats/files/spooled_file.ts";
import { explainingFile, type WholeFile } from "../../../formats/files/whole_files.ts";
import { type Compression, compressionOfBytes, unpack } from "../../../formats/compression.ts";
import type { ReadableFile } from "../../../formats/input.ts";
import { readFrom } from "../../../formats/text_stream.ts";
import type { Limit } from "../../../steps/http_request.ts";
import { PermanentError, type StepContext } from "../../../steps/step.ts";
import { TimeLimitError, withTimeLimit } from "../../../steps/time_limit.ts";
import { HTTP_STEP_LIMITS } from "../limits.ts";
import { withoutUser } from "../login.ts";
import { fileNameOf, isWebPage } from "./file_name.ts";
import { findNextLink, type Page } from "./next_page.ts";
import { type Answered, type DownloadOptions, requestFile } from "./request_file.ts";

const READ_BYTES = 256 * 1_024;
const SHORT_BODY_BYTES = 1_024;

/** Returns one file for each page. Throws PermanentError. */
export async function fetchFiles(
  options: DownloadOptions,
  spool: SpooledFiles,
  context: StepContext,
  signal: AbortSignal,
): Promise<WholeFile[]> {
  const pages: (Page & WholeFile)[] = [];
  const visited = new Set<string>();
  for (let url = withoutUser(options.url);;) {
    visited.add(url.href);
    const page = await fetchPage(url, options, spool, context, signal);
    const name = pages[0] ? `page ${pages.length + 1}/${pages[0].name}` : page.name;
    pages.push({ ...page, name });
    const link = await findNextLink(pages, options);
    if (link === undefined) return pages;
    const next = URL.parse(link, page.url);
    if (next === null || !/^https?:$/.test(next.protocol)) {
      throw new PermanentError(`${page.url.host} names a next page that is not an HTTP URL`);
    }
    url = withoutUser(next);
    if (visited.has(url.href) || pages.length >= HTTP_STEP_LIMITS.pollPages) {
      throw new PermanentError(
        `the pages of ${url.host} have not ended after ${pages.length}; read them with the source poll`,
      );
    }
  }
}

async function fetchPage(
  start: URL,
  options: DownloadOptions,
  spool: SpooledFiles,
  context: StepContext,
  signal: AbortSignal,
): Promise<Page & WholeFile> {
  const limit = { signal, limitMs: options.timeout };
  const answered = await requestFile(start, options, context, limit);
  const { response: { headers }, url } = answered;
  const name = fileNameOf(new URL(options.url), url, headers);
  const body = await spool.add(readBody(answered, context, limit));
  const packed = headers.has("content-encoding") && compressionOfBytes(await body.read(0, 4));
  const content = packed
    ? await explainingFile(name, () => spool.add(unpacked(body, packed)))
    : body;
  const isText = options.format === "text" || options.format === "raw";
  if (!isText && isWebPage(await content.read(0, 1_024), headers)) {
    throw new PermanentError(
      `${url.host} has sent an HTML page, not data; if it asks for a login, send a token in ` +
        "headers, or else use the direct link to the file",
    );
  }
  await checkStatedType({ name, content }, answered, options);
  return { ...answered, name, content };
}

/** An API can send its error with the status 200, which would pass for the header of a CSV file. */
async function checkStatedType(
  { name, content }: WholeFile,
  { response: { headers }, url: { host } }: Answered,
  { format }: DownloadOptions,
): Promise<void> {
  const type = headers.get("content-type") ?? "";
  if (format !== undefined || !/\.[ct]sv$/i.test(name)) return;
  const head = (await content.read(0, SHORT_BODY_BYTES)).toString().trim();
  const isJson = /json/i.test(type) && /^[{[]/.test(head);
  const isOneValue = await content.readSize() < SHORT_BODY_BYTES && /^[^,;|\t\r\n]+$/.test(head);
  if (!isJson && !isOneValue) return;
  throw new PermanentError({
    text:
      `${host} has sent ${JSON.stringify(head.slice(0, 100))} in place of CSV; if that is the ` +
      "file, set format",
    options: [["format", isJson ? "json" : "csv"]],
  });
}

/** The time limit applies to each part, so a large file can take any time. */
async function* readBody(
  { response: { body, headers }, url: { host, protocol } }: Answered,
  context: StepContext,
  limit: Limit,
): AsyncGenerator<Uint8Array> {
  if (body === null) return;
  const stated = headers.get("content-length");
  const totalBytes = stated === null ? undefined : Number(stated);
  // Without a buffer of ours, each part of 4 KiB would get one of 64 KiB.
  const reader = body.getReader({ mode: "byob" });
  let bytes = 0;
  const brokenOff = (cause: string): PermanentError => {
    const total = totalBytes === undefined ? "" : ` of ${totalBytes}`;
    return new PermanentError(
      `the download from ${host} broke off after ${bytes}${total} bytes: ${cause}; run the job again`,
    );
  };
  try {
    refuseEncoding(headers, host);
    for (let buffer = new ArrayBuffer(READ_BYTES);;) {
      const read = () => reader.read(new Uint8Array(buffer));
      const { done, value } = await withTimeLimit(context, { waitsFor: host, ...limit }, read)
        .catch((error: unknown) => {
          limit.signal.throwIfAborted();
          throw brokenOff(error instanceof TimeLimitError ? error.message : causeOf(error));
        });
      if (done) break;
      context.status.setProgress(0, bytes += value.length, totalBytes);
      yield value;
      buffer = value.buffer;
    }
  } finally {
    // A stream that has failed rejects this with the error that is thrown already.
    await reader.cancel().catch(() => {});
  }
  if (bytes < (totalBytes ?? 0)) throw brokenOff("the server has ended the response");
  // HTTP/2, which only TLS offers here, marks the end without these headers.
  const endsWithConnection = protocol === "http:" || headers.has("connection");
  if (stated !== null || headers.has("transfer-encoding") || !endsWithConnection) return;
  const text = `${host} has not stated the size of the file, so a download that broke off would ` +
    "look complete; check the number of rows";
  context.status.report({ kind: "warning", code: "check_unavailable", key: "size", text });
}

/** A server can compress the body although the request has not allowed it. */
async function* unpacked(body: ReadableFile, compression: Compression): AsyncGenerator<Uint8Array> {
  const read = unpack(compression, readFrom(body, 0));
  for (let bytes; (bytes = await read(READ_BYTES)).length > 0;) yield bytes;
}

/** Only gzip and zstd can be unpacked. */
function refuseEncoding(headers: Headers, host: string): void {
  const encoding = headers.get("content-encoding") ?? "";
  if (!/\b(br|deflate|compress)\b/i.test(encoding)) return;
  throw new PermanentError(
    `${host} has sent the file in the encoding ${encoding}, which is not supported; download it ` +
      "with curl --compressed",
  );
}

/** Deno names all layers, from the request to the system call; the last one is the cause. */
function causeOf(error: unknown): string {
  return messageOf(error).split(": ").at(-1) as string;
}
