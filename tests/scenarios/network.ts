import type { NodeId } from "../../lib/base/mod.ts";
import type { Envelope } from "../../lib/cluster/raft/mod.ts";

/** One direction of the connection between two nodes. */
export type Link = { readonly from: NodeId; readonly to: NodeId };

function covers(links: readonly Link[], { from, to }: Link): boolean {
  return links.some((link) => link.from === from && link.to === to);
}

/** The messages in flight, in the order in which they were sent. */
export class Network {
  #inFlight: Envelope[] = [];
  #held: Envelope[] = [];
  #cut: Link[] = [];

  send(envelope: Envelope): void {
    if (!covers(this.#cut, envelope)) this.#inFlight.push(envelope);
  }

  get inFlight(): readonly Envelope[] {
    return this.#inFlight;
  }

  /** Removes and returns the next message on `links`. */
  take(links: readonly Link[]): Envelope | undefined {
    const at = this.#inFlight.findIndex((envelope) => covers(links, envelope));
    return at < 0 ? undefined : this.#inFlight.splice(at, 1)[0];
  }

  /** Removes and returns all messages in flight on `links`. */
  takeAll(links: readonly Link[]): Envelope[] {
    const taken = this.#inFlight.filter((envelope) => covers(links, envelope));
    this.#inFlight = this.#inFlight.filter((envelope) => !covers(links, envelope));
    return taken;
  }

  /** Puts messages in flight, after all others. */
  put(envelopes: readonly Envelope[]): void {
    this.#inFlight.push(...envelopes);
  }

  /** Delays the messages in flight on `links` until `release`. */
  hold(links: readonly Link[]): Envelope[] {
    const taken = this.takeAll(links);
    this.#held.push(...taken);
    return taken;
  }

  /** Puts the held messages of `links` back in flight. */
  release(links: readonly Link[]): void {
    this.put(this.#held.filter((envelope) => covers(links, envelope)));
    this.#held = this.#held.filter((envelope) => !covers(links, envelope));
  }

  /** Drops the messages in flight on `links`, and all that are sent until `heal`. */
  cut(links: readonly Link[]): void {
    this.takeAll(links);
    this.#cut.push(...links);
  }

  heal(links: readonly Link[]): void {
    this.#cut = this.#cut.filter((cut) => !covers(links, cut));
  }
}
