/** The bytes of a complete object, for a store that needs their size and checksum first, or sends them again. */
import { Buffer } from "node:buffer";
import { createHash } from "node:crypto";
import { Spool } from "./spool.ts";

export type Content = {
  readonly size: number;
  /** In base64. */
  readonly md5: string;
  read(): AsyncIterable<Uint8Array>;
};

/** Takes over the parts. The content is valid until `close`. `folder`: as for a `Spool`. */
export async function spoolContent(
  parts: AsyncIterable<Uint8Array>,
  folder: string | undefined,
  signal?: AbortSignal,
): Promise<Content & { close(): Promise<void> }> {
  const spool = new Spool<0>(folder);
  const hash = createHash("md5");
  let size = 0;
  try {
    for await (const part of parts) {
      signal?.throwIfAborted();
      hash.update(part);
      size += part.length;
      spool.add(0, Buffer.from(part.buffer, part.byteOffset, part.length));
      await spool.spill();
    }
  } catch (error) {
    await spool.close();
    throw error;
  }
  return {
    size,
    md5: hash.digest("base64"),
    read: () => spool.read(0),
    close: () => spool.close(),
  };
}
