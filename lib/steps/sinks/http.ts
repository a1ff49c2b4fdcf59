import { Buffer } from "node:buffer";
import { hash } from "node:crypto";
import { z } from "zod";
import { STEP_LIMITS } from "../../base/mod.ts";
import { sink } from "../define_step.ts";
import type { StepRecord } from "../record.ts";
import { DONE, rejected, type Step, type StepResult, StepUnavailableError } from "../step.ts";
import { NoResponseError, request } from "./http_request.ts";
import { NO_LINE, toLine } from "./lines.ts";

/** These headers carry credentials. */
const SECRET_HEADERS = /^headers\.(.*authorization|cookie|.*(api-?key|token|secret|password).*)$/i;

const OPTIONS = z.strictObject({
  url: z.url({ protocol: /^https?$/, error: "must be a URL such as https://example.com/orders" })
    .meta({ description: "Address that the requests go to" }),
  method: z.enum(["POST", "PUT", "PATCH"]).default("POST").meta({ description: "HTTP method" }),
  headers: z.record(z.string().min(1), z.string(), { error: "must be a map of headers" })
    .default({}).meta({
      description: "Further headers; those with credentials must be references",
    }),
  batch: z.enum(["none", "json", "lines"]).default("none").meta({
    description:
      "`none` for a request per record, `json` for a JSON list of records, `lines` for JSON lines",
  }),
});

type Options = z.output<typeof OPTIONS>;

/** The request is refused, whatever it contains. */
const REFUSED: readonly number[] = [401, 402, 403, 404, 405, 407, 408, 421, 425, 426, 429, 451];

export const HTTP_SINK = sink({
  name: "http",
  summary: "Sends records to a web service",
  details:
    `The payload is the body of the request. Requests carry an \`Idempotency-Key\` header that stays the
same when a record is repeated.

| Response                                          | Effect                                                    |
| ------------------------------------------------- | --------------------------------------------------------- |
| 2xx                                               | the record is delivered                                   |
| 400, 409, 410, 413, 415, 422 and other 4xx        | the record becomes a dead letter; a batch is halved first |
| 500                                               | the record is retried; if all fail so, the stage waits    |
| 3xx, 401, 403, 404, 408, 429, 501 to 599, or none | the stage waits until the service is back                 |

If the same record gets no response twice (a closed connection, or 30 seconds), the sink sends \`OPTIONS\` before
each further attempt. If the service answers that but not the record, it counts as status 500.`,
  example: `http:
  url: https://example.com/orders
  headers: { Authorization: { env: ORDERS_AUTHORIZATION } }`,
  secrets: SECRET_HEADERS,
  options: OPTIONS,
  create: (options, _, previous) => new HttpSink(options, previous),
});

/** A record and what of the body it becomes. */
type Part = { readonly index: number; readonly record: StepRecord; readonly body: Uint8Array };

const NOTHING = Buffer.alloc(0);
const NEWLINE = Buffer.from("\n");

/** What stands around the records in a body. */
const FRAMES = {
  none: { before: NOTHING, between: NOTHING, after: NOTHING },
  json: { before: Buffer.from("["), between: Buffer.from(","), after: Buffer.from("]") },
  lines: { before: NOTHING, between: NEWLINE, after: NEWLINE },
} as const;

class HttpSink implements Step {
  /** Requests without a response, by encoded record. */
  readonly #unanswered: WeakMap<Uint8Array, number>;

  constructor(private readonly options: Options, previous: Step | undefined) {
    this.#unanswered = previous instanceof HttpSink ? previous.#unanswered : new WeakMap();
  }

  async call(...[records, signal]: Parameters<Step["call"]>): Promise<readonly StepResult[]> {
    const results: StepResult[] = records.map(() => NO_LINE);
    const parts = records.flatMap((record, index): Part[] => {
      const body = this.options.batch === "lines" ? toLine(record.payload) : record.payload;
      return body === undefined ? [] : [{ index, record, body }];
    });
    try {
      if (this.options.batch !== "none") await this.#sendBatch(parts, results, signal);
      else for (const part of parts) results[part.index] = await this.#send([part], signal);
    } catch (error) {
      if (!(error instanceof StepUnavailableError)) throw error;
      // Starting over would never get past a rate limit.
      const unsent = parts.find(({ index }) => results[index] === NO_LINE);
      throw new StepUnavailableError(error.message, results.slice(0, unsent?.index));
    }
    return results;
  }

  close(): Promise<void> {
    return Promise.resolve();
  }

  /** If a batch is refused, it is halved until the records at fault are alone. */
  async #sendBatch(
    parts: readonly Part[],
    results: StepResult[],
    signal: AbortSignal,
  ): Promise<void> {
    if (parts.length === 0) return;
    const result = await this.#send(parts, signal);
    if (result.kind === "done" || parts.length === 1) {
      for (const { index } of parts) results[index] = result;
      return;
    }
    const half = Math.ceil(parts.length / 2);
    await this.#sendBatch(parts.slice(0, half), results, signal);
    await this.#sendBatch(parts.slice(half), results, signal);
  }

  #bodyOf(parts: readonly Part[]): Buffer<ArrayBuffer> {
    const { before, between, after } = FRAMES[this.options.batch];
    const bodies = parts.flatMap(({ body }, i) => i === 0 ? [body] : [between, body]);
    return Buffer.concat([before, ...bodies, after]);
  }

  /** Records are blamed for a request without a response only if the service has just answered a probe. */
  async #send(parts: readonly Part[], signal: AbortSignal): Promise<StepResult> {
    const countOf = ({ record }: Part) => this.#unanswered.get(record.bytes) ?? 0;
    const isSuspect = parts.some((part) => countOf(part) >= STEP_LIMITS.httpUnansweredRequests);
    if (isSuspect) await this.#probe(signal);
    try {
      return await this.#sendOnce(parts, signal);
    } catch (error) {
      if (!(error instanceof NoResponseError) || signal.aborted) throw error;
      if (isSuspect) return inconclusive(error.message);
      for (const part of parts) this.#unanswered.set(part.record.bytes, countOf(part) + 1);
      throw error;
    }
  }

  async #sendOnce(parts: readonly Part[], signal: AbortSignal): Promise<StepResult> {
    const { url, method, batch } = this.options;
    const headers = {
      "content-type": batch === "lines" ? "application/x-ndjson" : "application/json",
      ...idempotencyKey(parts.map(({ record }) => record)),
      ...this.options.headers,
    };
    const body = this.#bodyOf(parts);
    const { status, message } = await request(url, { method, headers, body }, signal);
    if (status >= 200 && status < 300) return DONE;
    if (status === 500) return inconclusive(message);
    if (status < 400 || status > 500 || REFUSED.includes(status)) {
      throw new StepUnavailableError(message);
    }
    return rejected(message);
  }

  /** The service need not support the method: any response of its own will do. */
  async #probe(signal: AbortSignal): Promise<void> {
    const { url, headers } = this.options;
    const { status, message } = await request(url, { method: "OPTIONS", headers }, signal);
    if (status > 501) throw new StepUnavailableError(message);
  }
}

function inconclusive(error: string): StepResult {
  return { kind: "failed", error, isRetryable: true, isInconclusive: true };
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
