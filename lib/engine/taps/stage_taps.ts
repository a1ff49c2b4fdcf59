import { ConveyorError, TAP_LIMITS } from "../../base/mod.ts";
import { SearchTime } from "./search_time.ts";
import { Tap, type TapContext, type TapFilter, type TappedCall } from "./tap.ts";

type OpenTap = { readonly tap: Tap; cancelTimer: () => void };

/** The taps of a node. Without any, passing records cost nothing. */
export class StageTaps {
  readonly #taps = new Map<string, OpenTap>();
  readonly #searchTime: SearchTime;

  constructor(private readonly context: TapContext) {
    this.#searchTime = new SearchTime(context.clock);
  }

  get isOpen(): boolean {
    return this.#taps.size > 0;
  }

  /** `batch` identifies the batch of the records in all stages. */
  add(batch: object, call: TappedCall): void {
    for (const { tap } of this.#taps.values()) tap.add(batch, call);
  }

  /**
   * Returns the next events of a tap, which the first read opens. It closes when it isn't read for a
   * while. Fails with `resource_exhausted` if there are too many.
   */
  async read(id: string, filter: TapFilter): Promise<readonly Uint8Array[]> {
    const key = JSON.stringify([id, filter]);
    const open = this.#taps.get(key) ?? this.#open(key, filter);
    this.#closeLater(key, open);
    const events = await open.tap.read();
    this.#closeLater(key, open);
    return events;
  }

  close(): void {
    for (const { cancelTimer } of this.#taps.values()) cancelTimer();
    this.#taps.clear();
  }

  #open(key: string, filter: TapFilter): OpenTap {
    if (this.#taps.size >= TAP_LIMITS.taps) {
      const message = `limit of ${TAP_LIMITS.taps} taps reached; end one and try again`;
      throw new ConveyorError("resource_exhausted", message);
    }
    const open = { tap: new Tap(filter, this.context, this.#searchTime), cancelTimer: () => {} };
    this.#taps.set(key, open);
    return open;
  }

  #closeLater(key: string, open: OpenTap): void {
    open.cancelTimer();
    if (this.#taps.get(key) !== open) return;
    const close = () => void this.#taps.delete(key);
    open.cancelTimer = this.context.timers.after(TAP_LIMITS.idleMs, close);
  }
}
