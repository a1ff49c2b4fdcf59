import { messageOf, type Millis, NO_BYTES } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import { baseNumber } from "../numbering.ts";
import type { PartitionRead, SourceContext } from "../step.ts";
import type { Consumer } from "./consumer.ts";
import { QUEUE_LIMITS } from "./limits.ts";
import type { QueueMessage } from "./queue.ts";
import { reportPossibleRepeats } from "./repeats.ts";

const WAIT_MS: Millis = 50;
const POLL_MS: Millis = 10;
/** A push is committed, and so acknowledged, only as a whole. */
const PUSH_RECORDS = 100;
/** A broker delivers a message again a little after its wait for the ack. */
const REDELIVERY_MS: Millis = 3_000;
const HELD_BY_OTHERS = "other consumers have them, or have had them until recently";

/** A message that is pushed, and has no ack. */
type Open<Receipt> = { readonly sequence: bigint; receipt: Receipt };

/** The messages that the job has not got. See `QueueDepth`. */
type Rest = { readonly leftCount: number; readonly isAtLimit: boolean };

/** Acknowledges messages once they are finished, and ends when it has caught up. The job stores none of them. */
export class JobConsumption<Receipt> {
  /** In the order of their numbers. The key is the id, or else the number. Those with an id outlive a connection. */
  readonly #open = new Map<string | bigint, Open<Receipt>>();
  /** The number of the last record whose push has ended. */
  #sequence: bigint;
  #fetchedAt: Millis;
  /** The measured backlog, less the messages fetched since. It falls below 0 when a producer has added more. */
  #dueCount = Infinity;

  constructor(
    private readonly consumer: Consumer<Receipt>,
    private readonly read: PartitionRead,
    private readonly context: SourceContext,
  ) {
    const kept = context.keep("last connection", () => ({ last: this as JobConsumption<Receipt> }));
    if (kept.last !== this) this.#takeOver(kept.last);
    kept.last = this;
    this.#sequence = baseNumber("records", context.clock.wall(), read.from, read.progress);
    this.#fetchedAt = context.clock.monotonic();
  }

  async run(): Promise<void> {
    const { signal } = this.read;
    try {
      await this.#measure();
      while (!signal.aborted && await this.#passNext());
      if (!signal.aborted) await this.#pass(await this.consumer.drain());
      while (!signal.aborted && this.consumer.heldCount > 0 && await this.#waitForAck());
    } catch (error) {
      if (!signal.aborted) {
        await this.#leave();
        throw error;
      }
    }
    // Sinks finish their open batches after the source has stopped, and some write only then.
    const { ending } = this.context;
    if (ending === undefined) await this.#end();
    else ending.acknowledge = () => this.#end();
  }

  /** Returns whether the job has to fetch again. */
  async #passNext(): Promise<boolean> {
    const { consumer } = this;
    const hasFetched = await this.#pass(await consumer.fetch(Infinity, WAIT_MS));
    await this.#acknowledgeCommitted();
    if (await this.#hasCaughtUp()) return false;
    if (hasFetched) return true;
    if (consumer.queue.drain !== undefined) {
      // A drain gives up the place at the broker, so it waits for the end of the backlog.
      const { readyCount, isAtLimit } = await consumer.measure();
      if (readyCount > 0) return !await this.#isAtEnd({ leftCount: readyCount, isAtLimit });
      // The messages that a slow broker has sent ahead come first, since a measurement misses them.
      if (await this.#pass(await consumer.drain())) return true;
    }
    return !await this.#isAtEnd(await this.#measure());
  }

  /** Returns whether there was any message. */
  async #pass(parts: readonly QueueMessage<Receipt>[][]): Promise<boolean> {
    const { consumer, context: { clock, status } } = this;
    // Without a connection, the rest could not be returned. So it is pushed, and the next ack throws.
    let isConnected = true;
    for (const part of parts) {
      const fresh = this.#withoutRepeats(part).filter((it) => !this.#takeIfOpen(it));
      for (let at = 0; at < fresh.length; at += PUSH_RECORDS) {
        await this.#push(fresh.slice(at, at + PUSH_RECORDS));
        isConnected &&= await this.#acknowledgeCommitted().then(() => true, () => false);
      }
      this.#dueCount -= fresh.length;
      const repeatCount = fresh.filter(({ isRedelivered }) => isRedelivered).length;
      reportPossibleRepeats(status, consumer.queue.name, repeatCount);
      this.#fetchedAt = clock.monotonic();
    }
    return parts.length > 0;
  }

  async #push(messages: readonly QueueMessage<Receipt>[]): Promise<void> {
    await this.read.push(messages.map(({ content, id, receipt }, i) => {
      const sequence = this.#sequence + BigInt(i + 1);
      this.#open.set(id ?? sequence, { sequence, receipt });
      return { ...content, sequence, position: NO_BYTES };
    }));
    this.#sequence += BigInt(messages.length);
  }

  #takeOver(last: JobConsumption<Receipt>): void {
    for (const [key, open] of last.#open) {
      // The pipeline may lack the rest of a failed push, and the offset is going to pass its numbers.
      if (open.sequence > last.#sequence) last.#open.delete(key);
      else if (typeof key === "string") {
        last.#open.delete(key);
        this.#open.set(key, open);
        this.consumer.hold(open.receipt);
      }
    }
  }

  /** NATS can deliver a message twice in one fetch. The later receipt takes the place of the first. */
  #withoutRepeats(part: readonly QueueMessage<Receipt>[]): QueueMessage<Receipt>[] {
    const messages = new Map<string | number, QueueMessage<Receipt>>();
    for (const [index, message] of part.entries()) {
      const key = message.id ?? index;
      const earlier = messages.get(key);
      if (earlier && earlier.receipt !== message.receipt) this.consumer.forget([earlier.receipt]);
      messages.set(key, message);
    }
    return [...messages.values()];
  }

  #takeIfOpen({ id, receipt }: QueueMessage<Receipt>): boolean {
    const open = id === undefined ? undefined : this.#open.get(id);
    if (open === undefined) return false;
    if (open.receipt !== receipt) this.consumer.forget([open.receipt]);
    open.receipt = receipt;
    return true;
  }

  async #acknowledgeCommitted(): Promise<void> {
    const offset = this.read.progress?.committed().offset ?? 0n;
    const [first] = this.#open.values();
    if (first === undefined || first.sequence > offset || !await this.#secureFinished()) return;
    const finished = this.#open.entries().take(Number(offset - first.sequence) + 1);
    await this.#acknowledge(finished.filter(([, { sequence }]) => sequence <= offset).toArray());
  }

  async #acknowledge(entries: readonly [string | bigint, Open<Receipt>][]): Promise<void> {
    await this.consumer.acknowledge(entries.map(([, { receipt }]) => receipt));
    for (const [key] of entries) this.#open.delete(key);
  }

  /** The records of the open messages are still delivered, so the next connection acknowledges them if it can. */
  async #leave(): Promise<void> {
    const lasting = this.#open.entries().filter(([key]) => typeof key === "string");
    this.consumer.forget(lasting.map(([, { receipt }]) => receipt));
    await this.consumer.close();
  }

  /** Call it only while the broker has sent no message ahead, since it does not count those. */
  async #measure(): Promise<Rest> {
    const { readyCount, pendingCount, isAtLimit } = await this.consumer.measure();
    const leftCount = readyCount + Math.max(0, pendingCount - this.consumer.heldCount);
    this.#dueCount = Math.min(this.#dueCount, leftCount);
    return { leftCount, isAtLimit };
  }

  /** The queue of a steady producer is never empty for as long as a fetch waits. */
  async #hasCaughtUp(): Promise<boolean> {
    if (this.#dueCount >= 0) return false;
    const { readyCount, pendingCount } = await this.consumer.measure();
    this.#dueCount = readyCount;
    if (readyCount >= QUEUE_LIMITS.fetchCount) return false;
    const othersCount = pendingCount - this.consumer.heldCount;
    if (othersCount > 0) this.#reportLeft(othersCount, HELD_BY_OTHERS);
    return true;
  }

  async #isAtEnd({ leftCount, isAtLimit }: Rest): Promise<boolean> {
    const { consumer, context: { clock } } = this;
    if (leftCount === 0) return true;
    if (isAtLimit && consumer.heldCount > 0) {
      if (await this.#waitForAck()) return false;
      const cause =
        "the broker limits the messages without an ack, and a sink writes only at the end";
      this.#reportLeft(leftCount, `${cause}; raise that limit`);
      return true;
    }
    const waitMs = Math.min(consumer.queue.ackWaitMs + REDELIVERY_MS, QUEUE_LIMITS.othersWaitMs);
    if (clock.monotonic() - this.#fetchedAt < waitMs) return false;
    this.#reportLeft(leftCount, HELD_BY_OTHERS);
    return true;
  }

  /** Returns false if no message can be acknowledged before the end of the job. */
  async #waitForAck(): Promise<boolean> {
    const { consumer, read: { progress, signal }, context: { timers } } = this;
    for (const { heldCount } = consumer; consumer.heldCount === heldCount;) {
      if (!await this.#secureFinished()) return false;
      progress?.flush?.();
      await sleep(timers, POLL_MS, signal);
      consumer.throwIfFailed();
      await this.#acknowledgeCommitted();
    }
    return true;
  }

  #reportLeft(count: number, cause: string): void {
    const text = `${count} messages remain in ${this.consumer.queue.name}: ${cause}`;
    this.context.status.report({ kind: "warning", code: "input_left_out", key: "left", text });
  }

  async #secureFinished(): Promise<boolean> {
    return await this.read.progress?.secureFinished?.() !== false;
  }

  async #end(): Promise<void> {
    const { consumer, read: { progress }, context: { redact = String } } = this;
    const finished = await this.#secureFinished()
      ? [...this.#open].filter(([, { sequence }]) => progress?.isFinished?.(sequence))
      : [];
    try {
      await this.#acknowledge(finished);
    } catch (error) {
      const text =
        `${finished.length} finished messages have no ack, so the next run gets them again`;
      throw new Error(redact(`${text}: ${messageOf(error)}`));
    } finally {
      await consumer.close();
    }
  }
}
