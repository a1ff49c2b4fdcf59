/** Requests a file: follows redirections, and waits for a server that is unavailable. */
import type { Message, Millis } from "../../../base/mod.ts";
import { sleep } from "../../../base/wait.ts";
import { HttpClient } from "../../../steps/http_client.ts";
import { answerOf, exchange, type Limit, locationOf } from "../../../steps/http_request.ts";
import { PermanentError, type StepContext, StepUnavailableError } from "../../../steps/step.ts";
import { mergeHeaders } from "../headers.ts";
import { HTTP_STEP_LIMITS } from "../limits.ts";
import { REDIRECTS, withoutUnpacking } from "../poll/page_fetch.ts";
import { loginHeader, withoutUser } from "../login.ts";
import type { ServerOptions } from "../../../steps/login_options.ts";

export type DownloadOptions = ServerOptions & {
  readonly headers: Readonly<Record<string, string>>;
  readonly timeout: number;
  readonly format?: string | undefined;
  readonly encoding?: string | undefined;
  readonly items?: string | undefined;
  readonly trustResponse?: boolean | undefined;
};

export type Answered = { readonly response: Response; readonly url: URL };

type Outage = { readonly reason: string; readonly retryAfterMs: Millis };

const OUTAGE_STATUSES: readonly number[] = [408, 425, 429, 502, 503, 504];
const RETRY_MS: Millis = 2_000;

/** Throws PermanentError. During an outage the stage is blocked, so the job's timeout ends the wait. */
export async function requestFile(
  start: URL,
  options: DownloadOptions,
  context: StepContext,
  limit: Limit,
): Promise<Answered> {
  const { status, timers } = context;
  const client = new HttpClient(options);
  try {
    for (;;) {
      const result = await request(client, start, options, context, limit).catch(toOutage);
      if ("response" in result) return result;
      status.report({ kind: "wait", key: "server", text: result.reason });
      await sleep(timers, result.retryAfterMs || RETRY_MS, limit.signal);
    }
  } finally {
    status.report({ kind: "wait", key: "server", text: undefined });
  }
}

/** Rethrows every error but that of a server which accepts no connection. */
function toOutage(error: unknown): Outage {
  if (!(error instanceof StepUnavailableError) || error instanceof PermanentError) throw error;
  const reason = `${error.message}; check the URL and the network`;
  if (error.address === undefined) throw new PermanentError(reason);
  return { reason, retryAfterMs: 0 };
}

/** Only the origin of the URL gets its user and the headers. */
async function request(
  client: HttpClient,
  start: URL,
  options: DownloadOptions,
  context: StepContext,
  limit: Limit,
): Promise<Answered | Outage> {
  const first = withoutUser(options.url);
  const { pollRedirects } = HTTP_STEP_LIMITS;
  let url = start;
  for (let count = 0; count <= pollRedirects; count++) {
    const isOwn = url.origin === first.origin;
    const headers = isOwn ? mergeHeaders(loginHeader(options), options.headers) : new Headers();
    const init = { headers: withoutUnpacking(headers) };
    const response = await exchange(
      client,
      url.href,
      init,
      context,
      limit,
      (it) => Promise.resolve(it),
    );
    const { status } = response;
    if (status === 200 || status === 203) return { response, url };
    const { message, retryAfterMs } = await answerOf(response, url.href, context);
    if (OUTAGE_STATUSES.includes(status)) {
      return { reason: `${url.host} responded with ${status}`, retryAfterMs };
    }
    const location = REDIRECTS.includes(status) ? locationOf(response.headers) : undefined;
    const target = location === undefined ? null : URL.parse(location, url);
    if (target === null || !/^https?:$/.test(target.protocol)) {
      throw new PermanentError(describeStatus(response, message, url, isOwn));
    }
    url = withoutUser(target);
  }
  throw new PermanentError(
    `${first.host} redirects more than ${pollRedirects} times; use the direct link to the file`,
  );
}

function describeStatus(
  { status, headers }: Response,
  message: string,
  url: URL,
  isOwn: boolean,
): string | Message {
  const isPage = /html/i.test(headers.get("content-type") ?? "");
  const answer = status < 400 || isPage
    ? `${url.host} responded with ${status}`
    : message.slice(0, 300);
  if (status === 401 || status === 403) {
    return isOwn
      ? { text: `${answer}; check the login, or set headers`, options: [["headers"]] }
      : `${answer}; credentials do not follow a redirect to another host, so use its URL if it needs them`;
  }
  const isTransient = status >= 500 || status === 202;
  return `${answer}; ${isTransient ? "run the job again later" : "check the URL"}`;
}
