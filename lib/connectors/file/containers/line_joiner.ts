import { Buffer } from "node:buffer";
import { MIB } from "../../../base/mod.ts";
import type { OpenLine } from "../follow/core/mod.ts";
import type { Entry } from "./entries.ts";

export type JoinedLine = {
  /** The time of its first part. */
  readonly time: string;
  readonly stream: string;
  readonly message: string;
};

type Parts = {
  readonly start: OpenLine;
  readonly time: string;
  readonly contents: Buffer[];
  bytes: number;
};

/** A longer line is delivered in several records. */
export const MAX_LINE_BYTES: number = 4 * MIB;

/** Joins the parts of long lines. Those of the two streams can alternate. */
export class LineJoiner {
  readonly #parts = new Map<string, Parts>();
  /** Where the unfinished lines start. A change replaces the list. */
  openLines: readonly OpenLine[] = [];

  /** Returns the line that the entry ends. `key` and `offset` say where the entry starts. */
  add(
    { time, stream, content, isPartial }: Entry,
    key: number,
    offset: number,
  ): JoinedLine | undefined {
    let parts = this.#parts.get(stream);
    if (parts === undefined) {
      if (!isPartial) return { time, stream, message: toMessage(content) };
      parts = { start: { stream, key, offset }, time, contents: [], bytes: 0 };
      this.#parts.set(stream, parts);
      this.openLines = [...this.openLines, parts.start];
    }
    // A view would keep the whole buffer of the read.
    parts.contents.push(Buffer.from(content));
    parts.bytes += content.length;
    return isPartial && parts.bytes < MAX_LINE_BYTES ? undefined : this.end(stream);
  }

  /** Returns the parts that a stream has so far as a line. */
  end(stream: string): JoinedLine | undefined {
    const parts = this.#parts.get(stream);
    this.#parts.delete(stream);
    this.openLines = this.openLines.filter((it) => it.stream !== stream);
    return parts && { time: parts.time, stream, message: toMessage(Buffer.concat(parts.contents)) };
  }
}

/** A terminal ends lines with CRLF. Invalid UTF-8 becomes U+FFFD, as in Docker's own files. */
function toMessage(content: Buffer): string {
  return content.toString("utf8", 0, content.length - Number(content.at(-1) === 0x0d));
}
