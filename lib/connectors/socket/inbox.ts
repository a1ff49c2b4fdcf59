import { Buffer } from "node:buffer";
import { randomBytes } from "node:crypto";
import { messageOf, NO_BYTES, STEP_LIMITS } from "../../base/mod.ts";
import { sleep, yieldToIo } from "../../base/wait.ts";
import type { PartitionRead, SourceContext, SourceRecord } from "../../steps/step.ts";
import type { Frame } from "./frames.ts";
import { SOCKET_LIMITS } from "./limits.ts";
import type { Options } from "./options.ts";
import { toContent } from "./payloads.ts";

const RETRY_MS = 200;
/** A push waits until the pipeline has room for all its records. */
const PUSH_RECORDS = 1_000;

/** Holds the received messages until they are on disk. */
export class Inbox {
  readonly #records: SourceRecord[] = [];
  readonly #keyPrefix = randomBytes(12).toString("base64url");
  #addedCount = 0;
  #unstoredCount = 0;
  #bytes = 0;
  #pushing: Promise<void> | undefined;
  #freed = Promise.withResolvers<void>();

  constructor(
    private readonly options: Options,
    private readonly context: SourceContext,
    private readonly read: PartitionRead,
  ) {}

  get isFull(): boolean {
    return this.#records.length >= SOCKET_LIMITS.inboxRecords ||
      this.#bytes >= SOCKET_LIMITS.inboxBytes;
  }

  /** Resolves after the next push. A full inbox always has one under way. */
  get freed(): Promise<void> {
    return this.#freed.promise;
  }

  add(frame: Frame, metadata: ReadonlyMap<string, string>): void {
    const content = toContent(frame, this.options, this.context.clock.wall());
    const idempotencyKey = Buffer.from(`${this.#keyPrefix}/${this.#addedCount++}`);
    this.#records.push({ sequence: 0n, position: NO_BYTES, metadata, idempotencyKey, ...content });
    this.#bytes += content.payload.length;
    this.#pushing ??= this.#pushAll();
  }

  /** Resolves when every record is stored or counted as lost. */
  async close(): Promise<void> {
    await this.#pushing;
    if (this.#unstoredCount === 0) return;
    const text = `up to ${this.#unstoredCount} received messages are lost, since the source ` +
      "has stopped before they were stored";
    this.context.status.report({ kind: "warning", key: this.#keyPrefix, text });
  }

  async #pushAll(): Promise<void> {
    await yieldToIo(this.context.timers);
    while (this.#records.length > 0) {
      const batch: SourceRecord[] = [];
      let bytes = 0;
      for (const record of this.#records) {
        bytes += record.payload.length;
        if (batch.push(record) === PUSH_RECORDS || bytes >= STEP_LIMITS.pushBytes) break;
      }
      await this.#push(batch);
      this.#records.splice(0, batch.length);
      this.#bytes -= bytes;
      this.#freed.resolve();
      this.#freed = Promise.withResolvers();
    }
    this.#pushing = undefined;
  }

  async #push(batch: readonly SourceRecord[]): Promise<void> {
    const { context: { status, timers }, read: { push, signal } } = this;
    for (;;) {
      try {
        await push(batch);
        break;
      } catch (error) {
        if (signal.aborted) {
          this.#unstoredCount += batch.length;
          break;
        }
        // The remedy after the semicolon is for a client that posts.
        status.report({ kind: "wait", key: "push", text: messageOf(error).split(";")[0] });
        await sleep(timers, RETRY_MS, signal).catch(() => {});
      }
    }
    status.report({ kind: "wait", key: "push", text: undefined });
  }
}
