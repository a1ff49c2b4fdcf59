import { Buffer } from "node:buffer";
import { randomBytes } from "node:crypto";
import { type Cancel, messageOf, NO_BYTES, STEP_LIMITS } from "../../base/mod.ts";
import { sleep, unlessAborted, yieldToIo } from "../../base/wait.ts";
import type { PartitionRead, SourceContext, SourceRecord } from "../../steps/step.ts";
import type { Frame } from "./frames.ts";
import { SOCKET_LIMITS } from "./limits.ts";
import type { Options } from "./options.ts";
import { toContent } from "./payloads.ts";

const RETRY_MS = 200;
const NOTICE_MS = 1_000;
/** A push waits until the pipeline has room for all its records. */
const PUSH_RECORDS = 1_000;

/** Holds the received messages until they are on disk. */
export class Inbox {
  /** The connections that a stop has closed while they were sending. */
  cutCount = 0;
  /** Cancels the pushes when a stop has no time left. */
  readonly #late = new AbortController();
  #endsAt: number | undefined;
  #cancelTimer: Cancel | undefined;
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
  ) {
    read.signal.addEventListener("abort", this.#renewTimer);
  }

  readonly #renewTimer = (): void => {
    const { clock, timers } = this.context;
    this.#endsAt ??= clock.monotonic() + SOCKET_LIMITS.storeMs;
    const waitMs = Math.min(SOCKET_LIMITS.stallMs, this.#endsAt - clock.monotonic());
    this.#cancelTimer?.();
    this.#cancelTimer = timers.after(Math.max(0, waitMs), () => this.#late.abort());
  };

  get isFull(): boolean {
    const factor = this.read.signal.aborted ? SOCKET_LIMITS.drainFactor : 1;
    return this.#records.length >= factor * SOCKET_LIMITS.inboxRecords ||
      this.#bytes >= factor * SOCKET_LIMITS.inboxBytes;
  }

  /** Resolves after the next push. A full inbox always has one under way. */
  get freed(): Promise<void> {
    return this.#freed.promise;
  }

  add(frame: Frame, metadata: ReadonlyMap<string, string>): void {
    const content = toContent(frame, this.options, this.context.clock.wall(), this.context.status);
    const idempotencyKey = Buffer.from(`${this.#keyPrefix}/${this.#addedCount++}`);
    this.#records.push({ sequence: 0n, position: NO_BYTES, metadata, idempotencyKey, ...content });
    this.#bytes += content.payload.length;
    this.#pushing ??= this.#pushAll();
  }

  /** Resolves when every record is stored or counted as lost. */
  async close(): Promise<void> {
    await this.#pushing;
    this.read.signal.removeEventListener("abort", this.#renewTimer);
    this.#cancelTimer?.();
    const losses = [
      this.#unstoredCount > 0 &&
      `up to ${this.#unstoredCount} received messages are lost, since they could not be stored`,
      this.cutCount > 0 &&
      `${this.cutCount} connections were still sending, so their last messages may be missing`,
    ].filter(Boolean);
    if (losses.length > 0) await this.#reportLoss(`the source has stopped: ${losses.join("; ")}`);
  }

  /** Without a majority, only the log can have the loss. */
  async #reportLoss(text: string): Promise<void> {
    const { status, timers } = this.context;
    const key = this.#keyPrefix;
    const late = new AbortController();
    const cancel = timers.after(NOTICE_MS, () => late.abort());
    const stored = Promise.resolve(status.report({ kind: "vanished", key, text }))
      .then(() => true, () => false);
    const isStored = await unlessAborted(stored, late.signal).finally(cancel);
    if (!isStored) {
      status.report({ kind: "warning", code: "input_vanished", isEvent: true, key, text });
    }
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
    const { context: { status, timers }, read: { push } } = this;
    const { signal } = this.#late;
    for (;;) {
      try {
        signal.throwIfAborted();
        await push(batch, signal);
        if (this.read.signal.aborted) this.#renewTimer();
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
