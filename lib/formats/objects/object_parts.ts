/** The parts of an open object in its spool. Each starts with its length, which is negative for cells. */
import { Buffer } from "node:buffer";
import { CellRows, packRows, unpackRows } from "../../model/record/mod.ts";

const HEAD_BYTES = 4;

/** `lines` end with LF. */
export function packLines(lines: string | Uint8Array): Buffer {
  const head = "\0".repeat(HEAD_BYTES);
  const part = typeof lines === "string"
    ? Buffer.from(head + lines)
    : Buffer.concat([Buffer.from(head), lines]);
  part.writeInt32LE(part.length - HEAD_BYTES);
  return part;
}

export function packCells(rows: CellRows): Buffer {
  const part = packRows(rows, HEAD_BYTES);
  part.writeInt32LE(HEAD_BYTES - part.length);
  return part;
}

/** `spooled` has whole parts. Cells are valid until the next result. `release` gets what no result refers to. */
export async function* unpackParts(
  spooled: AsyncIterable<Buffer>,
  release: (parts: Buffer) => void,
): AsyncGenerator<Buffer | CellRows> {
  using rows = CellRows.borrow();
  for await (const parts of spooled) {
    let hasLines = false;
    for (let at = 0; at < parts.length;) {
      const length = parts.readInt32LE(at);
      const part = parts.subarray(at + HEAD_BYTES, at += HEAD_BYTES + Math.abs(length));
      if (length < 0) unpackRows(part, rows);
      else hasLines = true;
      yield length < 0 ? rows : part;
    }
    if (!hasLines) release(parts);
  }
}
