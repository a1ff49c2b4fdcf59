import { type Buffer, isUtf8 } from "node:buffer";

/** Returns the encoding of a response. `given` is the user's choice, which only a byte order mark overrides. */
export function findEncoding(bytes: Buffer, contentType: string, given?: string): string {
  const marked = { fffe: "utf-16le", feff: "utf-16be" }[bytes.toString("hex", 0, 2)];
  const named = /charset="?([\w-]+)/i.exec(contentType)?.[1];
  // Servers name a charset by default, also for UTF-8.
  const isPlain = isUtf8(bytes) && !/^utf-16/i.test(named ?? "");
  return marked ?? given ?? (isPlain ? undefined : named) ?? "UTF-8";
}
