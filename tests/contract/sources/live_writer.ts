// Adds records to an input, at a pace that its pipeline can follow on any machine.

import { readState } from "../../../lib/formats/files/open_file.ts";
import { sleep } from "../../support/until.ts";
import type { LiveInput } from "./live_inputs.ts";

export const WRITE_INTERVAL_MS = 20;
/** A writer keeps its full pace while the sink lacks no more than the writes of this time. */
const FULL_PACE_LEAD_MS = 1_000;
const LINE_FEED = 10;

/**
 * The pause grows with the records that the sink lacks. At a fixed pace, a source that gets too little CPU
 * falls ever further behind, and each wait for it takes longer than the one before.
 */
function pauseMsOf({ pauseMs = WRITE_INTERVAL_MS }: LiveInput, backlog: number): number {
  return pauseMs * Math.max(1, backlog * pauseMs / FULL_PACE_LEAD_MS) ** 2;
}

/** Counts the lines of a file that grows. It reads each byte once. */
class LineCounter {
  #offset = 0;
  #count = 0;

  constructor(private readonly path: string) {}

  async count(): Promise<number> {
    const size = (await readState(this.path))?.size ?? 0;
    if (size <= this.#offset) return this.#count;
    using file = await Deno.open(this.path);
    await file.seek(this.#offset, Deno.SeekMode.Start);
    const bytes = new Uint8Array(size - this.#offset);
    this.#offset += await file.read(bytes) ?? 0;
    this.#count += bytes.filter((byte) => byte === LINE_FEED).length;
    return this.#count;
  }
}

/** Adds records to an input until it is stopped. */
export class Writer {
  /** The last id that the input has. */
  lastId = 0;
  #isStopped = false;
  readonly #ended: Promise<void>;

  constructor(input: LiveInput, sinkPath: string) {
    this.#ended = this.#write(input, new LineCounter(sinkPath));
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#ended;
  }

  async #write(input: LiveInput, sink: LineCounter): Promise<void> {
    while (!this.#isStopped) {
      const deliveredCount = await sink.count();
      await input.add(this.lastId + 1, deliveredCount > 0);
      this.lastId++;
      await sleep(pauseMsOf(input, this.lastId - deliveredCount));
    }
  }
}
