import type { LogIndex, NodeLimits } from "../../../base/mod.ts";
import type { Entry } from "../../raft/mod.ts";

export type TailLimits = Pick<NodeLimits, "logTailEntries" | "logTailBytes">;

/** The tail is measured in this many spans, so that it needs no number for each entry. */
const SPANS = 64;

/** Finds the newest applied entries that fit into both limits of the log's tail. */
export class LogTail {
  /** The last index of each full span, and the bytes of all entries up to it. */
  readonly #spans: { readonly last: LogIndex; readonly totalBytes: number }[] = [];
  #totalBytes = 0;
  #lastIndex: LogIndex = 0;
  /** Entries up to this index exceed `logTailBytes`. */
  #overflowIndex: LogIndex = 0;
  #overflowBytes = 0;

  constructor(private readonly limits: TailLimits) {}

  /** Bytes of all entries that were added. */
  get totalBytes(): number {
    return this.#totalBytes;
  }

  /** The index of the last entry before the tail; 0 or less if there is none. */
  get baseIndex(): LogIndex {
    return Math.max(this.#overflowIndex, this.#lastIndex - this.limits.logTailEntries);
  }

  add({ index, data }: Entry): void {
    const { logTailBytes } = this.limits;
    this.#lastIndex = index;
    const totalBytes = this.#totalBytes += data.length;
    const spanStart = this.#spans.at(-1)?.totalBytes ?? this.#overflowBytes;
    if (totalBytes - spanStart >= logTailBytes / SPANS) {
      this.#spans.push({ last: index, totalBytes });
    }
    while (totalBytes - this.#overflowBytes > logTailBytes) {
      const oldest = this.#spans.shift() ?? { last: index, totalBytes };
      this.#overflowIndex = oldest.last;
      this.#overflowBytes = oldest.totalBytes;
    }
  }
}
