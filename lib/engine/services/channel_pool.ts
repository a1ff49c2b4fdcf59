import type { Cancel, Endpoint } from "../../base/mod.ts";
import { Channel, type ChannelOptions } from "./channel.ts";
import { addressOf } from "./connection.ts";

/** The channels of a node, one per address. */
export class ChannelPool {
  readonly #channels = new Map<string, Channel>();
  #cancelTimer: Cancel | undefined;

  constructor(private readonly options: ChannelOptions) {}

  /** Creates the channel if necessary. */
  get(endpoint: Endpoint): Channel {
    const key = `${endpoint.useTls} ${addressOf(endpoint)}`;
    let channel = this.#channels.get(key);
    if (channel === undefined) {
      this.#channels.set(key, channel = new Channel(endpoint, this.options));
      this.#closeIdleLater();
    }
    return channel;
  }

  values(): Iterable<Channel> {
    return this.#channels.values();
  }

  close(): void {
    this.#cancelTimer?.();
    for (const channel of this.#channels.values()) channel.close();
    this.#channels.clear();
  }

  #closeIdleLater(): void {
    const { timers, limits } = this.options;
    this.#cancelTimer ??= timers.after(limits.idleConnectionMs, () => {
      this.#cancelTimer = undefined;
      for (const [key, channel] of this.#channels) {
        if (!channel.isIdle) continue;
        channel.close();
        this.#channels.delete(key);
      }
      if (this.#channels.size > 0) this.#closeIdleLater();
    });
  }
}
