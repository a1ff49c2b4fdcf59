import {
  type Cancel,
  type Millis,
  type NodeId,
  RETENTION_LIMITS,
  type Timing,
} from "../../base/mod.ts";

export type ClockMonitorOptions = Timing & {
  /** The other members. */
  readonly peers: () => readonly NodeId[];
  readonly askClock: (peer: NodeId) => Promise<Millis | undefined>;
};

/** Compares the wall clock of this node with those of the other members. */
export class ClockMonitor {
  readonly #offsets = new Map<NodeId, Millis>();
  readonly #asking = new Set<NodeId>();
  #cancel: Cancel;

  constructor(private readonly options: ClockMonitorOptions) {
    this.#cancel = options.timers.after(0, () => this.#compareAll());
  }

  /** The minimum clock offset of each member that has responded. It is positive if that clock is ahead. */
  get offsets(): ReadonlyMap<NodeId, Millis> {
    return this.#offsets;
  }

  stop(): void {
    this.#cancel();
  }

  #compareAll(): void {
    const { peers, timers } = this.options;
    const current = peers();
    for (const id of this.#offsets.keys()) if (!current.includes(id)) this.#offsets.delete(id);
    for (const id of current) if (!this.#asking.has(id)) void this.#compare(id);
    this.#cancel = timers.after(RETENTION_LIMITS.clockIntervalMs, () => this.#compareAll());
  }

  async #compare(peer: NodeId): Promise<void> {
    const { clock, askClock } = this.options;
    this.#asking.add(peer);
    const sentAt = clock.wall();
    const theirs = await askClock(peer).catch(() => undefined);
    this.#asking.delete(peer);
    if (theirs === undefined) return void this.#offsets.delete(peer);
    // The peer has read its clock at some point of the round trip, so a slow response is no difference.
    const nearest = Math.min(Math.max(theirs, sentAt), clock.wall());
    this.#offsets.set(peer, theirs - nearest);
  }
}
