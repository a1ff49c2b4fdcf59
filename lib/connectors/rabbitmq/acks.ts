import type { Channel, Message } from "amqplib";

/** The ids of the methods of AMQP's class `tx`, for which the client has no functions. The id of the reply is the next one. */
const TX = { select: 0x5a000a, commit: 0x5a0014, rollback: 0x5a001e } as const;

type RawChannel = { rpc(method: number, fields: object, reply: number): Promise<unknown> };

export type Delivery = {
  readonly tag: number;
  /** Its dead letter has only the beginning, so the queue's dead-letter exchange gets the message. */
  readonly isTooLarge: boolean;
};

/**
 * Acknowledges the deliveries of a channel, and parks those that have to wait.
 *
 * Before 4.3, the server closes a channel whose oldest delivery has had no ack for `consumer_timeout`. A parked delivery
 * has its ack in an open transaction. The timeout then does not apply, but the queue keeps the message, sends no
 * other in its place, and delivers it again if the channel ends before the commit.
 */
export class Acks {
  /** The deliveries that are not settled, by their rising tags. */
  readonly #open = new Map<number, Delivery>();
  readonly #parked = new Set<number>();
  /** A channel cannot leave that mode. */
  #isTransactional = false;
  #lastTask: Promise<unknown> = Promise.resolve();

  constructor(private readonly channel: Channel) {}

  get firstOpenTag(): number {
    return this.#open.keys().next().value ?? Infinity;
  }

  get hasParked(): boolean {
    return this.#parked.size > 0;
  }

  add(delivery: Delivery): void {
    this.#open.set(delivery.tag, delivery);
  }

  /** `deliveries` are in rising order. */
  settle(deliveries: readonly Delivery[]): Promise<void> {
    return this.#inTurn(async () => {
      for (const { tag } of deliveries) this.#open.delete(tag);
      // A commit would also acknowledge the parked deliveries that still wait.
      const mustParkAgain = this.#parked.values().some((tag) => this.#open.has(tag));
      if (mustParkAgain) {
        await this.#call(TX.rollback);
        this.#parked.clear();
      }
      this.#send(deliveries.filter(({ tag }) => !this.#parked.has(tag)), this.firstOpenTag);
      this.#parked.clear();
      if (this.#isTransactional) await this.#call(TX.commit);
      if (mustParkAgain) this.#parkOpen();
    });
  }

  /** Parks all open deliveries. */
  park(): Promise<void> {
    return this.#inTurn(async () => {
      if (!this.#isTransactional) await this.#call(TX.select);
      this.#isTransactional = true;
      this.#parkOpen();
    });
  }

  #parkOpen(): void {
    const deliveries = this.#open.values().filter(({ tag }) => !this.#parked.has(tag)).toArray();
    for (const { tag } of deliveries) this.#parked.add(tag);
    this.#send(deliveries, Infinity);
  }

  /** One ack covers all deliveries below `firstKeptTag`. */
  #send(deliveries: readonly Delivery[], firstKeptTag: number): void {
    const tags: number[] = [];
    for (const { tag, isTooLarge } of deliveries) {
      if (isTooLarge) this.channel.reject(withTag(tag), false);
      else tags.push(tag);
    }
    const last = tags.findLast((tag) => tag < firstKeptTag);
    if (last !== undefined) this.channel.ack(withTag(last), true);
    for (const tag of tags) if (tag > firstKeptTag) this.channel.ack(withTag(tag));
  }

  async #call(method: number): Promise<void> {
    await (this.channel as Channel & RawChannel).rpc(method, {}, method + 1);
  }

  /** After a failure, every later task fails too, since the state of the transaction is unknown. */
  #inTurn(task: () => Promise<void>): Promise<void> {
    const result = this.#lastTask.then(task);
    this.#lastTask = result;
    return result;
  }
}

/** The client reads only the tag of a message that it acknowledges. */
function withTag(deliveryTag: number): Message {
  return { fields: { deliveryTag } } as Message;
}
