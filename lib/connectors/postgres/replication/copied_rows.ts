/** The rows that `copy` has sent at once. */
import { type Buffer, isAscii } from "node:buffer";
import type { RowLines, ScannedRows, Tuple } from "../../../steps/database/changes/ports.ts";
import type { Inbox } from "./inbox.ts";
import { decodeCopyRow } from "./pgoutput.ts";

export class CopiedRows implements ScannedRows {
  constructor(private readonly inbox: Inbox) {}

  [Symbol.iterator](): Iterator<Tuple> {
    return Iterator.from<Buffer>(this.inbox).map((line) => decodeCopyRow(line));
  }

  toLines(maxLineBytes: number): RowLines | undefined {
    const { bytes, ends } = this.inbox;
    const ranges = new Uint32Array(2 * ends.length);
    let start = 0;
    for (let i = 0; i < ends.length; i++) {
      const end = ends[i] as number;
      if (end - start > maxLineBytes) return undefined;
      ranges[2 * i] = start;
      ranges[2 * i + 1] = end - 1;
      start = end;
    }
    const isPlain = isAscii(bytes);
    const content = bytes.toString(isPlain ? "latin1" : "utf8");
    const textRanges = isPlain ? ranges : findLines(content, ends.length);
    return { content, ranges, textRanges };
  }
}

function findLines(content: string, count: number): Uint32Array {
  const ranges = new Uint32Array(2 * count);
  let start = 0;
  for (let i = 0; i < count; i++) {
    ranges[2 * i] = start;
    start = (ranges[2 * i + 1] = content.indexOf("\n", start)) + 1;
  }
  return ranges;
}
