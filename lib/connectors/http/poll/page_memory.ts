/** Reserves the memory of a page while it is read. */
import type { Buffer } from "node:buffer";
import { type Clock, MEMORY_LIMITS, MIB, type Millis, type Timers } from "../../../base/mod.ts";
import { startTimeLimit } from "../../../base/wait.ts";
import type { ReadMemory } from "../../../steps/step.ts";
import { HTTP_STEP_LIMITS } from "../limits.ts";

/** A smaller page has too few items to count them. */
const COUNTED_BYTES = MIB / 4;
/** The shortest time between two looks at a time limit that stands still. */
const CHECK_MS: Millis = 50;
const ITEM_MARKS: readonly number[] = ["{", "\n"].map((it) => it.charCodeAt(0));

export class PageMemory {
  /** The time of all ended waits. */
  #waitedMs: Millis = 0;
  #waitingSince: Millis | undefined;
  /** The size of a response that has waited for memory, until it is read. */
  #awaitedBytes = 0;
  /** The size of a page for which the current request has memory. */
  #reservedBytes = 0;

  constructor(
    private readonly memory: ReadMemory | undefined,
    private readonly clock: Clock,
  ) {}

  /** See `ReadMemory`. */
  get mostBytes(): number {
    return this.memory?.mostBytes ?? Infinity;
  }

  /** An API can drop a response that waits, so its repeat has the memory from the start. */
  async startRequest(): Promise<void> {
    const awaitedBytes = this.#awaitedBytes;
    this.#awaitedBytes = this.#reservedBytes = 0;
    await this.memory?.reserve(MEMORY_LIMITS.perByte * awaitedBytes);
  }

  /** Returns timers that stand still while the page waits for memory, which is no delay of the API. */
  excuse(timers: Timers): Timers {
    const start = (ms: Millis, onEnd: () => void): () => void => {
      const endsAt = this.#runningMs + ms;
      const check = (): void => {
        const leftMs = Math.floor(endsAt - this.#runningMs);
        if (leftMs > 0 && this.#hasWaited) {
          cancel = startTimeLimit(timers, Math.max(leftMs, CHECK_MS), check);
        } else onEnd();
      };
      let cancel = startTimeLimit(timers, ms, check);
      return () => cancel();
    };
    return { after: (ms, onEnd) => timers.after(ms, onEnd), afterRunning: start };
  }

  /** Waits until a response of this size fits. */
  async reserveBody(bytes: number): Promise<void> {
    if (bytes <= this.#reservedBytes) return;
    this.#reservedBytes = bytes;
    const since = this.#waitingSince = this.clock.monotonic();
    try {
      await this.memory?.reserve(MEMORY_LIMITS.perByte * bytes);
    } finally {
      const waitedMs = this.clock.monotonic() - since;
      this.#waitedMs += waitedMs;
      this.#waitingSince = undefined;
      if (waitedMs >= MEMORY_LIMITS.droppedResponseMs) this.#awaitedBytes = bytes;
    }
  }

  /** Call with each new length of a page whose end is not known. It asks for more only when that has doubled. */
  async reserveGrowing(length: number): Promise<void> {
    if (length <= this.#reservedBytes) return;
    await this.reserveBody(Math.min(2 * length, HTTP_STEP_LIMITS.pollPageBytes));
  }

  /** Waits until the items fit that the page can have. `readCount` is set if they are in memory already. */
  async reserveItems(page: Buffer, readCount: number | undefined): Promise<void> {
    this.#awaitedBytes = 0;
    const count = readCount ?? (page.length < COUNTED_BYTES ? 0 : countMarks(page));
    const bytes = MEMORY_LIMITS.perByte * page.length + HTTP_STEP_LIMITS.memoryPerItem * count;
    // A slow response can have lost its reservation to others, so the parser asks again.
    if (readCount === undefined) this.memory?.lower(page.length);
    await this.memory?.reserve(bytes);
  }

  /** Returns why a page of this size can never be read on this node. */
  whyTooLarge(bytes: number): string | undefined {
    const neededBytes = MEMORY_LIMITS.perByte * bytes;
    if (neededBytes <= this.mostBytes) return undefined;
    return `needs ${Math.ceil(neededBytes / MIB)} MiB, more than the memory limit of this node ` +
      "leaves; ask for smaller pages in url, or raise the limit";
  }

  /** Call when the page is not needed any more. */
  async free(): Promise<void> {
    await this.memory?.finish();
  }

  get #hasWaited(): boolean {
    return this.#waitedMs > 0 || this.#waitingSince !== undefined;
  }

  /** A clock that stands still during the waits. */
  get #runningMs(): Millis {
    return (this.#waitingSince ?? this.clock.monotonic()) - this.#waitedMs;
  }
}

/** An item begins with a brace, or has a line of its own. */
function countMarks(page: Buffer): number {
  const counts = ITEM_MARKS.map((mark) => {
    let count = 0;
    for (let at = 0; count < HTTP_STEP_LIMITS.pollPageItems; count++) {
      if ((at = page.indexOf(mark, at) + 1) === 0) break;
    }
    return count;
  });
  return Math.max(...counts);
}
