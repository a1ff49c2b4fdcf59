import type { ConfirmChannel, Message } from "amqplib";
import type { Client } from "./client.ts";
import type { Publish } from "./message.ts";
import { findReturned } from "./returns.ts";

/** `unroutable`: no queue has taken it. `refused`: a queue has not stored it. */
export type Outcome = "stored" | "unroutable" | "refused";

/** A channel with confirms, for one call at a time. */
export class Publisher {
  /** Why the channel has ended. */
  failure: Error | undefined;
  /** The publishes without an outcome, in the order in which they were sent. */
  readonly #open = new Set<Publish>();
  readonly #returned = new Set<Publish>();
  #ended = Promise.withResolvers<void>();

  private constructor(
    readonly client: Client,
    private readonly channel: ConfirmChannel,
    private readonly exchange: string,
  ) {
    client.watch(channel, (error) => {
      this.failure = error;
      this.#ended.resolve();
    });
    channel.on("return", (message: Message) => this.#onReturn(message));
  }

  static async open(client: Client, exchange: string): Promise<Publisher> {
    return new Publisher(client, await client.model.createConfirmChannel(), exchange);
  }

  /** Resolves when each publish has its outcome, or when the channel has ended. */
  send(
    publishes: readonly Publish[],
    onOutcome: (publish: Publish, outcome: Outcome) => void,
  ): Promise<void> {
    this.#ended = Promise.withResolvers();
    for (const publish of publishes) {
      const { routingKey, content, options } = publish;
      this.#open.add(publish);
      this.channel.publish(this.exchange, routingKey, content, options, (error: Error | null) => {
        if (error !== null && error.message !== "message nacked") return;
        const isReturned = this.#returned.delete(publish);
        this.#open.delete(publish);
        onOutcome(publish, isReturned ? "unroutable" : error === null ? "stored" : "refused");
        if (this.#open.size + this.#returned.size === 0) this.#ended.resolve();
      });
    }
    return this.#ended.promise;
  }

  #onReturn(message: Message): void {
    const publish = findReturned(this.#open, message);
    if (publish === undefined) {
      // Its confirm would count as a delivery.
      this.channel.close().catch(() => {});
      return;
    }
    this.#open.delete(publish);
    this.#returned.add(publish);
  }
}
