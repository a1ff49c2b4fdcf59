/** What a connector supplies for a queue. `consumeQueue` decides when each method is called. */
import type { Millis } from "../../base/mod.ts";
import type { SourceRecord } from "../../model/record/mod.ts";

/** `Receipt` names one delivery of the message to its broker. With an `id`, it is also valid on the next connection. */
export type QueueMessage<Receipt> = {
  readonly content: Pick<
    SourceRecord,
    "payload" | "recordType" | "metadata" | "eventTimeMs" | "error"
  >;
  /** The same in each delivery of this message, and never that of another one. Undefined if the broker has none. */
  readonly id: string | undefined;
  readonly isRedelivered: boolean;
  readonly receipt: Receipt;
};

export type QueueDepth = {
  /** Messages that no consumer has fetched. */
  readonly readyCount: number;
  /** Messages that any consumer has fetched, and not acknowledged; 0 if the broker does not tell. */
  readonly pendingCount: number;
  /** Whether the broker delivers no more until some are acknowledged. */
  readonly isAtLimit: boolean;
};

/** A queue on one connection. Only `extend` overlaps with other calls. */
export interface Queue<Receipt> {
  /** Names it in messages, such as `the group loader of the stream jobs`. */
  readonly name: string;
  /** The broker delivers a message again that has had no ack for so long. */
  readonly ackWaitMs: Millis;
  /** The broker can give up a consumer that has not called `extend` for so long. */
  readonly idleMs?: Millis | undefined;
  /** Whether the broker had no progress for it, so that this connection has created that. */
  readonly isNew: boolean;
  /**
   * Waits up to `waitMs` for the first message. A broker that sends ahead can exceed `room` by what it has sent before.
   * A call with 0 does not wait.
   */
  fetch(room: number, waitMs: Millis): Promise<readonly QueueMessage<Receipt>[]>;
  /** Stops a broker that sends ahead until the next `fetch`, and returns all that it has sent. */
  drain?(): Promise<readonly QueueMessage<Receipt>[]>;
  acknowledge(receipts: readonly Receipt[]): Promise<void>;
  /** Restarts the broker's wait for the consumer, and for these acks, which can be none. Throws if they can no longer be given. */
  extend(receipts: readonly Receipt[]): Promise<void>;
  measure(): Promise<QueueDepth>;
  /** Returns these messages to the queue. The broker has all acks when it resolves. */
  close(unacknowledged: readonly Receipt[]): Promise<void>;
}
