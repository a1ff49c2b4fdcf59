/** Writes each object under a new key. */
import { Buffer } from "node:buffer";
import { randomBytes } from "node:crypto";
import { withoutValues } from "../../steps/formats/hive_paths.ts";
import type { ReadFile } from "../../steps/objects/encoders.ts";
import type { ObjectStore, PutState } from "../../steps/objects/object_sink.ts";
import type { Content } from "../../steps/objects/open_objects.ts";
import type { StepContext } from "../../steps/step.ts";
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
};

/** A key has 1,024 bytes, and in some stores a part between slashes has 255. Both include the name. */
const [PREFIX_BYTES, PART_BYTES] = [960, 200];
const OWN_NAME = /\d{8}T\d{9}Z-[\da-f]{16}\.\w+$/;

export class S3Store implements ObjectStore {
  #bucket: Promise<Bucket> | undefined;
  #isChecked = false;
  #lastMs = 0;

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
    if (this.#isChecked) return;
    await (await this.#open()).probe(this.options.root, signal).catch(
      (error) => {
        // Writing needs no permission to list.
        if (!(error instanceof DeniedError)) throw error;
      },
    );
    this.#isChecked = true;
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
  }

  #open(): Promise<Bucket> {
    return this.#bucket ??= import("./bucket.ts")
      .then(({ Bucket }) => new Bucket(this.options, this.context));
  }
}
