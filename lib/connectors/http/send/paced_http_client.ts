import { Buffer } from "node:buffer";
import { isDeepStrictEqual } from "node:util";
import type { Millis } from "../../../base/mod.ts";
import { HttpClient } from "../../../steps/http_client.ts";
import {
  answerOf,
  exchange,
  locationOf,
  rateLimitMs,
  readStart,
  toStatusError,
} from "../../../steps/http_request.ts";
import { type StepContext, StepUnavailableError } from "../../../steps/step.ts";
import { AccessTokens } from "../access_tokens.ts";
import { mergeHeaders } from "../headers.ts";
import { HTTP_STEP_LIMITS } from "../limits.ts";
import type { Options } from "./options.ts";
import { isOutage, isSuccess } from "./statuses.ts";
import type { LoginOptions } from "../../../steps/login_options.ts";
import { loginHeader, withoutUser } from "../login.ts";

export type Reply = {
  readonly status: number;
  /** Names the host and the status, and has the start of an error's body. */
  readonly message: string;
  /** The body of a 2xx for the option `response`, unless it is too large. Otherwise its start, which can come later. */
  readonly text: Promise<string | undefined>;
  /** The header `Location` of a status other than 2xx. */
  readonly location?: string | undefined;
};

export type ServiceOptions = LoginOptions & Pick<Options, "url" | "headers" | "oauth2" | "timeout">;

/** Reads the whole body of a 2xx. Returns undefined if it is too large. */
export type ReadBody = (response: Response) => Promise<string | undefined>;

/** `isForeign`: a redirect has led to another origin, which gets no token and no login. */
type Request = RequestInit & { readonly headers: Headers; readonly isForeign?: boolean };
/** `resetMs`: the time until a rate limit that has refused the request is reset. */
type PausingReply = Reply & { readonly retryAfterMs: Millis; readonly resetMs: Millis };

const LIMITING_STATUSES: readonly number[] = [403, 429];
/** nginx completes the handshake without a valid client certificate, and then answers with status 400. */
const CERTIFICATE_REFUSED =
  /^<html>\s*<head><title>400 (The SSL certificate error|No required SSL certificate)/;

/** Sends the requests of a sink or a lookup with its token, and none while the service has asked for a pause. */
export class PacedHttpClient {
  readonly #client: HttpClient;
  readonly #tokens: AccessTokens | undefined;
  /** The header for `username` and `password`. The client itself sends the login of a URL. */
  readonly #login: string | undefined;
  /** From `Retry-After` or a rate limit, on the monotonic clock. All instances of a sink share it. */
  readonly #pause: { until: Millis; status: number; reason: string };

  /** Without `readBody`, a reply has only the start of its body. `waitsForReset`: a rate limit pauses all requests. */
  constructor(
    private readonly options: ServiceOptions & { readonly waitsForReset?: boolean },
    private readonly context: StepContext,
    private readonly readBody?: ReadBody,
  ) {
    const api = { url: options.url.sample("x"), tls: options.tls };
    this.#client = new HttpClient(api);
    const hasLogin = options.username !== undefined || options.password !== undefined;
    this.#login = hasLogin ? loginHeader({ ...options, url: api.url }).authorization : undefined;
    const kept = context.keep<{ tokens?: AccessTokens | undefined }>("tokens", () => ({}));
    if (!isDeepStrictEqual([kept.tokens?.options, kept.tokens?.api], [options.oauth2, api])) {
      kept.tokens = options.oauth2 && new AccessTokens(options.oauth2, api, context);
    }
    this.#tokens = kept.tokens;
    this.#pause = context.keep("pause", () => ({ until: -Infinity, status: 0, reason: "" }));
  }

  /**
   * Throws StepUnavailableError, or NoResponseError if the outcome is unknown. `onStatus` also gets the status
   * of a response that asks for a pause.
   */
  async request(
    url: string,
    init: Request,
    signal: AbortSignal,
    onStatus?: (status: number) => void,
  ): Promise<Reply> {
    const { clock } = this.context;
    const pause = this.#pause;
    if (clock.monotonic() < pause.until) throw toStatusError(pause.status, pause.reason);
    const limit = { signal, limitMs: this.options.timeout };
    const login = init.isForeign ? undefined : this.#login;
    const target = login === undefined ? url : withoutUser(url).href;
    const send = async (authorization?: string): Promise<PausingReply> => {
      if (authorization !== undefined) init.headers.set("authorization", authorization);
      const read = (it: Response) => this.#readSuccess(it, url);
      const answer = await exchange(this.#client, target, init, this.context, limit, read);
      return answer instanceof Response ? await this.#readError(answer, url) : answer;
    };
    const tokens = init.isForeign ? undefined : this.#tokens;
    const reply = await (tokens?.authorize(limit, send) ?? send(login));
    const { status, message, retryAfterMs, resetMs } = reply;
    onStatus?.(status);
    const pauseMs = retryAfterMs || resetMs;
    if (pauseMs === 0) return reply;
    const until = clock.monotonic() + pauseMs;
    const cause = retryAfterMs > 0 ? "Retry-After" : "rate limit";
    const reason = `${message}; waiting ${Math.ceil(pauseMs / 1_000)} s for its ${cause}`;
    if (until > pause.until) Object.assign(pause, { until, status, reason });
    if (isOutage(status)) throw toStatusError(status, reason);
    return reply;
  }

  /** The service need not support the method: any response of its own will do. */
  async probe(url: string, signal: AbortSignal): Promise<void> {
    const headers = mergeHeaders({}, this.options.headers);
    const { status, message } = await this.request(url, { method: "OPTIONS", headers }, signal);
    if (status > 501) throw toStatusError(status, message);
  }

  /** Returns an error as it is, since its body need not come within the time limit. */
  async #readSuccess(response: Response, url: string): Promise<PausingReply | Response> {
    const { status } = response;
    if (!isSuccess(status)) return response;
    const { successBodyMs, successBodyBytes } = HTTP_STEP_LIMITS;
    const text = this.readBody === undefined
      ? readStart(response, this.context, successBodyMs, successBodyBytes)
      : Promise.resolve(await this.readBody(response));
    const message = `${new URL(url).host} responded with ${status}`;
    return { status, message, text, retryAfterMs: 0, resetMs: 0 };
  }

  async #readError(response: Response, url: string): Promise<PausingReply> {
    const answer = await answerOf(response, url, this.context);
    const { status, headers } = response;
    if (status === 400 && CERTIFICATE_REFUSED.test(answer.text ?? "")) {
      const { host } = new URL(url);
      throw new StepUnavailableError(
        `${host} requires a client certificate that it trusts and that has not expired; set tls.cert and tls.key to one`,
      );
    }
    const location = locationOf(headers);
    const resetMs = this.options.waitsForReset && LIMITING_STATUSES.includes(status)
      ? rateLimitMs(status, headers, this.context.clock.wall())
      : 0;
    return { ...answer, location, resetMs, text: Promise.resolve(answer.text) };
  }
}

/** Undefined if the body exceeds the limit. */
export async function readBytes({ body }: Response, maxBytes: number): Promise<Buffer | undefined> {
  const chunks: Uint8Array[] = [];
  let length = 0;
  for await (const chunk of body ?? []) {
    if ((length += chunk.length) > maxBytes) return undefined;
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

/** Reads a body for the option `response` of the sink. */
export async function readResponse(response: Response): Promise<string | undefined> {
  return (await readBytes(response, HTTP_STEP_LIMITS.responseBytes))?.toString();
}
