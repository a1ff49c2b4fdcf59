/** A client's flow-control window takes at least this much of each stream: it is not held here. */
const WINDOW_BYTES = 65_535;

/** Streams that can resume get half of the limit; initial states and ended streams get the rest. */
const LIVE_SHARE = 0.5;

/** Ended streams hold their bytes until they are read or dropped. Beyond this share, the others get less. */
const ENDED_SHARE = 1 / 8;
const MIN_LIVE_SHARE = 1 / 32;

/** When their share is exceeded, streams end until this part of it is held. */
const TARGET = 0.9;

/** Initial states that are sent at the same time: what they are about to send is not counted yet. */
const MAX_INITIAL_STATES = 4;

export interface WatchStream {
  /** False while the stream sends its initial state, which could only start over. */
  readonly canResume: boolean;
  /** Ends the stream with a status that says how to go on. `close` must follow. */
  endAtLimit(): void;
}

type Phase = "initial" | "live" | "ended";
type Entry = { phase: Phase; heldBytes: number; sentBytes: number };

/**
 * Limits the memory that all watches use for clients that do not read. Which clients these are cannot be
 * detected, so everything that a stream has sent counts. Above the limit, the streams that have sent the most
 * end. A client that reads resumes at once.
 */
export class UnreadBudget {
  readonly #streams = new Map<WatchStream, Entry>();
  readonly #held: Record<Phase, number> = { initial: 0, live: 0, ended: 0 };
  /** Streams that may send their initial state. */
  readonly #senders = new Set<WatchStream>();

  constructor(readonly limitBytes: number) {}

  get limitMessage(): string {
    return `limit of ${this.limitBytes} unread bytes of all watches reached (grpc.max_unread_bytes)`;
  }

  /** Counts bytes that a stream has sent. */
  add(stream: WatchStream, bytes: number): void {
    const entry = this.#streams.get(stream) ?? { phase: "initial", heldBytes: 0, sentBytes: 0 };
    if (entry.phase === "ended") return;
    this.#streams.set(stream, entry);
    entry.sentBytes += bytes;
    this.#update(entry, stream.canResume ? "live" : "initial");
    if (stream.canResume) this.#senders.delete(stream);
    const excess = Math.max(0, this.#held.ended / this.limitBytes - ENDED_SHARE);
    const liveBytes = Math.max(MIN_LIVE_SHARE, LIVE_SHARE - excess) * this.limitBytes;
    if (this.#held.live > liveBytes) this.#endLargest(TARGET * liveBytes);
  }

  /** The client has read everything, or what it has not read was dropped. */
  close(stream: WatchStream): void {
    const entry = this.#streams.get(stream);
    this.#senders.delete(stream);
    if (entry === undefined) return;
    this.#held[entry.phase] -= entry.heldBytes;
    this.#streams.delete(stream);
  }

  /** Whether the stream may go on with its initial state. If not, it asks again later. */
  maySendInitialState(stream: WatchStream): boolean {
    const { initial, ended } = this.#held;
    if (ended >= this.limitBytes / 2) return false;
    if (this.#senders.size < MAX_INITIAL_STATES) this.#senders.add(stream);
    if (initial + ended < this.limitBytes / 4) return this.#senders.has(stream);
    // While much is held, one after the other.
    const [first] = this.#senders;
    return first === stream;
  }

  /** The client does not read at the moment, so that others can get their initial state. */
  pauseInitialState(stream: WatchStream): void {
    this.#senders.delete(stream);
  }

  #update(entry: Entry, phase: Phase): void {
    this.#held[entry.phase] -= entry.heldBytes;
    entry.phase = phase;
    entry.heldBytes = Math.max(0, entry.sentBytes - WINDOW_BYTES);
    this.#held[phase] += entry.heldBytes;
  }

  #endLargest(targetBytes: number): void {
    const live = [...this.#streams].filter(([, { phase }]) => phase === "live")
      .sort(([, a], [, b]) => b.heldBytes - a.heldBytes);
    for (const [stream, entry] of live) {
      if (this.#held.live <= targetBytes) return;
      this.#update(entry, "ended");
      stream.endAtLimit();
    }
  }
}
