import { Buffer } from "node:buffer";
import { createHash, hash, timingSafeEqual } from "node:crypto";
import * as z from "zod";
import {
  concatBytes,
  ConveyorError,
  forEachYielding,
  mapYielding,
  NO_BYTES,
  RECORD_LIMITS,
  type Work,
} from "../../base/mod.ts";
import { source } from "../../steps/define_step.ts";
import { type FormatOptions, noticesFor } from "../../formats/read_options.ts";
import { Slices, type Time } from "../../steps/in_slices.ts";
import type { Finding, HttpRequest, HttpResponse, Push, SourceRecord } from "../../steps/step.ts";
import {
  checkCount,
  decompress,
  isCompressed,
  readAsFile,
  RequestError,
  splitBody,
} from "./body.ts";
import { headerName } from "./headers.ts";
import { Refusals } from "./refusals.ts";
import {
  challengeOf,
  checkSignatureOptions,
  isCertificateCheck,
  mayCheckCertificate,
  readClaim,
  refusePublicKeys,
  SIGNATURE_OPTIONS,
  verifyClaim,
} from "./signature.ts";
import { metadataOf, readForm } from "./webhooks.ts";
import { checkCsvOptions, FORMAT_OPTIONS } from "../../formats/options/format_options.ts";
import { fromStageConfig } from "../../steps/options/stage_config.ts";
import { HTTP_STEP_LIMITS } from "./limits.ts";

const PREFIX = "/push/";
const RETRY_SECONDS = "1";

/** They can have a client's token for the node. */
const CREDENTIALS = /^((proxy-)?authorization|cookie)$/i;

const OPTIONS = z.strictObject({
  path: z.string().regex(/^[\w./~-]+$/, { error: "must be a path such as orders/eu" }).optional()
    .meta({ description: `Part of the URL after \`${PREFIX}\`; the pipeline's id by default` }),
  token: z.string().min(1).optional().meta({
    description: "Requests need the header `Authorization: Bearer TOKEN`",
  }),
  signature: SIGNATURE_OPTIONS.optional().meta({
    description: "Requests need a [signature](../apis.md#signatures) made with `secret`",
  }),
  headers: z.array(
    headerName().refine((name) => !CREDENTIALS.test(name), {
      error: "must not be a header with credentials",
    }),
  )
    .default([]).meta({
      description: "Headers that become metadata, with their names in lower case",
    }),
  query: z.array(z.string().min(1)).default([]).meta({
    description: "Parameters of the URL that become metadata",
  }),
  form: z.boolean().default(false).meta({
    description: "Whether a form becomes a JSON object",
  }),
  ...FORMAT_OPTIONS,
  format: FORMAT_OPTIONS.format.meta({
    description: "Reads each body as a file in this [format](../formats.md)",
  }),
});

type Options = z.output<typeof OPTIONS>;

export const HTTP_SOURCE = source({
  name: "http",
  summary: "Takes records as POST requests on the HTTP port of every node",
  details: `\`\`\`sh
curl -d '{"id": 7}' http://127.0.0.1:9090${PREFIX}orders
\`\`\`

A JSON object is a record, a JSON list a record per item, and JSON lines a record per line. A body that
starts with neither \`{\` nor \`[\` is one record as it is.

| Header                               | Effect                                                                  |
| ------------------------------------ | ----------------------------------------------------------------------- |
| \`Content-Type: application/x-ndjson\` | every line is a record, also one that is a list                         |
| \`Content-Type: text/plain\`           | text such as \`[10:00] started\` is one record                            |
| \`Content-Encoding\`                   | \`gzip\`, \`deflate\`, \`br\` and \`zstd\` are unpacked; others get status 415  |
| \`Idempotency-Key\`                    | a repeated request changes nothing, and \`duplicates\` counts its records |

A request with one record is a repeat if an earlier request with one record had the same key. A request with several
records is a repeat only if the records are the same too.

With \`format\`, a request that has a row which cannot be read gets status 400, and none of its rows is accepted.

With \`form: true\`, a URL-encoded or multipart form is one record with a string per field, or a list for a repeated one.
Files in a form are refused.

Without \`token\` and \`signature\`, a node with authentication requires a token of the role \`source\` for the pipeline's id.

The response \`{"accepted": 1}\` comes when the records are on disk, in a cluster on two; the count includes duplicates. A request that cannot be
stored within ${
    RECORD_LIMITS.postWaitMs / 1_000
  } s gets status 503, and what is not stored is dropped. Send it
again, with the same \`Idempotency-Key\` if \`error\` says that the outcome is unknown. A waiting request is also dropped if its
client closes the connection.

A node that is starting or stopping answers 503 too, with \`Retry-After\`.
Status 404 means that no enabled pipeline has the path.

A request waits until there is room for all its records. Only one that could never fit is accepted in parts, so its retry needs a key.
[Limits](../limits.md#http-sources) has the maximum sizes.`,
  example: "http: { token: { env: ORDERS_TOKEN } }",
  secrets: /^(token|signature\.(secret|previousSecret))$/,
  check: (written) =>
    [checkMetadata, checkFormat, checkSignatureOptions].flatMap((check) => check(written)),
  input: () => "transient",
  whyCannotWait: () => "a sender that does not retry loses the requests that are refused",
  exactlyOnce: {},
  options: OPTIONS,
  newerValues: (written) =>
    "encoding" in written && !("format" in written)
      ? [{ name: "encoding without format", since: 9 }]
      : [],
  push: {
    path(config, pipelineId) {
      const { path = pipelineId } = fromStageConfig(config);
      return typeof path === "string" ? pushPath(path) : undefined;
    },
  },
  create: (options, context) => ({
    async run({ push, signal }) {
      const { http, pipelineId } = context;
      if (options.signature !== undefined) refusePublicKeys(options.signature);
      const refusals = new Refusals(context);
      const notices = noticesFor(context.status, "a request");
      const receiver = new Receiver({ ...options, notices }, push, context, refusals);
      const path = pushPath(options.path ?? pipelineId);
      const sourceId = (options.token ?? options.signature) === undefined ? pipelineId : undefined;
      const remove = http.add(
        path,
        (request) => receiver.receive(request, signal),
        sourceId,
        (status, reason) => refusals.add(status, reason),
      );
      try {
        await new Promise<void>((resolve) => {
          if (signal.aborted) resolve();
          else signal.addEventListener("abort", () => resolve(), { once: true });
        });
      } finally {
        remove();
        refusals.clear();
      }
    },
  }),
});

function checkFormat(written: Readonly<Record<string, unknown>>): Finding[] {
  if ("format" in written) return checkCsvOptions(written);
  return Object.keys(FORMAT_OPTIONS).filter((path) => path !== "encoding" && path in written)
    .map((path) => ({ severity: "error", path, message: "needs format, such as csv" }));
}

function checkMetadata({ headers, query }: Readonly<Record<string, unknown>>): Finding[] {
  if (!Array.isArray(headers) || !Array.isArray(query)) return [];
  const name = query.find((it) => headers.some((header) => String(header).toLowerCase() === it));
  const message =
    `${name} is also in headers, and the metadata have one value per name; remove one`;
  return name === undefined ? [] : [{ severity: "error", path: "query", message }];
}

/** The path in the URL for the option `path`. */
function pushPath(path: string): string {
  return PREFIX + path.replace(/^\/+/, "");
}

/** `duplicates` are those of the accepted records that were on disk already. */
type Ack = { readonly accepted: number; readonly duplicates?: number };

class Receiver {
  #bytesInFlight = 0;

  constructor(
    private readonly options: Options & Pick<FormatOptions, "notices">,
    private readonly push: Push,
    private readonly time: Time,
    private readonly refusals: Refusals,
  ) {}

  async receive(request: HttpRequest, signal: AbortSignal): Promise<HttpResponse> {
    try {
      this.#authenticate(request);
      const ack = await this.#accept(request, signal);
      this.refusals.onAccepted();
      return { status: 200, body: `${JSON.stringify(ack)}\n` };
    } catch (error) {
      if (!(error instanceof RequestError)) throw error;
      const { status, message, headers } = error;
      this.refusals.add(status, message);
      return { status, body: `${JSON.stringify({ error: message })}\n`, headers };
    }
  }

  #authenticate({ headers: { authorization = "" } }: HttpRequest): void {
    const { token } = this.options;
    const given = /^bearer +(.*)$/i.exec(authorization)?.[1] ?? "";
    if (token === undefined || equalTexts(given, token)) return;
    throw new RequestError(401, "missing or wrong token", { "www-authenticate": "Bearer" });
  }

  /** Resolves when the records are on disk. */
  async #accept(
    request: HttpRequest,
    signal: AbortSignal,
  ): Promise<Ack | { readonly challenge: string }> {
    const { headers, body } = request;
    const { signature, form } = this.options;
    const mayBeUnsigned = signature !== undefined && mayCheckCertificate(signature, headers);
    const claim = signature && !mayBeUnsigned ? readClaim(signature, headers) : undefined;
    const metadata = metadataOf(this.options, request);
    const key = claim?.eventId ?? headers["idempotency-key"] ?? "";
    const encoding = headers["content-encoding"] ?? "";
    if (Buffer.byteLength(key) > MAX_KEY_BYTES) {
      throw new RequestError(400, `the Idempotency-Key is longer than ${MAX_KEY_BYTES} bytes`);
    }
    const { sourceRequestBytes, memoryPerByte, memoryPerRecord } = HTTP_STEP_LIMITS;
    const announced = Number(headers["content-length"] ?? 0);
    let bytes = 0;
    const slices = new Slices(this.time);
    const read = async (parts: AsyncIterable<Uint8Array>, name: string) => {
      const chunks: Uint8Array[] = [];
      const start = bytes;
      for await (const chunk of parts) {
        bytes += chunk.length;
        this.#bytesInFlight += chunk.length;
        this.#checkRoom(bytes - start, name);
        // Such a body is read only up to its status 413.
        if (announced > sourceRequestBytes) continue;
        const restBytes = Math.max(0, announced - bytes);
        request.reserve?.(chunk.length * memoryPerByte, restBytes * memoryPerByte);
        chunks.push(chunk);
        if (slices.isOver()) await slices.pause();
      }
      return concatBytes(chunks);
    };
    try {
      const sent = await read(body, "request");
      if (signature !== undefined) {
        if (isCertificateCheck(signature, sent)) return { accepted: 0 };
        verifyClaim(
          claim ?? readClaim(signature, headers),
          sent,
          signature,
          this.time.clock.wall(),
        );
        const challenge = challengeOf(signature, sent);
        if (challenge !== undefined) return { challenge };
      }
      const unpacked = isCompressed(encoding)
        ? await read(decompress(sent, encoding), "unpacked request")
        : sent;
      const objectBytes = await slices.run(memoryForObjects(unpacked));
      if (objectBytes > 0) request.reserve?.(objectBytes);
      const { "content-type": type = "" } = headers;
      const fields = form
        ? await readForm(unpacked, type, this.options.encoding, slices)
        : undefined;
      const payloads = checkSizes(
        fields !== undefined
          ? [fields]
          : this.options.format === undefined
          ? await slices.run(splitBody(unpacked, type, this.options.encoding))
          : await readAsFile(unpacked, type, this.options, slices),
      );
      request.reserve?.(payloads.length * memoryPerRecord);
      const records = await slices.run(toRecords(payloads, key, metadata));
      if (records.length > RECORD_LIMITS.unpausedRecords) await slices.pause();
      const outcome = await this.push(records, request.signal);
      // Without a key, only the node itself can have repeated the request, for a new owner.
      const duplicates = key === "" ? 0 : outcome?.duplicateCount ?? 0;
      return { accepted: payloads.length, ...(duplicates > 0 && { duplicates }) };
    } catch (error) {
      if (signal.aborted || request.signal?.aborted) {
        const cause = signal.aborted ? "the source has stopped" : "the client has disconnected";
        throw retryLater(`${cause}; outcome unknown, retry with the same Idempotency-Key`);
      }
      if (error instanceof ConveyorError && error.code === "unavailable") {
        throw retryLater(error.message);
      }
      if (error instanceof ConveyorError && error.code === "out_of_range") {
        throw new RequestError(413, error.message);
      }
      if (error instanceof ConveyorError && error.code === "resource_exhausted") {
        throw retryLater(`${error.message}; retry later, or send smaller requests`);
      }
      throw error;
    } finally {
      this.#bytesInFlight -= bytes;
    }
  }

  #checkRoom(requestBytes: number, name: string): void {
    const { sourceRequestBytes, bytesInFlight } = HTTP_STEP_LIMITS;
    if (requestBytes > sourceRequestBytes) {
      throw new RequestError(413, `the ${name} is larger than ${sourceRequestBytes} bytes`);
    }
    if (this.#bytesInFlight > bytesInFlight) throw retryLater("no room now; retry later");
  }
}

/** Leaves room for the number of the record in the request, and for the suffix that the engine adds. */
const MAX_KEY_BYTES = RECORD_LIMITS.keyBytes - 10;

function* toRecords(
  payloads: readonly Uint8Array[],
  key: string,
  metadata: ReturnType<typeof metadataOf>,
): Work<SourceRecord[]> {
  const prefix = yield* keyPrefix(key, payloads);
  return yield* mapYielding(payloads, (payload, i) => ({
    sequence: 0n,
    position: NO_BYTES,
    payload,
    metadata,
    idempotencyKey: prefix === undefined ? undefined : Buffer.from(`${prefix}/${i}`),
  }));
}

/**
 * Returns how the keys of a request's records begin. Two requests with different records differ in all
 * keys: otherwise a part of one would be taken for a repeat.
 */
function* keyPrefix(key: string, payloads: readonly Uint8Array[]): Work<string | undefined> {
  if (key === "" || key === '""') return undefined;
  if (payloads.length === 1) return key;
  const digest = createHash("sha256").update(key);
  yield* forEachYielding(payloads, (payload) => digest.update("\n").update(payload));
  return digest.digest("hex").slice(0, 32);
}

/** What parsing takes beyond the memory for the bytes, in a body with very many small objects or lists. */
function* memoryForObjects(body: Uint8Array): Work<number> {
  const { memoryPerByte, memoryPerObject } = HTTP_STEP_LIMITS;
  let count = 0;
  for (const opening of [0x5b, 0x7b]) {
    for (let at = body.indexOf(opening); at >= 0; at = body.indexOf(opening, at + 1)) {
      if (++count % 1_024 === 0) yield;
    }
  }
  return Math.max(0, count * memoryPerObject - body.length * memoryPerByte / 2);
}

function retryLater(message: string): RequestError {
  return new RequestError(503, message, { "retry-after": RETRY_SECONDS });
}

/** The time does not depend on the position of the first difference. */
function equalTexts(a: string, b: string): boolean {
  return timingSafeEqual(Buffer.from(hash("sha256", a)), Buffer.from(hash("sha256", b)));
}

function checkSizes(payloads: Uint8Array[]): Uint8Array[] {
  checkCount(payloads.length);
  const maxBytes = RECORD_LIMITS.recordBytes - RECORD_LIMITS.headBytes;
  const large = payloads.findIndex(({ length }) => length > maxBytes);
  if (large < 0) return payloads;
  throw new RequestError(413, `record ${large + 1} is larger than ${maxBytes} bytes`);
}
