import { LOG_LIMITS, type Timers } from "../mod.ts";

export type LineBufferOptions = {
  /** Called for one batch at a time. Lines are lost if it fails. */
  readonly write: (lines: readonly Uint8Array[]) => Promise<void>;
  /** Called with the number of lines that were dropped, once there is room again. */
  readonly onDropped: (count: number) => void;
  readonly timers: Timers;
};

const encoder = new TextEncoder();

/** Writes lines in the background, and drops them while too many wait. */
export class LineBuffer {
  #lines: Uint8Array[] = [];
  /** Includes the batch that is being written. */
  #bytes = 0;
  #droppedCount = 0;
  #reportedCount = 0;
  #writing: Promise<void> | undefined;
  #isEnded = false;

  constructor(private readonly options: LineBufferOptions) {}

  get droppedCount(): number {
    return this.#droppedCount;
  }

  add(line: string): void {
    if (this.#isEnded) return;
    if (this.#bytes >= LOG_LIMITS.waitingBytes) {
      this.#droppedCount++;
      return;
    }
    const bytes = encoder.encode(line);
    this.#lines.push(bytes);
    this.#bytes += bytes.length;
    this.#writing ??= this.#writeAll();
  }

  /** Ignores all further lines. */
  end(): void {
    this.#isEnded = true;
  }

  /** Resolves when all lines are written, or after `LOG_LIMITS.flushMs`. */
  async flush(): Promise<void> {
    if (this.#writing === undefined) return;
    const timeout = Promise.withResolvers<void>();
    const cancel = this.options.timers.after(LOG_LIMITS.flushMs, timeout.resolve);
    await Promise.race([this.#writing, timeout.promise]);
    cancel();
  }

  async #writeAll(): Promise<void> {
    // `write` may add a line, and must find `#writing` set.
    await Promise.resolve();
    while (this.#lines.length > 0) {
      const [lines, bytes] = [this.#lines, this.#bytes];
      this.#lines = [];
      await this.options.write(lines).catch(() => {});
      this.#bytes -= bytes;
      const count = this.#droppedCount - this.#reportedCount;
      if (count === 0 || this.#bytes >= LOG_LIMITS.waitingBytes) continue;
      this.#reportedCount += count;
      this.options.onDropped(count);
    }
    this.#writing = undefined;
  }
}
