import { Buffer } from "node:buffer";
import { hash } from "node:crypto";
import { z } from "zod";
import { STEP_LIMITS } from "../../base/mod.ts";
import { sink } from "../define_step.ts";
import type { StepRecord } from "../record.ts";
import { DONE, rejected, type Step, type StepResult, StepUnavailableError } from "../step.ts";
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
| 3xx, 401, 403, 404, 408, 429, 501 to 599, or none | the stage waits until the service is back                 |`,
  example: `http:
  url: https://example.com/orders
  headers: { Authorization: { env: ORDERS_AUTHORIZATION } }`,
  secrets: SECRET_HEADERS,
  options: OPTIONS,
  create: (options) => new HttpSink(options),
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
  constructor(private readonly options: Options) {}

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

  async #send(parts: readonly Part[], signal: AbortSignal): Promise<StepResult> {
    const { url, method, batch } = this.options;
    const response = await this.#fetch(url, {
      method,
      headers: {
        "content-type": batch === "lines" ? "application/x-ndjson" : "application/json",
        ...idempotencyKey(parts.map(({ record }) => record)),
        ...this.options.headers,
      },
      body: this.#bodyOf(parts),
      redirect: "manual",
      signal: AbortSignal.any([signal, AbortSignal.timeout(STEP_LIMITS.callTimeoutMs)]),
    });
    const { status } = response;
    const text = await readStart(response);
    if (status >= 200 && status < 300) return DONE;
    const message = `${new URL(url).host} responded with ${status}${text && `: ${text}`}`;
    if (status === 500) {
      return { kind: "failed", error: message, isRetryable: true, isInconclusive: true };
    }
    if (status < 400 || status > 500 || REFUSED.includes(status)) {
      throw new StepUnavailableError(message);
    }
    return rejected(message);
  }

  async #fetch(url: string, init: RequestInit): Promise<Response> {
    try {
      return await fetch(url, init);
    } catch (error) {
      // Deno names all layers, from the request to the system call; the last one is the cause.
      const cause = (error as Error).message.split(": ").at(-1)?.replace(/ \(os error \d+\)$/, "");
      throw new StepUnavailableError(`${new URL(url).host} does not answer: ${cause}`);
    }
  }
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

/** The beginning of the body, for error messages. */
async function readStart(response: Response): Promise<string> {
  const parts: Uint8Array[] = [];
  let length = 0;
  try {
    for await (const part of response.body ?? []) {
      parts.push(part);
      length += part.length;
      if (length >= STEP_LIMITS.httpResponseBytes) break;
    }
  } catch {
    // The status is known, so that the rest does not matter.
  }
  const { httpResponseBytes } = STEP_LIMITS;
  return Buffer.concat(parts).subarray(0, httpResponseBytes).toString().trim().replaceAll(
    /\s+/g,
    " ",
  );
}
