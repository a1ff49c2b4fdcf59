import { Buffer, isUtf8 } from "node:buffer";
import { messageOf, type Millis, STEP_LIMITS } from "../base/mod.ts";
import { startTimeLimit } from "../base/wait.ts";
import { describeNoConnection, type HttpClient } from "./http_client.ts";
import { type StepContext, StepUnavailableError } from "./step.ts";
import { TimeLimitError, withTimeLimit } from "./time_limit.ts";

/** A request may have reached the service, which has closed the connection or run out of time. */
export class NoResponseError extends StepUnavailableError {}

/** Matches the body of an error that names a rate limit. Some APIs send no header with it. */
export const RATE_LIMITED = /rate.?limit|throttl|too many requests|quota|limit.?exceeded/i;
/** Deno has no error codes for these. */
const NO_CONNECTION = /client error \(Connect\)|^Fetch failed/;
/** Time for the body of an error. */
const ERROR_BODY_MS = 1_000;
/** Time for the body of a success. It is read only so that the connection can be used again. */
const SUCCESS_BODY_MS = 100;

export type Answer = {
  readonly status: number;
  /** For the case that it is an error. */
  readonly message: string;
  /** The start of an error's body. */
  readonly text: string;
  /** What `Retry-After` asks for, up to the limit; 0 without it. */
  readonly retryAfterMs: Millis;
};

export type Limit = { readonly signal: AbortSignal; readonly limitMs: Millis };

/** Sends a request and reads the response within the time limit. Fails with StepUnavailableError. */
export async function exchange<T>(
  client: HttpClient,
  url: string,
  init: RequestInit,
  context: StepContext,
  limit: Limit,
  read: (response: Response) => Promise<T>,
): Promise<T> {
  const target = new URL(url);
  const { host, origin } = target;
  try {
    return await withTimeLimit(
      context,
      { waitsFor: host, ...limit },
      (signal) => client.fetch(target, { ...init, signal }).then(read),
    );
  } catch (error) {
    if (error instanceof TimeLimitError) throw new NoResponseError(error.data);
    if (error instanceof StepUnavailableError) throw error;
    const message = messageOf(error);
    // Deno names all layers, from the request to the system call; the last one is the cause.
    const cause = message.split(": ").at(-1)?.replace(/ \(os error \d+\)$/, "");
    if (!NO_CONNECTION.test(message)) {
      throw new NoResponseError({
        text: `${host} does not answer: ${cause}`,
        failureKind: "no_answer",
      });
    }
    throw new StepUnavailableError(`${describeNoConnection(target)}: ${cause}`, [], origin);
  }
}

/** Discards the body, but for the beginning of an error. `option` is the one that has the URL. */
export async function answerOf(
  response: Response,
  url: string,
  context: StepContext,
  option = "url",
): Promise<Answer> {
  const { host } = new URL(url);
  const { status, headers, ok } = response;
  const reading = readStart(response, context, ok ? SUCCESS_BODY_MS : ERROR_BODY_MS);
  if (ok) return { status, message: "", text: "", retryAfterMs: 0 };
  const redirect = redirection(response, url, option);
  const text = redirect === undefined ? await reading : "";
  const shown = redirect ?? text.trim().replaceAll(/\s+/g, " ");
  return {
    status,
    message: `${host} responded with ${status}${shown && `: ${shown}`}`,
    text,
    retryAfterMs: retryAfterMs(headers, context.clock.wall()),
  };
}

function redirection(
  { status, headers }: Response,
  url: string,
  option: string,
): string | undefined {
  const target = status < 400 ? URL.parse(locationOf(headers) ?? "//", url) : null;
  // The query can repeat a secret of the URL.
  return target === null
    ? undefined
    : `it redirects to ${target.origin}${target.pathname}; if that is right, set ${option} to it`;
}

/** Returns the target of a redirect. Headers arrive as Latin-1, but many servers write this one in UTF-8. */
export function locationOf(headers: Headers): string | undefined {
  const location = headers.get("location") ?? undefined;
  const bytes = Buffer.from(location ?? "", "latin1");
  return location && isUtf8(bytes) ? bytes.toString() : location;
}

/** Seconds or a date (RFC 9110, 10.2.3). A date counts from the service's own clock. */
export function retryAfterMs(headers: Headers, now: Millis): Millis {
  const value = headers.get("retry-after") ?? "";
  const ms = /^\d+(\.\d+)?$/.test(value)
    ? Number(value) * 1_000
    : parseDate(value) - (parseDate(headers.get("date") ?? "") || now);
  return ms > 0 ? Math.min(ms, STEP_LIMITS.httpRetryAfterMs) : 0;
}

/**
 * Time until the reset of a rate limit that is used up. APIs give it as seconds to wait, as a Unix time in
 * seconds or milliseconds, or as a date.
 */
export function rateLimitMs(status: number, headers: Headers, now: Millis): Millis {
  const find = (name: string) =>
    ["x-ratelimit-", "x-rate-limit-", "ratelimit-"].map((prefix) => headers.get(prefix + name))
      .find((value) => value !== null);
  const [remaining, reset = ""] = [find("remaining"), find("reset")];
  const isUsedUp = remaining === undefined ? status === 403 : Number(remaining) === 0;
  if (!isUsedUp && status !== 429) return 0;
  const number = /^\d+(\.\d+)?$/.test(reset) ? Number(reset) : NaN;
  const at = Number.isNaN(number) ? parseDate(reset) : number < 1e11 ? number * 1_000 : number;
  const ms = number < 1e9 ? at : at - (parseDate(headers.get("date") ?? "") || now);
  return ms > 0 ? Math.min(ms, STEP_LIMITS.pollRateLimitMs) : 0;
}

/** One of the formats of HTTP has no zone. */
function parseDate(text: string): number {
  return Date.parse(/ \d{4}$/.test(text) ? `${text} GMT` : text);
}

/** The beginning of the body, as far as it comes in time. Never fails. */
export async function readStart(
  { body }: Response,
  { timers }: StepContext,
  limitMs: Millis,
  maxBytes: number = STEP_LIMITS.httpResponseBytes,
): Promise<string> {
  if (body === null) return "";
  const reader = body.getReader();
  const stop = () => void reader.cancel().catch(() => {});
  const cancelTimer = startTimeLimit(timers, limitMs, stop);
  const parts: Uint8Array[] = [];
  for (let length = 0; length < maxBytes;) {
    // The status is known, so that the rest does not matter.
    const part = (await reader.read().catch(() => undefined))?.value;
    if (part === undefined) break;
    parts.push(part);
    length += part.length;
  }
  cancelTimer();
  stop();
  return Buffer.concat(parts).subarray(0, maxBytes).toString();
}

/** The error for a status with which a server serves no record. */
export function toStatusError(status: number, text: string): StepUnavailableError {
  return new StepUnavailableError({ text, failureKind: `http_${status}` });
}
