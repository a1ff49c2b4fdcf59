/** Writes each object under a new key, or for a job under the key that it names. */
import { adviceOf } from "../../steps/advice.ts";
import { randomBytes } from "node:crypto";
import { sleep } from "../../base/wait.ts";
import { withoutValues } from "../../formats/hive_paths.ts";
import type { ReadFile } from "../../formats/objects/encoders.ts";
import type { ObjectStore, PutState, Staged } from "../../formats/objects/object_sink.ts";
import { warnOfOtherFiles } from "../../formats/objects/other_files.ts";
import { type Content, spoolContent } from "../../formats/objects/content.ts";
import { targetHasData } from "../../steps/options/job_target.ts";
import { PermanentError, type StepContext } from "../../steps/step.ts";
import { WriteError } from "../../steps/write_records.ts";
import type { Bucket, ListPage } from "./bucket.ts";
import { DeniedError } from "./errors.ts";
import { ObjectFile } from "./object_file.ts";
import type { BucketOptions, EncryptionOptions } from "./options.ts";

export type S3StoreOptions = BucketOptions & EncryptionOptions & {
  /** What all prefixes start with. */
  readonly root: string;
  readonly extension: string;
  readonly contentType: string;
  readonly requireEmpty: boolean;
};

/** A key has 1,024 bytes, and in some stores a part between slashes has 255. Both include the name. */
const [PREFIX_BYTES, PART_BYTES] = [960, 200];
/** Pauses between the attempts to upload the object of a job. */
const RETRY_MS = [500, 2_000, 5_000, 15_000, 30_000];
const OWN_NAME = /\d{8}T\d{9}Z-[\da-f]{16}\.\w+$/;

export class S3Store implements ObjectStore {
  #bucket: Promise<Bucket> | undefined;
  #isChecked = false;
  #lastMs = 0;
  /** The keys that the job writes. */
  readonly #staged = new Set<string>();

  constructor(private readonly options: S3StoreOptions, private readonly context: StepContext) {}

  /** The first call finds wrong settings, long before the first object is due. */
  async check(prefix: string, signal: AbortSignal): Promise<void> {
    const longest = Math.max(...prefix.split("/").map((part) => Buffer.byteLength(part)));
    if (Buffer.byteLength(prefix) > PREFIX_BYTES || longest > PART_BYTES) {
      throw new WriteError(
        `the prefix is too long; the limit is ${PREFIX_BYTES} bytes, and ${PART_BYTES} between slashes`,
        "record",
      );
    }
    if (this.options.requireEmpty) return await this.#requireEmpty(prefix, signal);
    if (this.#isChecked) return;
    await (await this.#open()).probe(this.options.root, signal).catch(
      (error) => {
        // Writing needs no permission to list.
        if (!(error instanceof DeniedError)) throw error;
      },
    );
    this.#isChecked = true;
  }

  async sizeOf(prefix: string, signal: AbortSignal): Promise<number | undefined> {
    let bytes = 0;
    try {
      for await (const { objects } of (await this.#open()).list(prefix, undefined, signal)) {
        for (const { size } of objects) bytes += size;
      }
      return bytes;
    } catch (error) {
      if (!(error instanceof DeniedError)) throw error;
      const text = `a loss of earlier objects would not be noticed: ${error.message}`;
      this.context.status.report({ kind: "warning", code: "check_unavailable", key: "size", text });
      return undefined;
    }
  }

  async list(folder: string, depth: number, signal: AbortSignal): Promise<string[]> {
    const keys: string[] = [];
    try {
      for await (const { objects } of (await this.#open()).list(folder, undefined, signal)) {
        const near = objects.filter(({ key }) =>
          key.slice(folder.length).split("/").length <= depth + 1
        );
        keys.push(...near.map(({ key }) => key));
      }
    } catch (error) {
      if (!(error instanceof DeniedError)) throw error;
      const text = `stale objects are not found: ${error.message}`;
      this.context.status.report({ kind: "warning", code: "check_unavailable", key: "list", text });
    }
    return keys;
  }

  async remove(key: string, signal: AbortSignal): Promise<void> {
    await (await this.#open()).delete(key, signal);
  }

  async put(prefix: string, content: Content, state: PutState, signal: AbortSignal): Promise<void> {
    const [bucket, { extension, contentType }] = [await this.#open(), this.options];
    for (;;) {
      const isRepeat = state.name !== undefined;
      // The keys of a sink sort in the order of their records.
      const time = new Date(this.#lastMs = Math.max(this.#lastMs + 1, this.context.clock.wall()));
      state.name ??= `${prefix}${time.toISOString().replaceAll(/[-:.]/g, "")}-` +
        `${randomBytes(8).toHex()}${extension}`;
      // Only an earlier attempt can have taken a random key.
      if (await bucket.create(state.name, content, contentType, signal) || isRepeat) return;
      delete state.name;
    }
  }

  /** For a job. The upload is its commit. */
  async stage(key: string, bytes: AsyncIterable<Uint8Array>): Promise<Staged> {
    const { options: { contentType }, context: { spoolDir, timers } } = this;
    const { signal } = new AbortController();
    const content = await spoolContent(bytes, spoolDir);
    if (this.options.requireEmpty) await this.#requireEmpty(key, signal);
    this.#staged.add(key);
    const listOthers = async (folder: string): Promise<string[]> =>
      (await this.list(folder, 0, signal)).filter((it) => !this.#staged.has(it));
    const upload = async () => {
      // The listing comes first, so that its failure leaves the object as it is.
      if (!this.options.requireEmpty) {
        await warnOfOtherFiles({ name: key, path: key, listOthers }, this.context.status);
      }
      await (await this.#open()).create(key, content, contentType, signal, true);
    };
    const commit = async () => {
      for (const pauseMs of RETRY_MS) {
        try {
          return await upload();
        } catch (error) {
          if (error instanceof PermanentError) throw error;
        }
        await sleep(timers, pauseMs);
      }
      await upload();
    };
    return { commit, discard: content.close };
  }

  async readFirst(dataSet: string, signal: AbortSignal, read: ReadFile): Promise<void> {
    const bucket = await this.#open();
    const { value } = await bucket.list(dataSet.replace(/=\/.*/s, "="), undefined, signal).next();
    const first = (value as ListPage | undefined)?.objects.find(({ key }) =>
      key.endsWith(this.options.extension) && withoutValues(key).replace(OWN_NAME, "") === dataSet
    );
    if (first !== undefined) await read(new ObjectFile(first, bucket, signal));
  }

  close(): void {
    void this.#bucket?.then((bucket) => bucket.close(), () => {});
    this.#bucket = undefined;
  }

  async #requireEmpty(key: string, signal: AbortSignal): Promise<void> {
    const { value } = await (await this.#open()).list(key, undefined, signal).next();
    const hasData = (value as ListPage | undefined)?.objects.some((it) =>
      it.key === key && it.size > 0
    );
    if (hasData) throw targetHasData(`object ${key}`, adviceOf(this.context.mode));
  }

  #open(): Promise<Bucket> {
    return this.#bucket ??= import("./bucket.ts")
      .then(({ Bucket }) => new Bucket(this.options, this.context));
  }
}
