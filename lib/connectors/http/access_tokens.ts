import type { Millis } from "../../base/mod.ts";
import { HttpClient, type HttpClientOptions } from "../../steps/http_client.ts";
import type { Limit } from "../../steps/http_request.ts";
import type { StepContext } from "../../steps/step.ts";
import { HTTP_STEP_LIMITS } from "./limits.ts";
import {
  authenticationsFor,
  type ClientAuthentication,
  type Grant,
  GrantDelayedError,
  GrantRefusedError,
  type OAuth2Options,
  requestGrant,
} from "./oauth2.ts";

/** Times are on the monotonic clock. */
type Token = { readonly value: string; readonly renewAt: Millis; readonly expiresAt: Millis };

/** Keeps the access token of a step, in memory only. */
export class AccessTokens {
  #token: Token | undefined;
  /** Concurrent requests share it. */
  #renewal: Promise<Token> | undefined;
  #failure: { readonly error: unknown; readonly until: Millis } | undefined;
  /** Until then a 401 renews no token, since the last renewal has not helped. */
  #keepUntil: Millis = -Infinity;
  /** The same for 403. Successes do not end it, since one URL can be forbidden for good. */
  #keepForbiddenUntil: Millis = -Infinity;
  #authentication: ClientAuthentication = "header";
  readonly #client: HttpClient;

  /** `api` has the URL and the option `tls` of the step. */
  constructor(
    readonly options: OAuth2Options,
    readonly api: HttpClientOptions,
    private readonly context: StepContext,
  ) {
    this.#client = new HttpClient(clientOptionsOf(options, api));
  }

  /**
   * Calls `send` with the value for the header Authorization, and after status 401 or 403 once more with a new
   * token. Throws StepUnavailableError if there is no token.
   */
  async authorize<T extends { readonly status: number }>(
    limit: Limit,
    send: (authorization: string) => Promise<T>,
  ): Promise<T> {
    const token = await this.#get(limit);
    let answer = await send(`Bearer ${token.value}`);
    if ((answer.status === 401 || answer.status === 403) && this.#discard(token, answer.status)) {
      answer = await send(`Bearer ${(await this.#get(limit)).value}`);
    }
    if (answer.status !== 401) this.#keepUntil = -Infinity;
    return answer;
  }

  /** Returns whether the next token is another one. */
  #discard(refused: Token, status: 401 | 403): boolean {
    if (this.#token !== refused) return true;
    const now = this.context.clock.monotonic();
    if (now < (status === 401 ? this.#keepUntil : this.#keepForbiddenUntil)) return false;
    if (status === 401) this.#keepUntil = now + HTTP_STEP_LIMITS.refusedTokenMs;
    else this.#keepForbiddenUntil = now + HTTP_STEP_LIMITS.refusedTokenMs;
    this.#token = undefined;
    return true;
  }

  async #get(limit: Limit): Promise<Token> {
    const { clock } = this.context;
    if (this.#token && clock.monotonic() < this.#token.renewAt) return this.#token;
    try {
      return await (this.#renewal ??= this.#renew(limit).finally(() => this.#renewal = undefined));
    } catch (error) {
      if (this.#token && clock.monotonic() < this.#token.expiresAt) return this.#token;
      throw error;
    }
  }

  async #renew(limit: Limit): Promise<Token> {
    const { clock, addSecret } = this.context;
    const requestedAt = clock.monotonic();
    if (this.#failure && requestedAt < this.#failure.until) throw this.#failure.error;
    const { accessToken, lifetimeMs } = await this.#requestGrant(limit).catch((error: unknown) => {
      const askedMs = error instanceof GrantDelayedError ? error.retryAfterMs : 0;
      const until = clock.monotonic() + Math.max(askedMs, HTTP_STEP_LIMITS.tokenRetryMs);
      if (!limit.signal.aborted) this.#failure = { error, until };
      throw error;
    });
    addSecret?.(accessToken);
    const expiresAt = requestedAt + lifetimeMs;
    const renewAt = expiresAt - Math.min(HTTP_STEP_LIMITS.tokenMarginMs, lifetimeMs / 2);
    return this.#token = { value: accessToken, renewAt, expiresAt };
  }

  async #requestGrant(limit: Limit): Promise<Grant> {
    const { options, context } = this;
    const refusals: string[] = [];
    for (const authentication of new Set([this.#authentication, ...authenticationsFor(options)])) {
      try {
        const grant = await requestGrant(this.#client, options, authentication, context, limit);
        this.#authentication = authentication;
        return grant;
      } catch (error) {
        if (!(error instanceof GrantRefusedError)) throw error;
        refusals.push(error.message);
      }
    }
    // A way that the server does not support hides the cause behind an error about the client.
    const cause = refusals.reduce((best, it) => vaguenessOf(it) < vaguenessOf(best) ? it : best);
    throw new GrantRefusedError(cause);
  }
}

/** Without `oauth2.tls`, a token server at another origin shares only the CA of the step. */
function clientOptionsOf(
  { tokenUrl: url, tls }: OAuth2Options,
  api: HttpClientOptions,
): HttpClientOptions {
  const tlsPath = "oauth2.tls";
  if (tls !== undefined) return { url, tls, tlsPath };
  if (new URL(url).origin === new URL(api.url).origin) return api;
  const isSecure = new URL(url).protocol === "https:";
  const ca = isSecure && typeof api.tls === "object" ? api.tls.ca : undefined;
  return { url, tls: ca === undefined ? undefined : { ca }, tlsPath, keepsDefaults: true };
}

/** Errors of RFC 6749, 5.2, from the one that says the most. An answer without a known one ranks in between. */
function vaguenessOf(refusal: string): number {
  if (/invalid_(scope|grant|target|resource)|unsupported_grant_type|access_denied/.test(refusal)) {
    return 0;
  }
  return refusal.includes("invalid_client") ? 3 : refusal.includes("unauthorized_client") ? 2 : 1;
}
