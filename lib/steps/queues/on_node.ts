import { Buffer } from "node:buffer";
import { randomUUID } from "node:crypto";
import { crc32 } from "node:zlib";
import { messageOf, type Millis, NO_BYTES } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import type { PartitionRead, SourceContext, SourceRecord } from "../step.ts";
import type { Consumer } from "./consumer.ts";
import type { QueueMessage } from "./queue.ts";
import { reportDroppedRepeats, reportPossibleRepeats } from "./repeats.ts";

/** A stop waits for the end of a fetch, so this is short. */
const WAIT_MS: Millis = 500;
const RETRY_MS: Millis = 200;
const LAG_INTERVAL_MS: Millis = 2_000;

/**
 * Acknowledges messages once the node has accepted them. It fetches only what fits, so that no message waits for its
 * ack while a sink is down: a broker would deliver it again, and drop it at its limit of deliveries.
 */
export class NodeConsumption<Receipt> {
  /** Another queue can have the same ids. */
  readonly #keyPrefix: string;
  /** For messages without an id. A push that is repeated needs the same keys. */
  readonly #runId = randomUUID().slice(-12);
  #keyCount = 0;
  #measuredAt: Millis = -Infinity;

  constructor(
    private readonly consumer: Consumer<Receipt>,
    private readonly read: PartitionRead,
    private readonly context: SourceContext,
  ) {
    this.#keyPrefix = `${crc32(consumer.queue.name).toString(36)}:`;
  }

  async run(): Promise<void> {
    const { signal, intake } = this.read;
    if (this.consumer.queue.isNew && intake?.hasAccepted(this.#keyPrefix)) this.#reportDeletion();
    try {
      while (!signal.aborted) {
        const room = intake?.findRoom() ?? Infinity;
        await this.#pass(await this.consumer.fetch(room, WAIT_MS, intake?.getFetchBytes?.()));
        await this.#showLag();
        if (room === 0) await intake?.waitForRoom();
      }
      await this.#pass(await this.consumer.drain());
    } finally {
      this.context.status.report({ kind: "wait", key: "push", text: undefined });
      await this.consumer.close();
    }
  }

  async #pass(parts: readonly QueueMessage<Receipt>[][]): Promise<void> {
    const { consumer, context: { status } } = this;
    const { name } = consumer.queue;
    for (const part of parts) {
      const duplicateCount = await this.#push(part.map((it) => this.#toRecord(it)));
      const unknown = part.filter(({ id, isRedelivered }) => isRedelivered && id === undefined);
      reportPossibleRepeats(status, name, unknown.length);
      if (part[0]?.id !== undefined) reportDroppedRepeats(status, name, duplicateCount);
      await consumer.acknowledge(part.map(({ receipt }) => receipt));
    }
  }

  #toRecord({ content, id }: QueueMessage<Receipt>): SourceRecord {
    const { payload, recordType, metadata, eventTimeMs, error } = content;
    const idempotencyKey = Buffer.from(
      this.#keyPrefix + (id ?? `${this.#runId}/${this.#keyCount++}`),
    );
    const position = NO_BYTES;
    return {
      sequence: 0n,
      position,
      idempotencyKey,
      payload,
      recordType,
      metadata,
      eventTimeMs,
      error,
    };
  }

  /** Returns the number of duplicates. */
  async #push(records: readonly SourceRecord[]): Promise<number> {
    const { read: { push, signal }, context: { status, timers } } = this;
    for (;;) {
      try {
        const outcome = await push(records);
        status.report({ kind: "wait", key: "push", text: undefined });
        return outcome?.duplicateCount ?? 0;
      } catch (error) {
        // The remedy after the semicolon is for a client that posts.
        status.report({ kind: "wait", key: "push", text: messageOf(error).split(";")[0] });
        await sleep(timers, RETRY_MS, signal);
        this.consumer.throwIfFailed();
      }
    }
  }

  #reportDeletion(): void {
    this.context.status.report({
      kind: "warning",
      code: "input_missed",
      isEvent: true,
      key: "deleted",
      text: `${this.consumer.queue.name} was deleted, and is created again; unread messages can ` +
        "be gone, and others can be read again",
    });
  }

  async #showLag(): Promise<void> {
    const { consumer, read: { partition, signal }, context: { clock, status } } = this;
    if (clock.monotonic() - this.#measuredAt < LAG_INTERVAL_MS) return;
    this.#measuredAt = clock.monotonic();
    const { readyCount } = await consumer.measure();
    if (!signal.aborted) {
      status.setLag(partition, { name: consumer.queue.name, records: readyCount });
    }
  }
}
