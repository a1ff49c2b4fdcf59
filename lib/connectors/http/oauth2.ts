/** OAuth2 with client credentials (RFC 6749, 4.4): the options, and the request for a token. */
import { Buffer } from "node:buffer";
import * as z from "zod";
import type { Millis } from "../../base/mod.ts";
import type { HttpClient } from "../../steps/http_client.ts";
import { answerOf, exchange, type Limit, readStart } from "../../steps/http_request.ts";
import {
  type Finding,
  PermanentError,
  type StepContext,
  StepUnavailableError,
} from "../../steps/step.ts";
import { TLS_OPTION } from "../../steps/tls_option.ts";
import { HTTP_STEP_LIMITS } from "./limits.ts";
import { HTTP_URL } from "./url_template.ts";

export const OAUTH2_OPTION = z.strictObject({
  tokenUrl: HTTP_URL,
  clientId: z.string().min(1),
  clientSecret: z.string().min(1),
  scopes: z.array(z.string().min(1)).default([]),
  parameters: z.record(z.string().min(1), z.string(), { error: "must be a map" }).default({}),
  tls: TLS_OPTION,
}).optional().meta({
  description: "Gets a bearer token with [client credentials](../apis.md#oauth2)",
});

export type OAuth2Options = NonNullable<z.output<typeof OAUTH2_OPTION>>;

export const OAUTH2_SECRETS =
  /^oauth2\.(clientSecret|tls\.key|parameters\..*(secret|password|token|assertion))$/i;

/** Where a request has the id and secret. Many servers do not URL-decode the header, and need `rawHeader`. */
export type ClientAuthentication = "header" | "body" | "rawHeader";

export type Grant = {
  readonly accessToken: string;
  /** Infinity if the server does not say. */
  readonly lifetimeMs: Millis;
};

/** The server refuses the client or its request. */
export class GrantRefusedError extends PermanentError {}

/** The server asks for a pause. */
export class GrantDelayedError extends StepUnavailableError {
  constructor(message: string, readonly retryAfterMs: Millis) {
    super(message);
  }
}

const TRANSIENT: readonly number[] = [408, 425, 429];
const TRANSIENT_ERROR = /^(temporarily_unavailable|server_error|slow_down)$/;
const LOOPBACK = /^(localhost|127\.[\d.]+|\[::1\])$/;

export function checkOAuth2(
  { oauth2, headers, url }: Readonly<Record<string, unknown>>,
): Finding[] {
  if (oauth2 === undefined) return [];
  const message = "cannot be used with oauth2, which sets the header Authorization; remove one";
  const paths = Object.keys(Object(headers)).filter((name) => /^authorization$/i.test(name))
    .map((name) => `headers.${name}`);
  const findings = paths.map((path): Finding => ({ severity: "error", path, message }));
  if (URL.parse(String(url))?.username) {
    findings.push({ severity: "error", path: "url", message: `has a user, so it ${message}` });
  }
  const tokenUrl = URL.parse(String(Object(oauth2).tokenUrl));
  if (tokenUrl?.protocol !== "http:" || LOOPBACK.test(tokenUrl.hostname)) return findings;
  const risk = "sends the secret without encryption; use https";
  return [...findings, { severity: "warning", path: "oauth2.tokenUrl", message: risk }];
}

/** Throws StepUnavailableError. */
export async function requestGrant(
  client: HttpClient,
  options: OAuth2Options,
  authentication: ClientAuthentication,
  context: StepContext,
  limit: Limit,
): Promise<Grant> {
  const { tokenUrl } = options;
  const read = async (response: Response): Promise<Grant> => {
    if (response.ok) return toGrant(await readWhole(response, context, limit), options);
    const answer = await answerOf(response, tokenUrl, context, "oauth2.tokenUrl");
    const message = `cannot get a token: ${answer.message}`;
    const isTransient = TRANSIENT_ERROR.test(String(parseFields(answer.text).error));
    if (answer.status >= 500 || TRANSIENT.includes(answer.status) || isTransient) {
      throw new GrantDelayedError(message, answer.retryAfterMs);
    }
    throw new GrantRefusedError(`${message}; check the options of oauth2`);
  };
  try {
    return await exchange(
      client,
      tokenUrl,
      toRequest(options, authentication),
      context,
      limit,
      read,
    );
  } catch (error) {
    if (error instanceof GrantRefusedError || error instanceof GrantDelayedError) throw error;
    // A sink would blame its records for a request without a response.
    const Kind = error instanceof PermanentError ? PermanentError : StepUnavailableError;
    throw new Kind(`cannot get a token: ${(error as Error).message}`);
  }
}

/** Throws if the body breaks off. */
async function readWhole(response: Response, context: StepContext, limit: Limit): Promise<string> {
  const { tokenResponseBytes } = HTTP_STEP_LIMITS;
  let hasEnded = response.body === null;
  const watched = response.body?.pipeThrough(
    new TransformStream({ flush: () => void (hasEnded = true) }),
  );
  const text = await readStart(new Response(watched), context, limit.limitMs, tokenResponseBytes);
  if (hasEnded || Buffer.byteLength(text) >= tokenResponseBytes) return text;
  throw new Error("the response has broken off");
}

/** The ways that send different requests, in the order in which they are tried. */
export function authenticationsFor(
  { clientId, clientSecret }: OAuth2Options,
): ClientAuthentication[] {
  const needsEncoding = /[^\w.!~*'()-]/.test(clientId + clientSecret);
  return needsEncoding ? ["header", "body", "rawHeader"] : ["header", "body"];
}

function toRequest(
  { clientId, clientSecret, scopes, parameters }: OAuth2Options,
  authentication: ClientAuthentication,
): RequestInit {
  const headers = new Headers({ accept: "application/json" });
  const body = new URLSearchParams({ grant_type: "client_credentials", ...parameters });
  if (scopes.length > 0) body.set("scope", scopes.join(" "));
  if (authentication === "body") {
    body.set("client_id", clientId);
    body.set("client_secret", clientSecret);
  } else {
    const encode = authentication === "header" ? encodeURIComponent : String;
    const pair = [clientId, clientSecret].map((text) => encode(text.toWellFormed()));
    headers.set("authorization", `Basic ${Buffer.from(pair.join(":")).toString("base64")}`);
  }
  return { method: "POST", headers, body };
}

/** Its errors leave out the response, which can have a token under another name. */
function toGrant(text: string, { tokenUrl }: OAuth2Options): Grant {
  const fields = parseFields(text);
  const { access_token: accessToken, token_type: type, expires_in: seconds, error } = fields;
  const start = `cannot get a token: ${new URL(tokenUrl).host} responded`;
  if (typeof accessToken !== "string" || !/^[ -~]+$/.test(accessToken)) {
    const problem = typeof error === "string"
      ? `with ${error.slice(0, 100)}`
      : "without access_token";
    if (TRANSIENT_ERROR.test(String(error))) throw new GrantDelayedError(`${start} ${problem}`, 0);
    throw new GrantRefusedError(`${start} ${problem}; check the options of oauth2`);
  }
  if (typeof type === "string" && /^(dpop|mac)$/i.test(type)) {
    throw new GrantRefusedError(
      `${start} with a ${type} token; allow bearer tokens for the client`,
    );
  }
  return { accessToken, lifetimeMs: Number(seconds) > 0 ? Number(seconds) * 1_000 : Infinity };
}

/** Some servers answer with a form. */
function parseFields(text: string): Readonly<Record<string, unknown>> {
  try {
    return Object(JSON.parse(text));
  } catch {
    return Object.fromEntries(new URLSearchParams(text));
  }
}
