import { Buffer } from "node:buffer";
import { MIB, type Millis } from "../../../base/mod.ts";
import {
  type Joined,
  type Joining,
  type Line,
  LineJoiner,
} from "../../../formats/lines/line_joiner.ts";
import { toLogText } from "../../../formats/lines/log_text.ts";
import { findDueTime } from "../../../formats/lines/multiline.ts";
import type { OpenLine } from "../follow/core/mod.ts";
import type { Entry } from "./entries.ts";

/** Where an entry starts: the key of its file, its offset, and the number of its line. */
export type Place = { readonly key: number; readonly offset: number; readonly line: number };

/** A line of the program's output, with the time and place of its first part. */
export type OutputLine = Line & { readonly time: string; readonly place: Place };

type Parts = {
  readonly time: string;
  readonly place: Place;
  readonly contents: Buffer[];
  bytes: number;
};

/** A longer line is delivered in several records. */
export const MAX_LINE_BYTES: number = 4 * MIB;

/** The lines that were waiting when `multiline` was removed become records of their own. */
const NO_JOINING: Joining = { rule: () => undefined, maxBytes: Infinity, onSplit: () => {} };

/** Holds the entries of `stdout` or `stderr` that are in no record yet. */
export class ContainerStream {
  readonly #joiner: LineJoiner<OutputLine>;
  #parts: Parts | undefined;

  constructor(readonly name: string, private readonly joining: Joining | undefined) {
    this.#joiner = new LineJoiner(joining ?? NO_JOINING);
  }

  get hasRecord(): boolean {
    return this.joining === undefined ? this.#joiner.first !== undefined : this.#joiner.hasRecord;
  }

  /** Where the held entries start. Undefined if there are none. */
  get openLine(): OpenLine | undefined {
    const { first } = this.#joiner;
    const place = (first ?? this.#parts)?.place;
    if (place === undefined) return undefined;
    const waitsFor = first === undefined ? "part" : "line";
    return { stream: this.name, key: place.key, offset: place.offset, waitsFor };
  }

  /** Whether a record is complete, given that the log has no further entry up to `time`. */
  isDue(timeoutMs: Millis, time: string): boolean {
    const { first, last } = this.#joiner;
    if (first === undefined || last === undefined) return false;
    const dueMs = findDueTime(timeoutMs, Date.parse(first.time), Date.parse(last.time));
    return this.hasRecord || Date.parse(time) >= dueMs;
  }

  /** Returns whether `MAX_LINE_BYTES` has ended a line. */
  add({ time, content, isPartial }: Entry, place: Place): boolean {
    if (this.#parts === undefined && !isPartial) {
      this.#joiner.add(toLine(content, time, place));
      return false;
    }
    const parts = this.#parts ??= { time, place, contents: [], bytes: 0 };
    // A view would keep the whole buffer of the read.
    parts.contents.push(Buffer.from(content));
    parts.bytes += content.length;
    if (isPartial && parts.bytes < MAX_LINE_BYTES) return false;
    this.#endParts(parts);
    return isPartial;
  }

  /** Removes the oldest record, complete or not. Requires `openLine`. */
  take(): Joined<OutputLine> {
    if (this.#joiner.first === undefined) this.#endParts(this.#parts as Parts);
    return this.#joiner.take();
  }

  #endParts({ contents, time, place }: Parts): void {
    this.#parts = undefined;
    this.#joiner.add(toLine(Buffer.concat(contents), time, place));
  }
}

/** A terminal ends lines with CRLF. */
function toLine(content: Buffer, time: string, place: Place): OutputLine {
  const byteCount = content.length - Number(content.at(-1) === 0x0d);
  return { text: toLogText(content, byteCount), byteCount, time, place };
}
