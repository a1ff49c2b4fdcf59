import { Buffer, isUtf8 } from "node:buffer";
import { hash } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import * as z from "zod";
import { Semaphore } from "../../base/concurrency.ts";
import { DELIVERY_LIMITS, type Millis } from "../../base/mod.ts";
import { explainPayload } from "../../model/expressions/mod.ts";
import { sink } from "../../steps/define_step.ts";
import { AccessTokens } from "./access_tokens.ts";
import { checkOAuth2 } from "./oauth2.ts";
import { checkHeaders, mergeHeaders, REQUEST_OPTIONS, REQUEST_SECRETS } from "./headers.ts";
import { type Answer, NoResponseError, request } from "../../steps/http_request.ts";
import { URL_SEGMENT, urlTemplate } from "./url_template.ts";
import { COMPRESSIONS } from "../../steps/formats/compression.ts";
import { outputOf } from "../../steps/formats/formats.ts";
import { type Encoder, outerCompression } from "../../steps/formats/output.ts";
import { Encoders } from "../../steps/objects/encoders.ts";
import { checkOutput, outputOptions } from "../../steps/options/output_options.ts";
import { inSlices } from "../../steps/in_slices.ts";
import { isJson, type RecordList, type StepRecord } from "../../model/record/mod.ts";
import { OpenTargets } from "../../steps/options/open_targets.ts";
import { checkTemplate, findTargets, TEMPLATE_DETAILS } from "../../steps/options/template.ts";
import {
  rejected,
  type Step,
  type StepContext,
  type StepResult,
  StepUnavailableError,
} from "../../steps/step.ts";
import { TargetError, WriteError, writeRecords } from "../../steps/write_records.ts";
import { NO_LINE, toLine } from "../../steps/lines.ts";
import { HTTP_STEP_LIMITS } from "./limits.ts";

const OPTIONS = z.strictObject({
  url: urlTemplate().meta({
    description: "Address that the requests go to; its path and query can have `${…}`",
  }),
  method: z.enum(["POST", "PUT", "PATCH"]).default("POST").meta({ description: "HTTP method" }),
  ...REQUEST_OPTIONS,
  batch: z.enum(["none", "json", "lines", "csv", "parquet"]).default("none").meta({
    description:
      "`none` for a request per record, `json` for a JSON list of records, `lines` for JSON lines; or a file",
  }),
  ...outputOptions(4),
});

type Options = z.output<typeof OPTIONS>;

/** The request is refused, whatever it contains. */
const REFUSED: readonly number[] = [401, 402, 403, 404, 405, 407, 408, 421, 425, 426, 429, 451];
/** The content of the request is refused. */
const INVALID: readonly number[] = [400, 409, 413, 422];

export const HTTP_SINK = sink({
  name: "http",
  since: 1,
  summary: "Sends records to a web service",
  details:
    `The payload is the body of the request. Requests carry an \`Idempotency-Key\` header that stays the
same when a record is repeated.

| Response                                      | Effect                                                    |
| --------------------------------------------- | --------------------------------------------------------- |
| 2xx                                           | the record is delivered                                   |
| 400, 409, 413, 422                            | the record becomes a dead letter; a batch is halved first |
| 410, 415 and other 4xx                        | the same if other records succeed; else the stage waits   |
| 500                                           | the record is retried; if all get 500, the stage waits    |
| 401 to 405, 407, 408, 421, 425, 426, 429, 451 | the stage waits until the service accepts requests        |
| 3xx, 501 to 599, or none                      | the same                                                  |

After an error with \`Retry-After\`, the node sends no request before that time, up to a
[limit](../limits.md#requests-and-nodes). Redirects are not followed. With \`batch: json\`, a payload that is not JSON becomes a
dead letter. With \`csv\` or \`parquet\`, each batch is [a file](../formats.md#writing). \`compression\` sets \`Content-Encoding\`.

If the same record gets no response twice (a closed connection, or \`timeoutMs\`), the sink sends \`OPTIONS\` before
each further attempt. If the service answers that but not the record, it counts as status 500.

Requests for the records of a partition are sent one after the other. With \`ordering: none\` on the
[step](../pipelines.md), a node sends ${HTTP_STEP_LIMITS.requestsAtOnce} concurrently, or as many as \`parallelism\` allows.

With \`url: https://example.com/customers/\${record.json.id}\`, each value is percent-encoded, so it stays one segment;
one such as \`../x\` is a dead letter. Status 404 then counts like 410, and a batch has the records of one URL.
${TEMPLATE_DETAILS}
A status that makes the stage wait counts as a refusal by its URL; 408, 425 and 501 to 599 only after ${
      HTTP_STEP_LIMITS.failingUrlMs / 1_000
    } s. Status 429 and \`Retry-After\` stop all URLs.`,
  example: `http:
  url: https://example.com/orders
  headers: { Authorization: { env: ORDERS_AUTHORIZATION } }`,
  secrets: REQUEST_SECRETS,
  options: OPTIONS,
  check: (
    written,
  ) => [
    ...checkTemplate("url", written.url),
    ...checkHeaders(written),
    ...checkOAuth2(written),
    ...checkOutput(written, written.batch ?? "none", "batch"),
  ],
  newerValues: ({ batch }) => isFile(batch) ? [{ name: `batch: ${batch}`, since: 4 }] : [],
  targetRules: { value: URL_SEGMENT },
  create: (options, context, previous) => new HttpSink(options, context, previous),
});

/** A record and what of the body it becomes. */
type Part = {
  readonly record: StepRecord;
  readonly url: string;
  readonly body: Uint8Array;
  readonly encoder: Encoder | undefined;
};

/** Records that are remembered as unanswered. Those that became dead letters are never removed. */
const SUSPECTS = 100_000;
const NOTHING = Buffer.alloc(0);
const NEWLINE = Buffer.from("\n");

/** What stands around the records in a body. */
const FRAMES = {
  none: { before: NOTHING, between: NOTHING, after: NOTHING },
  json: { before: Buffer.from("["), between: Buffer.from(","), after: Buffer.from("]") },
  lines: { before: NOTHING, between: NEWLINE, after: NEWLINE },
} as const;

/** What outlives an instance of the sink, which is replaced after every failure. */
type History = {
  /** Set if the bodies are files. */
  readonly encoders: Encoders | undefined;
  /** Requests without a response, by the digest of each record. */
  readonly unanswered: Map<string, number>;
  /** Bounds the requests of overlapping calls together. */
  readonly turns: Semaphore;
  /** Since when each URL has had errors that usually pass, on the monotonic clock. */
  readonly failing: OpenTargets<Millis>;
  /** From `Retry-After`, on the monotonic clock. */
  pause?: { readonly until: Millis; readonly reason: string };
};

class HttpSink implements Step {
  readonly #history: History;
  readonly #tokens: AccessTokens | undefined;
  /** Of one call. */
  readonly #concurrency: number;

  constructor(
    private readonly options: Options,
    private readonly context: StepContext,
    previous: Step | undefined,
  ) {
    const { ordering, parallelism } = context.stage ?? {};
    const limit = ordering === "none" ? parallelism || HTTP_STEP_LIMITS.requestsAtOnce : undefined;
    this.#concurrency = limit ?? 1;
    const tokens = previous instanceof HttpSink ? previous.#tokens : undefined;
    this.#tokens = isDeepStrictEqual(tokens?.options, options.oauth2)
      ? tokens
      : options.oauth2 && new AccessTokens(options.oauth2, context);
    this.#history = previous instanceof HttpSink ? previous.#history : {
      encoders: isFile(options.batch)
        ? new Encoders(outputOf(options.batch), options, toLine)
        : undefined,
      unanswered: new Map(),
      turns: new Semaphore(limit ?? Infinity),
      failing: new OpenTargets(() => context.clock.monotonic()),
    };
  }

  async call(records: RecordList, signal: AbortSignal): Promise<readonly StepResult[]> {
    const [{ batch, url }, { context }] = [this.options, this];
    const { targetAt, results } = await inSlices(
      context,
      findTargets(records, url, URL_SEGMENT, context.clock),
    );
    const { encoders } = this.#history;
    await encoders?.load();
    // The types of the first record count for the whole call, since a body has one schema.
    const encoder = encoders?.get("", records.length > 0 ? records.at(0).shape : undefined);
    const parts = Array.from(records, (record, index): Part | undefined => {
      if (results[index] !== undefined) return undefined;
      const line = encoder && encoders?.toLine(encoder, record, context.status);
      const body = typeof line === "string"
        ? Buffer.from(line)
        : line ?? toBody(record.payload, batch);
      if (body instanceof Uint8Array) return { record, url: targetAt(index), body, encoder };
      results[index] = body;
      return undefined;
    });
    const isRouted = url.fixed === undefined;
    // While a URL fails, a call can have more records than a batch.
    const batchRecords = isRouted
      ? context.stage?.batch?.maxRecords || DELIVERY_LIMITS.batchRecords
      : parts.length;
    return await writeRecords(results, {
      write: (some) =>
        this.#history.turns.run(() => this.#send(some.map((i) => parts[i] as Part), signal)),
      concurrency: this.#concurrency,
      maxItems: batch === "none" ? 1 : batchRecords,
      targets: isRouted
        ? {
          of: targetAt,
          areSeparate: batch !== "none",
          maxFailing: HTTP_STEP_LIMITS.failingUrls,
        }
        : undefined,
      isOrdered: context.stage?.ordering !== "none",
      isStopping: context.isStopping,
    });
  }

  close(): Promise<void> {
    return Promise.resolve();
  }

  async #bodyOf(parts: readonly Part[]): Promise<Buffer<ArrayBuffer>> {
    const [{ batch }, packed] = [this.options, outerCompression(this.options)];
    const { before, between, after } = FRAMES[isFile(batch) ? "lines" : batch];
    const bodies = parts.flatMap(({ body }, i) => i === 0 ? [body] : [between, body]);
    const body = Buffer.concat([before, ...bodies, after]);
    const file = parts[0]?.encoder?.encode([body]);
    if (file !== undefined) return Buffer.concat(await Array.fromAsync(file));
    return packed === undefined ? body : Buffer.from(await COMPRESSIONS[packed].pack(body));
  }

  /** Records are blamed for a request without a response only if the service has just answered a probe. */
  async #send(parts: readonly Part[], signal: AbortSignal): Promise<void> {
    const { unanswered } = this.#history;
    const known = unanswered.size === 0 ? [] : parts.map(digestOf);
    const isSuspect = known.some((it) =>
      (unanswered.get(it) ?? 0) >= HTTP_STEP_LIMITS.unansweredRequests
    );
    const url = parts[0]?.url ?? "";
    if (isSuspect) await this.#probe(url, signal);
    try {
      await this.#sendOnce(url, parts, signal);
      for (const digest of known) unanswered.delete(digest);
    } catch (error) {
      if (!(error instanceof NoResponseError) || signal.aborted) throw error;
      if (isSuspect) throw new WriteError(error.message, "transient");
      if (unanswered.size > SUSPECTS) unanswered.clear();
      for (const it of parts.map(digestOf)) unanswered.set(it, (unanswered.get(it) ?? 0) + 1);
      throw error;
    }
  }

  async #sendOnce(url: string, parts: readonly Part[], signal: AbortSignal): Promise<void> {
    const { method, batch } = this.options;
    const output = isFile(batch)
      ? outputOf(batch)
      : batch === "lines"
      ? outputOf("jsonl")
      : undefined;
    const packed = output?.isBinary ? undefined : outerCompression(this.options);
    const headers = mergeHeaders({
      "content-type": output?.contentType ?? "application/json",
      ...packed && { "content-encoding": packed },
      ...idempotencyKey(parts.map(({ record }) => record)),
    }, this.options.headers);
    const body = await this.#bodyOf(parts);
    const { status, message } = await this.#request(url, { method, headers, body }, signal);
    if (status >= 200 && status < 300) return this.#history.failing.delete(url);
    if (status === 500) throw new WriteError(message, "transient");
    // The value of one record may name something that does not exist.
    const isOwnUrl = status === 404 && this.options.url.fixed === undefined;
    if (isOutage(status) && !isOwnUrl) {
      throw this.#mayBeOfUrl(url, status)
        ? new TargetError(message)
        : new StepUnavailableError(message);
    }
    throw new WriteError(message, INVALID.includes(status) ? "record" : "unknown");
  }

  /** An overloaded service fails at random, and a rate limit lets some requests pass. */
  #mayBeOfUrl(url: string, status: number): boolean {
    if (status === 429) return false;
    if (status < 500 && status !== 408 && status !== 425) return true;
    if (this.options.url.fixed !== undefined) return false;
    const since = this.#history.failing.get(url);
    return this.context.clock.monotonic() - since >= HTTP_STEP_LIMITS.failingUrlMs;
  }

  /** The service need not support the method: any response of its own will do. */
  async #probe(url: string, signal: AbortSignal): Promise<void> {
    const headers = mergeHeaders({}, this.options.headers);
    const { status, message } = await this.#request(url, { method: "OPTIONS", headers }, signal);
    if (status > 501) throw new StepUnavailableError(message);
  }

  /** Throws StepUnavailableError for as long as the service has asked for a pause. */
  async #request(
    url: string,
    init: RequestInit & { readonly headers: Headers },
    signal: AbortSignal,
  ): Promise<Answer> {
    const { clock } = this.context;
    const { pause } = this.#history;
    if (pause && clock.monotonic() < pause.until) throw new StepUnavailableError(pause.reason);
    const limit = { signal, limitMs: this.options.timeoutMs };
    const send = (authorization?: string) => {
      if (authorization !== undefined) init.headers.set("authorization", authorization);
      return request(url, init, this.context, limit);
    };
    const answer = await (this.#tokens?.authorize(limit, send) ?? send());
    const { status, message, retryAfterMs } = answer;
    if (retryAfterMs === 0) return answer;
    const until = clock.monotonic() + retryAfterMs;
    const reason = `${message}; waiting ${Math.ceil(retryAfterMs / 1_000)} s for its Retry-After`;
    if (until > (this.#history.pause?.until ?? -Infinity)) this.#history.pause = { until, reason };
    if (isOutage(status)) throw new StepUnavailableError(reason);
    return answer;
  }
}

function digestOf({ record }: Part): string {
  return hash("sha256", record.bytes, "base64");
}

function isFile(batch: unknown): batch is "csv" | "parquet" {
  return batch === "csv" || batch === "parquet";
}

function isOutage(status: number): boolean {
  return status < 400 || status > 500 || REFUSED.includes(status);
}

/** The record's part of a body, or why it cannot be one. */
function toBody(payload: Uint8Array, batch: Options["batch"]): Uint8Array | StepResult {
  if (batch === "none") return payload;
  if (batch === "lines" && payload.length > 0) return toLine(payload) ?? NO_LINE;
  if (isUtf8(payload) && isJson(Buffer.from(payload).toString())) return payload;
  return rejected(
    explainPayload(payload) ??
      "the payload is not JSON, so it cannot be an item of a list; set batch to none or lines",
  );
}

/**
 * A header that is the same whenever these records are sent together. Records without a number cannot be
 * distinguished.
 */
function idempotencyKey(records: readonly StepRecord[]): Record<string, string> {
  if (records.some((it) => it.sequenceNumber === 0n && it.idempotencyKey.length === 0)) return {};
  const ids = records.map(({ sourceId, partition, sequenceNumber, idempotencyKey }) => {
    const part = idempotencyKey.length === 0
      ? ""
      : `/${Buffer.from(idempotencyKey).toString("hex")}`;
    return `${sourceId}/${partition}/${sequenceNumber}${part}`;
  });
  const key = ids.length === 1 ? encodeURI(ids.join()) : hash("sha256", ids.join("\n"), "hex");
  return { "idempotency-key": key };
}
