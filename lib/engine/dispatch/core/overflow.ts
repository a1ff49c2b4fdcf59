import type { Millis } from "../../../base/mod.ts";

/** A batch that was given up can wait for another stage, or for the disk. */
const EFFECT_TIMEOUT_MS: Millis = 200;

/** When a full pipeline gives up records, so that it does not hold back the sources that it shares. */
export class Overflow {
  #state: "idle" | "in_grace" | "giving_up" = "idle";
  #checkAt = Infinity;
  #gaveUpAt = -Infinity;

  /** `graceMs`: how long the pipeline must be full at first, so that a short burst costs nothing. */
  constructor(private readonly graceMs: Millis) {}

  get deadline(): Millis {
    return this.#checkAt;
  }

  /** A source has to wait. */
  onFull(now: Millis): void {
    if (this.#state !== "idle") return;
    this.#state = "in_grace";
    this.#checkAt = now - this.#gaveUpAt > this.graceMs ? now + this.graceMs : now;
  }

  /** Whether it is time to ask if the pipeline is still full. */
  takeCheck(now: Millis): boolean {
    if (this.#checkAt > now) return false;
    [this.#state, this.#checkAt] = ["idle", Infinity];
    return true;
  }

  onGaveUp(now: Millis): void {
    [this.#state, this.#gaveUpAt, this.#checkAt] = ["giving_up", now, now + EFFECT_TIMEOUT_MS];
  }

  /** Records have left the pipeline. */
  onProgress(now: Millis): void {
    if (this.#state === "giving_up") this.#checkAt = now;
  }
}
