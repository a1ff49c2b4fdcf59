/** The requests to a bucket. Only `import()` loads this file, and with it the SDK. */
import { Buffer } from "node:buffer";
import { Readable } from "node:stream";
import {
  DeleteObjectCommand,
  GetObjectCommand,
  ListObjectsV2Command,
  PutObjectCommand,
  type PutObjectCommandInput,
  type S3Client,
} from "@aws-sdk/client-s3";
import type { Content } from "../../formats/objects/content.ts";
import { type Millis, STEP_LIMITS } from "../../base/mod.ts";
import { type StepContext, StepUnavailableError } from "../../steps/step.ts";
import { withTimeLimit } from "../../steps/time_limit.ts";
import { Client } from "./client.ts";
import { checksumOf, folderOf, isDirectoryBucket, sortListing } from "./directory_bucket.ts";
import { type Action, explain, ObjectError, statusOf } from "./errors.ts";
import type { BucketOptions, EncryptionOptions } from "./options.ts";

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

/** A transfer that is slower than this counts as stalled. */
const MIN_BYTES_PER_MS = 100;
/** Attempts in a row that get no byte of an object. */
const READ_ATTEMPTS = 3;

type Send<T> = (client: S3Client, options: { abortSignal: AbortSignal }) => Promise<T>;

export class Bucket {
  readonly #client: Client;
  /** For messages. */
  readonly name: string;
  /** Part of every request. */
  readonly #common: Pick<PutObjectCommandInput, "Bucket" | "RequestPayer">;
  readonly #isDirectory: boolean;
  #hasConditions = true;

  constructor(
    private readonly options: BucketOptions & EncryptionOptions,
    private readonly context: StepContext,
  ) {
    const { bucket, endpoint, requesterPays } = options;
    this.name = `bucket ${bucket}${endpoint ? ` at ${new URL(endpoint).host}` : ""}`;
    this.#common = { Bucket: bucket, RequestPayer: requesterPays ? "requester" : undefined };
    this.#isDirectory = isDirectoryBucket(bucket);
    this.#client = new Client(options, context);
  }

  /** In the order of the keys. */
  async *list(
    prefix: string,
    after: string | undefined,
    signal: AbortSignal,
  ): AsyncGenerator<ListPage> {
    if (!this.#isDirectory) return yield* this.#pages(prefix, after, signal);
    yield* await sortListing(this.#pages(folderOf(prefix), undefined, signal), prefix, after);
  }

  /** Makes one small request, which fails if a setting is wrong. */
  async probe(prefix: string, signal: AbortSignal): Promise<void> {
    await this.#pages(this.#isDirectory ? folderOf(prefix) : prefix, undefined, signal, 1).next();
  }

  async *#pages(
    prefix: string,
    after: string | undefined,
    signal: AbortSignal,
    MaxKeys = 1_000,
  ): AsyncGenerator<ListPage> {
    let token: string | undefined;
    for (;;) {
      const startedAt = this.context.clock.monotonic();
      const command = new ListObjectsV2Command({
        ...this.#common,
        Prefix: prefix,
        MaxKeys,
        ...token === undefined ? { StartAfter: after } : { ContinuationToken: token },
        // XML cannot have every key.
        EncodingType: "url",
      });
      const page = await this.#send("list", 0, signal, (client, it) => client.send(command, it));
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
        ...this.#common,
        Key: object.key,
        IfMatch: object.etag || undefined,
        Range: `bytes=${from}-${at + count - 1}`,
      });
      let hasBody = false;
      try {
        await this.#send(`read ${object.key} in`, count, signal, async (client, options) => {
          const { Body, ContentRange } = await client.send(command, options);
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
  async create(
    key: string,
    content: Content,
    type: string,
    signal: AbortSignal,
    overwrites = false,
  ): Promise<boolean> {
    const { encryption, kmsKeyId } = this.options;
    const input: PutObjectCommandInput = {
      ...this.#common,
      Key: key,
      ContentType: type,
      ContentLength: content.size,
      ...this.#isDirectory
        ? { ChecksumCRC32: await checksumOf(content.read()) }
        : { ContentMD5: content.md5 },
      ServerSideEncryption: encryption,
      SSEKMSKeyId: kmsKeyId,
    };
    return await this.#send(`write ${key} to`, content.size, signal, async (client, options) => {
      const put = async (IfNoneMatch: "*" | undefined): Promise<void> => {
        const Body = Readable.from(content.read(), { objectMode: false });
        await client.send(new PutObjectCommand({ ...input, Body, IfNoneMatch }), options)
          .finally(() => Body.destroy());
      };
      const hasCondition = this.#hasConditions && !overwrites;
      try {
        await put(hasCondition ? "*" : undefined);
      } catch (error) {
        if (statusOf(error) === 412) return false;
        if (statusOf(error) !== 501 || !hasCondition) throw error;
        await put(undefined);
        // Not before: what the store lacks can also be the encryption.
        this.#hasConditions = false;
      }
      return true;
    });
  }

  async delete(key: string, signal: AbortSignal): Promise<void> {
    const command = new DeleteObjectCommand({ ...this.#common, Key: key });
    await this.#send(`delete ${key} from`, 0, signal, (client, it) => client.send(command, it));
  }

  close(): void {
    this.#client.close();
  }

  async #send<T>(
    action: Action,
    bytes: number,
    signal: AbortSignal,
    request: Send<T>,
  ): Promise<T> {
    const extraMs = bytes / MIN_BYTES_PER_MS;
    const limit = {
      waitsFor: this.name,
      signal,
      limitMs: STEP_LIMITS.callTimeoutMs + Math.round(extraMs),
      slowMs: STEP_LIMITS.slowCallMs + extraMs / 10,
    };
    try {
      return await withTimeLimit(
        this.context,
        limit,
        (abortSignal) => this.#client.run((client) => request(client, { abortSignal })),
      );
    } catch (error) {
      if (signal.aborted || error instanceof StepUnavailableError || error instanceof ObjectError) {
        throw error;
      }
      throw explain(error as Error, action, this.name, this.options);
    }
  }
}
