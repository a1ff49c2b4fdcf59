/** The requests to a bucket. Only `import()` loads this file, and with it the SDK. */
import { Buffer } from "node:buffer";
import { Readable } from "node:stream";
import {
  GetObjectCommand,
  ListObjectsV2Command,
  PutObjectCommand,
  S3Client,
} from "@aws-sdk/client-s3";
import { type Millis, STEP_LIMITS } from "../../base/mod.ts";
import { type StepContext, StepUnavailableError } from "../../steps/step.ts";
import { withTimeLimit } from "../../steps/time_limit.ts";
import { explain, ObjectError, statusOf } from "./errors.ts";
import type { BucketOptions } from "./options.ts";

/** One version of an object. */
export type Listed = {
  readonly key: string;
  readonly etag: string;
  readonly size: number;
  readonly timeMs: Millis;
};

export type ListPage = {
  readonly objects: readonly Listed[];
  /** On the clock of the store, before it has answered. */
  readonly nowMs: Millis;
};

export type Upload = {
  readonly size: number;
  readonly md5: string;
  read(): AsyncIterable<Uint8Array>;
};

/** A transfer that is slower than this counts as stalled. */
const MIN_BYTES_PER_MS = 100;
/** Attempts in a row that get no byte of an object. */
const READ_ATTEMPTS = 3;

export class Bucket {
  readonly #client: S3Client;
  /** For messages. */
  readonly name: string;
  #hasConditions = true;

  constructor(private readonly options: BucketOptions, private readonly context: StepContext) {
    const { bucket, endpoint, region, pathStyle, credentials } = options;
    const isOther = (endpoint ?? context.env("AWS_ENDPOINT_URL_S3") ??
      context.env("AWS_ENDPOINT_URL")) !== undefined;
    this.name = `bucket ${bucket}${endpoint ? ` at ${new URL(endpoint).host}` : ""}`;
    const quiet = { debug() {}, info() {}, warn() {}, error() {} };
    const usual = region === undefined ? new S3Client({ logger: quiet }).config.region : undefined;
    this.#client = new S3Client({
      ...endpoint && { endpoint },
      ...credentials && { credentials: { ...credentials } as never },
      region: region ?? (() => usual!().catch(() => "us-east-1")),
      forcePathStyle: pathStyle ?? isOther,
      // Compatible stores refuse the newer checksums and their chunked bodies. `Content-MD5` protects an upload.
      requestChecksumCalculation: "WHEN_REQUIRED",
      responseChecksumValidation: "WHEN_REQUIRED",
      expectContinueHeader: false,
      logger: quiet,
    });
    this.#client.middlewareStack.add((next) => async (args) => {
      // Otherwise a store may unpack an object, whose ranges then do not fit its size.
      (args.request as Http).headers["accept-encoding"] = "identity";
      const result = await next(args);
      const { date = "" } = (result.response as Http).headers;
      Object.assign(result.output ?? {}, { dateMs: Date.parse(date) });
      return result;
    }, { step: "deserialize" });
  }

  /** In the order of the store. */
  async *list(
    prefix: string,
    after: string | undefined,
    signal: AbortSignal,
    MaxKeys = 1_000,
  ): AsyncGenerator<ListPage> {
    let token: string | undefined;
    for (;;) {
      const startedAt = this.context.clock.monotonic();
      const command = new ListObjectsV2Command({
        ...{ Bucket: this.options.bucket, Prefix: prefix, MaxKeys },
        ...token === undefined ? { StartAfter: after } : { ContinuationToken: token },
        // XML cannot have every key.
        EncodingType: "url",
      });
      const page = await this.#send("list", 0, signal, (it) => this.#client.send(command, it));
      const decode = (key: string) =>
        page.EncodingType === "url" ? decodeURIComponent(key.replaceAll("+", " ")) : key;
      const { dateMs } = page as { dateMs?: number };
      yield {
        nowMs: (dateMs || this.context.clock.wall()) - (this.context.clock.monotonic() - startedAt),
        objects: (page.Contents ?? []).map(({ Key = "", ETag = "", Size = 0, LastModified }) => {
          return { key: decode(Key), etag: ETag, size: Size, timeMs: LastModified?.getTime() ?? 0 };
        }),
      };
      if (!page.IsTruncated) return;
      if (!page.NextContinuationToken || page.NextContinuationToken === token) {
        throw new StepUnavailableError(`${this.name} has more objects, but names no next page`);
      }
      token = page.NextContinuationToken;
    }
  }

  /** Reads the range at once, so that no connection waits for a sink. Throws ObjectError. */
  async read(object: Listed, at: number, count: number, signal: AbortSignal): Promise<Buffer> {
    const bytes = Buffer.allocUnsafeSlow(count);
    let length = 0;
    for (let failures = 0; length < count;) {
      const [before, from] = [length, at + length];
      const command = new GetObjectCommand({
        ...{ Bucket: this.options.bucket, Key: object.key, IfMatch: object.etag || undefined },
        Range: `bytes=${from}-${at + count - 1}`,
      });
      let hasBody = false;
      try {
        await this.#send(`read ${object.key} in`, count, signal, async (options) => {
          const { Body, ContentRange } = await this.#client.send(command, options);
          hasBody = true;
          // A store can ignore the range.
          let skipped = from - Number(/\d+/.exec(ContentRange ?? "0")?.[0]);
          for await (const part of Body as AsyncIterable<Buffer>) {
            options.abortSignal.throwIfAborted();
            if (skipped < part.length) length += part.copy(bytes, length, Math.max(0, skipped));
            skipped -= part.length;
            if (length === count && ContentRange === undefined) break;
          }
          if (length < count) throw new Error("the response ends early");
        });
      } catch (error) {
        failures = length > before ? 0 : failures + 1;
        if (!hasBody || signal.aborted || failures === READ_ATTEMPTS) throw error;
      }
    }
    return bytes;
  }

  /** One request, so that a crash leaves no part of an upload. False if the key is taken. */
  async create(key: string, content: Upload, type: string, signal: AbortSignal): Promise<boolean> {
    const hasCondition = this.#hasConditions;
    const outcome = await this.#send(`write ${key} to`, content.size, signal, async (options) => {
      const Body = Readable.from(content.read(), { objectMode: false });
      const command = new PutObjectCommand({
        ...{ Bucket: this.options.bucket, Key: key, Body, ContentType: type },
        ...{ ContentLength: content.size, ContentMD5: content.md5 },
        IfNoneMatch: hasCondition ? "*" : undefined,
      });
      try {
        return await this.#client.send(command, options).then(() => "created");
      } catch (error) {
        if (statusOf(error) === 412) return "taken";
        if (statusOf(error) === 501 && hasCondition) return "no_conditions";
        throw error;
      } finally {
        Body.destroy();
      }
    });
    if (outcome !== "no_conditions") return outcome === "created";
    this.#hasConditions = false;
    return await this.create(key, content, type, signal);
  }

  close(): void {
    this.#client.destroy();
  }

  async #send<T>(
    action: string,
    bytes: number,
    signal: AbortSignal,
    request: (options: { abortSignal: AbortSignal }) => Promise<T>,
  ): Promise<T> {
    const extraMs = bytes / MIN_BYTES_PER_MS;
    const limit = {
      ...{ waitsFor: this.name, signal, limitMs: STEP_LIMITS.callTimeoutMs + Math.round(extraMs) },
      slowMs: STEP_LIMITS.slowCallMs + extraMs / 10,
    };
    try {
      return await withTimeLimit(this.context, limit, (abortSignal) => request({ abortSignal }));
    } catch (error) {
      if (signal.aborted || error instanceof StepUnavailableError || error instanceof ObjectError) {
        throw error;
      }
      throw explain(error as Error, `cannot ${action} ${this.name}`);
    }
  }
}

type Http = { readonly headers: Record<string, string> };
