/** The options of steps that send requests. */
import * as z from "zod";
import { STEP_LIMITS } from "../../base/mod.ts";
import { formatName } from "../../base/config/mod.ts";
import { durationBetween } from "../../steps/options/schema.ts";
import { type Finding, StepUnavailableError } from "../../steps/step.ts";
import { checkTls, httpsFieldsOf, type TlsOption } from "../../steps/tls_option.ts";
import { HTTP_STEP_LIMITS } from "./limits.ts";
import { OAUTH2_OPTION, OAUTH2_SECRETS, type OAuth2Options } from "./oauth2.ts";
import { LOGIN_OPTIONS, LOGIN_SECRETS } from "../../steps/login_options.ts";

/** These headers carry credentials. */
const SECRET_HEADERS = /^headers\.(.*authorization|cookie|.*(api-?key|token|secret|password).*)$/i;

export const REQUEST_SECRETS: RegExp = new RegExp(
  `${SECRET_HEADERS.source}|${OAUTH2_SECRETS.source}|${LOGIN_SECRETS.source}`,
  "i",
);

const DEFAULT_TIMEOUT = `${STEP_LIMITS.callTimeoutMs / 1_000}s`;

export const REQUEST_OPTIONS = {
  headers: z.record(z.string().min(1), z.string(), { error: "must be a map of headers" })
    .default({}).meta({
      description:
        "Further headers, which replace the defaults; those with credentials must be references",
    }),
  oauth2: OAUTH2_OPTION,
  ...LOGIN_OPTIONS,
  timeout: durationBetween(1, HTTP_STEP_LIMITS.timeoutMs).prefault(DEFAULT_TIMEOUT).meta({
    description: "Time for the service to answer a request",
  }),
};

export const HEADER_NAME = /^[\w!#$%&'*+.^`|~-]+$/;

export function headerName(): z.ZodString {
  return z.string().regex(HEADER_NAME, { error: "must be the name of a header, such as X-Event" });
}

/** `fetch` removes white space at the ends, and sends a character as one byte. */
const VALUE = /^[\t -~\x80-\xff]*$/;
/** `fetch` drops or replaces these. */
const AUTOMATIC = /^(host|content-length|transfer-encoding)$/i;
const NO_EXPRESSIONS = "has ${…}, which is not evaluated in a header; write a fixed value, " +
  "or a reference such as { env: NAME }";

export function checkRequestTls(
  { url, tls, oauth2 }: Readonly<Record<string, unknown>>,
): Finding[] {
  const { tokenUrl, tls: tokenTls } = Object(oauth2);
  return [...checkTls(tls, "tls", url), ...checkTls(tokenTls, "oauth2.tls", tokenUrl)];
}

type RequestTls = {
  readonly tls?: TlsOption | undefined;
  readonly oauth2?: OAuth2Options | undefined;
};

/** Rejects as the clients of a step throw for its resolved options. It sends no request. */
export function inspectRequestTls(url: string, { tls, oauth2 }: RequestTls): Promise<void> {
  return Promise.try(() => {
    httpsFieldsOf(tls, "tls", url);
    httpsFieldsOf(oauth2?.tls, "oauth2.tls", oauth2?.tokenUrl);
  });
}

export function checkHeaders({ headers = {} }: Readonly<Record<string, unknown>>): Finding[] {
  const names = new Map<string, string>();
  return Object.entries(headers as object).flatMap(([name, value]): Finding[] => {
    const path = `headers.${formatName(name)}`;
    const earlier = names.get(name.toLowerCase());
    names.set(name.toLowerCase(), name);
    const text = typeof value === "string" ? value : "";
    const error = syntaxError(name, text) ??
      (AUTOMATIC.test(name) ? "follows from url and the body; remove it" : undefined) ??
      (text.includes("${") ? NO_EXPRESSIONS : undefined) ??
      (earlier && `is the same header as ${earlier}; remove one`);
    if (error !== undefined) return [{ severity: "error", path, message: error }];
    if (name.toLowerCase() !== "idempotency-key") return [];
    const message = "is the same for all requests, so the service may take them for repeats; " +
      "without it, each record has a key of its own";
    return [{ severity: "warning", path, message }];
  });
}

/** `own` replace `defaults` in any case. Throws StepUnavailableError if one cannot be sent. */
export function mergeHeaders(
  defaults: Readonly<Record<string, string>>,
  own: Readonly<Record<string, string>>,
): Headers {
  const headers = new Headers(defaults);
  for (const [name, value] of Object.entries(own)) {
    const error = syntaxError(name, value);
    if (error !== undefined) throw new StepUnavailableError(`headers.${formatName(name)} ${error}`);
    headers.set(name, value);
  }
  return headers;
}

/** Without the value, which can be a secret. */
function syntaxError(name: string, value: string): string | undefined {
  if (!HEADER_NAME.test(name)) return "is not the name of a header; use letters, digits and -";
  if (VALUE.test(value.trim())) return undefined;
  return "has a character that HTTP cannot send; use ASCII on one line, or percent-encode the value";
}
