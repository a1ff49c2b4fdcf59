/** Gets the answer for one URL of a lookup, through its redirects. */
import { decoderFor, decodeText, EncodingError } from "../../../base/mod.ts";
import { describeJsonError, isJson } from "../../../model/record/mod.ts";
import { RATE_LIMITED } from "../../../steps/http_request.ts";
import { type Answer, ANSWER_BYTES, MISSING } from "../../../transforms/lookup_systems/system.ts";
import { type StepContext, StepUnavailableError } from "../../../steps/step.ts";
import { TargetError, WriteError } from "../../../steps/write_records.ts";
import { isForm, textOf, toForm } from "../form_body.ts";
import { mergeHeaders } from "../headers.ts";
import { HTTP_STEP_LIMITS } from "../limits.ts";
import { isSuccess, StatusErrors } from "../send/statuses.ts";
import {
  PacedHttpClient,
  readBytes,
  type Reply,
  type ServiceOptions,
} from "../send/paced_http_client.ts";
import { findGraphqlErrors } from "./graphql_errors.ts";
import type { Question } from "./question.ts";

export type ApiOptions = ServiceOptions & {
  readonly method?: string | undefined;
  readonly encoding?: string | undefined;
};

/** The URL may be at fault, or the whole service. */
export type Doubt = {
  readonly kind: "doubt";
  readonly error: Error;
  readonly isRetryable: boolean;
};

const ACCEPT = { accept: "application/json" };
const WITH_BODY = { ...ACCEPT, "content-type": "application/json" };
const SEE_OTHER = 303;
const MISSES: readonly number[] = [204, 404, 410];
const REDIRECTS: readonly number[] = [301, 302, 303, 307, 308];
/** Starts the reason that replaces a body which cannot be decoded. No JSON starts with it. */
const NOT_TEXT = "\ufffd";
const STRING_OR_SPACE = /("[^"\\]*(?:\\.[^"\\]*)*")|\s+/g;

export class JsonApi {
  readonly #service: PacedHttpClient;
  readonly #errors: StatusErrors;

  constructor(private readonly options: ApiOptions, context: StepContext) {
    const read = (response: Response) => readAnswer(response, options.encoding);
    this.#service = new PacedHttpClient({ ...options, waitsForReset: true }, context, read);
    // A status such as 503 blocks the stage, and never makes a dead letter.
    this.#errors = new StatusErrors(context.clock, false);
  }

  /** Throws StepUnavailableError if the service is down, or asks for a pause. */
  async get(question: Question, signal: AbortSignal): Promise<Answer | Doubt> {
    const { url } = question;
    const { status, message, text } = await this.#follow(question, signal);
    if (MISSES.includes(status)) return MISSING;
    if (isSuccess(status)) {
      const answer = toAnswer(url, message, await text);
      return answer.kind === "found"
        ? this.#checkErrors(question, message, answer.json) ?? answer
        : answer;
    }
    if (status === 403 && RATE_LIMITED.test(await text ?? "")) {
      throw new StepUnavailableError(message);
    }
    const error = this.#errors.toError(url, status, message);
    if (error instanceof TargetError) return { kind: "doubt", error, isRetryable: false };
    if (!(error instanceof WriteError)) throw error;
    if (error.cause === "record") return { kind: "failed", error: message };
    const isRetryable = error.cause === "transient";
    return { kind: "doubt", error: new StepUnavailableError(message), isRetryable };
  }

  /** Returns undefined if the response counts as an answer. */
  #checkErrors(question: Question, message: string, json: string): Doubt | undefined {
    const errors = findGraphqlErrors(question, json);
    if (errors === undefined) return undefined;
    const error = new StepUnavailableError(`${message}, but with errors: ${errors}`);
    return { kind: "doubt", error, isRetryable: true };
  }

  /** Only the origin of `url` gets the headers, the body, the login of the URL, and the token. */
  async #follow(question: Question, signal: AbortSignal): Promise<Reply> {
    const first = new URL(question.url);
    let body = question.body || null;
    let method = this.options.method ?? (body === null ? "GET" : "POST");
    let target = first;
    for (let count = 0;; count++) {
      const isOwn = target.origin === first.origin;
      const headers = mergeHeaders(
        body === null ? ACCEPT : WITH_BODY,
        isOwn ? this.options.headers : {},
      );
      const reply = await this.#service.request(
        target.href,
        { method, headers, body: body && encodeBody(body, headers), isForeign: !isOwn },
        signal,
      );
      const isRedirect = REDIRECTS.includes(reply.status) && reply.location !== undefined;
      const next = isRedirect ? URL.parse(reply.location as string, target) : null;
      if (next === null || !/^https?:$/.test(next.protocol)) return reply;
      if (count === HTTP_STEP_LIMITS.pollRedirects) {
        return { ...reply, message: `${first.host} redirects more than ${count} times; check url` };
      }
      // After 301 and 302, a browser drops the body too. All keys would then get the same answer.
      if (reply.status === SEE_OTHER) {
        method = "GET";
        body = null;
      }
      if (body !== null && next.origin !== first.origin) {
        return {
          ...reply,
          message: `${first.host} redirects the body to ${next.origin}; check url`,
        };
      }
      next.username = next.origin === first.origin ? first.username : "";
      next.password = next.origin === first.origin ? first.password : "";
      target = next;
    }
  }
}

/** A string is the whole body unless the content type is JSON. */
function encodeBody(json: string, headers: Headers): string {
  if (/json/i.test(headers.get("content-type") ?? "")) return json;
  return isForm(headers) && json.startsWith("{") ? toForm(json) : textOf(json);
}

/** Undefined if the body is too large. */
async function readAnswer(
  response: Response,
  encoding: string | undefined,
): Promise<string | undefined> {
  const bytes = await readBytes(response, ANSWER_BYTES);
  if (bytes === undefined) return undefined;
  try {
    return decodeText(bytes, decoderFor(bytes, { encoding })).trim();
  } catch (error) {
    if (!(error instanceof EncodingError)) throw error;
    return NOT_TEXT + error.message;
  }
}

function toAnswer(url: string, message: string, text: string | undefined): Answer | Doubt {
  if (text === undefined) {
    const error =
      `the answer for ${url} is larger than ${ANSWER_BYTES} bytes; ask for fewer fields in url`;
    return { kind: "failed", error };
  }
  if (text === "null") return MISSING;
  if (isJson(text)) return { kind: "found", json: compact(text) };
  // A page of maintenance or for a login has the status 200 too.
  const problem = text.startsWith(NOT_TEXT)
    ? `its body ${text.slice(NOT_TEXT.length)}; if it is JSON, set http.encoding`
    : `not with JSON: ${describeJsonError(text)}; set url to an address that answers with JSON`;
  const error = new StepUnavailableError(`${message}, but ${problem}`);
  return { kind: "doubt", error, isRetryable: false };
}

/** A payload is one line. Parsing it would round numbers. */
function compact(json: string): string {
  return /[\n\r]/.test(json) ? json.replaceAll(STRING_OR_SPACE, "$1") : json;
}
