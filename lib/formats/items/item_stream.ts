/** The option `items`: the text of a JSON document as JSON lines, one for each item of a list in it. */
import { Buffer } from "node:buffer";
import type { Read } from "../compression.ts";
import type { TextStream } from "../text_stream.ts";
import { ItemScanner } from "./item_scanner.ts";

/** Offsets count the bytes of these lines, so a reader resumes as in a compressed file. */
export function streamItems(
  document: TextStream,
  path: string,
  signal: AbortSignal | undefined,
): TextStream {
  // A name outside the items must not fail the read, so this decoder replaces invalid bytes.
  const scanner = new ItemScanner(path, new TextDecoder(document.decoder?.encoding));
  let { markBytes } = document;
  const read: Read = async (count) => {
    for (;;) {
      if (scanner.error !== undefined) throw scanner.error;
      signal?.throwIfAborted();
      const bytes = await document.read(count);
      if (bytes.length === 0) {
        scanner.finish();
        return Buffer.alloc(0);
      }
      const lines = scanner.scan(bytes.subarray(markBytes));
      markBytes = 0;
      if (lines.length > 0) return lines;
    }
  };
  return { read, decoder: document.decoder, markBytes: 0, isCompressed: true, isPlain: false };
}
