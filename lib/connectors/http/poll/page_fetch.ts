/** Sends the request for a page, and follows its redirections. */
import { Buffer } from "node:buffer";
import type { Millis } from "../../../base/mod.ts";
import type { HttpClient } from "../../../steps/http_client.ts";
import { type StepContext, StepUnavailableError } from "../../../steps/step.ts";
import type { PageMemory } from "./page_memory.ts";
import { type PageRequest } from "./page_request.ts";
import {
  answerOf,
  exchange,
  type Limit,
  locationOf,
  RATE_LIMITED,
  rateLimitMs,
  retryAfterMs,
} from "../../../steps/http_request.ts";
import type { AccessTokens } from "../access_tokens.ts";
import { HTTP_STEP_LIMITS } from "../limits.ts";
import { withoutUser } from "../login.ts";

export type PageResponse = {
  /** After redirections. */
  readonly url: URL;
  readonly status: number;
  readonly headers: Headers;
  readonly bytes: Buffer;
  /** Set for a format whose body is nothing but records. */
  readonly records?: readonly { readonly text: string; readonly error?: string }[];
  /** Time for which the API wants no further request. */
  readonly pauseMs: Millis;
};

/** Whether the same request can succeed later. */
export type Prospect = "likely" | "doubtful" | "none";

/** The API has answered, but not with a page. */
export class PageError extends StepUnavailableError {
  constructor(
    message: string,
    readonly prospect: Prospect,
    readonly status = 200,
    readonly pauseMs: Millis = 0,
  ) {
    super({ text: message, failureKind: status === 200 ? undefined : `http_${status}` });
  }
}

export type Api = {
  readonly origin: string;
  readonly client: HttpClient;
  readonly tokens: AccessTokens | undefined;
  readonly memory: PageMemory;
};

type Redirection = { readonly status: number; readonly target: URL };

const READ_BYTES = 64 * 1024;
const STREAM_FORMATS: ReadonlyMap<string, CompressionFormat> = new Map([
  ["gzip", "gzip"],
  ["deflate", "deflate"],
  ["br", "brotli"],
]);
export const TRUST = "if the response is all that you need, set trustResponse to true";
export const REDIRECTS: readonly number[] = [301, 302, 303, 307, 308];
const TRANSIENT: readonly number[] = [408, 409, 423, 425, 429];

/** Only the API's origin gets the headers, the token and the body. Throws StepUnavailableError. */
export async function fetchPage(
  request: PageRequest,
  { origin, client, tokens, memory }: Api,
  context: StepContext,
  limit: Limit,
): Promise<PageResponse> {
  let { url, method, body } = request;
  for (let count = 0; count <= HTTP_STEP_LIMITS.pollRedirects; count++) {
    const isOwn = url.origin === origin;
    const headers = new Headers(
      isOwn ? request.headers : { accept: "application/json, */*;q=0.5" },
    );
    const init = isOwn ? { method, body: body ?? null } : {};
    const send = (authorization?: string) => {
      if (authorization !== undefined) headers.set("authorization", authorization);
      return exchange(
        client,
        url.href,
        { ...init, headers: withoutUnpacking(headers) },
        { ...context, timers: memory.excuse(context.timers) },
        limit,
        (it) => readResponse(it, url, isOwn, context, memory),
      );
    };
    const result = await (isOwn && tokens ? tokens.authorize(limit, send) : send());
    if (result instanceof PageError) throw result;
    if (!("target" in result)) return result;
    url = result.target;
    if (result.status === 303) {
      method = "GET";
      body = undefined;
    }
  }
  throw new PageError(
    `${request.url.host} redirects more than ${HTTP_STEP_LIMITS.pollRedirects} times; check url`,
    "none",
  );
}

/**
 * `fetch` drops all that follows the first member of a gzip response. It leaves the body as it is if the first
 * `Accept-Encoding` line is `identity`; a second line adds to that list.
 */
export function withoutUnpacking(headers: Headers): [string, string][] {
  const others = [...headers].filter(([name, value]) =>
    name !== "accept-encoding" || value !== "identity"
  );
  return [["accept-encoding", "identity"], ...others];
}

async function readResponse(
  response: Response,
  url: URL,
  isOwn: boolean,
  context: StepContext,
  memory: PageMemory,
): Promise<PageResponse | Redirection | PageError> {
  const { status, headers, ok } = response;
  const now = context.clock.wall();
  const pauseMs = retryAfterMs(headers, now) || rateLimitMs(status, headers, now);
  if (ok) return { url, status, headers, pauseMs, bytes: await readBody(response, url, memory) };
  const { message } = await answerOf(withPlainBody(response), url.href, context);
  const location = locationOf(headers);
  if (REDIRECTS.includes(status) && location !== undefined) {
    return { status, target: resolveLink(location, url) };
  }
  const note = isOwn ? "" : `; it got no headers, since ${url.origin} is not the origin of url`;
  const isTransient = status >= 500 || TRANSIENT.includes(status) ||
    (status !== 401 && (pauseMs > 0 || RATE_LIMITED.test(message)));
  return new PageError(message + note, isTransient ? "likely" : "none", status, pauseMs);
}

/** For the text of an error. */
function withPlainBody(response: Response): Response {
  const { body, status, headers } = response;
  const format = STREAM_FORMATS.get(headers.get("content-encoding")?.toLowerCase() ?? "");
  if (body === null || format === undefined) return response;
  return new Response(body.pipeThrough(new DecompressionStream(format)), { status, headers });
}

export function resolveLink(target: string, base: URL): URL {
  const url = URL.parse(target, base);
  if (url !== null && /^https?:$/.test(url.protocol)) return withoutUser(url);
  throw new PageError(`${base.host} names a next page that is not an HTTP URL`, "none");
}

function checkSize(bytes: number, { host }: URL, memory: PageMemory): void {
  const { pollPageBytes } = HTTP_STEP_LIMITS;
  const reason = bytes <= pollPageBytes
    ? memory.whyTooLarge(bytes)
    : `is larger than ${pollPageBytes} bytes; ask for smaller pages in url, or download it and use the file source`;
  if (reason !== undefined) throw new PageError(`the response of ${host} ${reason}`, "none");
}

async function readBody(
  { body, headers }: Response,
  url: URL,
  memory: PageMemory,
): Promise<Buffer> {
  const announced = Number(headers.get("content-length")) || 0;
  const parts: Uint8Array<ArrayBuffer>[] = [];
  // Without a buffer of ours, each part of 4 KiB would get one of 64 KiB.
  const reader = body?.getReader({ mode: "byob" });
  let buffer = new ArrayBuffer(READ_BYTES);
  try {
    for (let length = 0; reader !== undefined;) {
      const { done, value } = await reader.read(new Uint8Array(buffer));
      if (done) break;
      checkSize(Math.max(announced, length += value.length), url, memory);
      await (announced > 0 ? memory.reserveBody(announced) : memory.reserveGrowing(length));
      parts.push(value.slice());
      buffer = value.buffer;
    }
  } catch (error) {
    await reader?.cancel().catch(() => {});
    throw error;
  }
  const bytes = Buffer.concat(parts);
  // Returns the memory now: a collection may come only after the page has been parsed.
  for (const part of parts) part.buffer.transfer(0);
  return bytes;
}
