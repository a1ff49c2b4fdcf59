/** Rows that have arrived together, as the bytes of their lines. */
import { type Buffer, isAscii, isUtf8 } from "node:buffer";
import { STEP_LIMITS } from "../../base/mod.ts";
import type { RowLines, ScannedRows, Tuple } from "./ports.ts";
import { decodeLine, decodeValue } from "./row_lines.ts";

const TAB = 0x09;
/** Up to this size, a line becomes one string: each call of the decoder costs more than its work. */
const SHORT_BYTES = 4_096;
/** This decoder reads a long text five times as fast as a Buffer. */
const DECODER = new TextDecoder("utf-8", { ignoreBOM: true });

export class ReceivedLines implements ScannedRows {
  /** `ends`: of each line, after its LF. */
  constructor(private readonly bytes: Buffer, private readonly ends: readonly number[]) {}

  *[Symbol.iterator](): Generator<Tuple> {
    let start = 0;
    for (const end of this.ends) yield decodeRow(this.bytes.subarray(start, start = end));
  }

  toLines(maxLineBytes: number): RowLines | undefined {
    const { bytes, ends } = this;
    const ranges = new Uint32Array(2 * ends.length);
    let start = 0;
    for (let i = 0; i < ends.length; i++) {
      const end = ends[i] as number;
      if (end - start > maxLineBytes) return undefined;
      ranges[2 * i] = start;
      ranges[2 * i + 1] = end - 1;
      start = end;
    }
    if (isAscii(bytes)) return { content: bytes.toString("latin1"), ranges, textRanges: ranges };
    // MySQL can store half of a surrogate pair, whose replacement has other ranges.
    if (!isUtf8(bytes)) return undefined;
    const content = DECODER.decode(bytes);
    return { content, ranges, textRanges: findLines(content, ends.length) };
  }
}

/** A value can exceed the largest string. Its stand-in is too large for a record as well. */
export function decodeText(bytes: Buffer, from: number, to: number): string {
  const limit = STEP_LIMITS.sourceRecordBytes;
  if (to - from <= 8 * limit) return bytes.toString("utf8", from, to);
  return `a value of ${to - from} bytes`.padEnd(2 * limit);
}

function decodeRow(line: Buffer): Tuple {
  if (line.length <= SHORT_BYTES) return decodeLine(line.toString("utf8", 0, line.length - 1));
  const values: (string | null)[] = [];
  for (let from = 0; from < line.length;) {
    const tab = line.indexOf(TAB, from);
    const to = tab < 0 ? line.length - 1 : tab;
    values.push(decodeValue(decodeText(line, from, to)));
    from = to + 1;
  }
  return values;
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
