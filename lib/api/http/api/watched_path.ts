import {
  API_LIMITS,
  type Cancel,
  type Clock,
  type Millis,
  type Timers,
} from "../../../base/mod.ts";
import { ServerEvent } from "./server_event.ts";

/** Returns the JSON of an event with the current response of a path. */
type ReadEvent = () => Promise<string>;

export type StateSize = Readonly<Record<"pipelines" | "services", { readonly size: number }>>;

type WatchOptions = {
  readonly clock: Pick<Clock, "monotonic">;
  readonly timers: Timers;
  /** For paths whose cost grows with the state. */
  readonly stateSize?: (() => StateSize | undefined) | undefined;
};

type Listener = (event: ServerEvent) => void;

/**
 * Reads the response of a path repeatedly while clients watch it, once for all of them, and
 * passes on what has changed.
 */
export class WatchedPath {
  readonly #listeners = new Set<Listener>();
  #event: ServerEvent | undefined;
  #sentAt: Millis = 0;
  #cancelTimer: Cancel = () => {};

  constructor(
    private readonly read: ReadEvent,
    private readonly options: WatchOptions,
    private readonly onUnwatched: () => void,
  ) {
    void this.#update();
  }

  /** Calls `listener` with the current event and every later one. Returns a function that ends it. */
  add(listener: Listener): () => void {
    this.#listeners.add(listener);
    if (this.#event !== undefined) listener(this.#event);
    return () => {
      if (!this.#listeners.delete(listener) || this.#listeners.size > 0) return;
      this.#cancelTimer();
      this.onUnwatched();
    };
  }

  async #update(): Promise<void> {
    const { clock, timers, stateSize } = this.options;
    const event = ServerEvent.withData(await this.read());
    const now = clock.monotonic();
    // Unchanged ones show clients that the connection works.
    if (event.text !== this.#event?.text || now - this.#sentAt >= API_LIMITS.repeatEventMs) {
      [this.#event, this.#sentAt] = [event, now];
      for (const listener of this.#listeners) listener(event);
    }
    if (this.#listeners.size === 0) return;
    const { eventIntervalMs, eventBytesPerSecond } = API_LIMITS;
    const delay = Math.max(
      eventIntervalMs,
      event.text.length * 1_000 / eventBytesPerSecond,
      scanInterval(stateSize?.()),
    );
    this.#cancelTimer = timers.after(delay, () => void this.#update());
  }
}

function scanInterval(state: StateSize | undefined): Millis {
  if (state === undefined) return 0;
  const seconds = state.pipelines.size / API_LIMITS.watchedPipelinesPerSecond +
    state.services.size / API_LIMITS.watchedServicesPerSecond;
  return Math.min(seconds * 1_000, API_LIMITS.repeatEventMs);
}
