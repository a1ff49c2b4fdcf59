/** The text of a log line. Programs write any bytes to a log, and the rest of such a line is still of use. */
import { Buffer } from "node:buffer";

/** With one character per byte: a valid sequence of UTF-8 beyond ASCII, or else a single such byte. */
const SEQUENCE = new RegExp(
  [
    String.raw`[\xc2-\xdf][\x80-\xbf]`,
    String.raw`(?:\xe0[\xa0-\xbf]|[\xe1-\xec\xee\xef][\x80-\xbf]|\xed[\x80-\x9f])[\x80-\xbf]`,
    String.raw`(?:\xf0[\x90-\xbf]|[\xf1-\xf3][\x80-\xbf]|\xf4[\x80-\x8f])[\x80-\xbf]{2}`,
    String.raw`[\x80-\xff]`,
  ].join("|"),
  "g",
);

/**
 * Writes a byte that is not UTF-8 like `<0xEB>`. It stays in its place, since a mask would miss a copy in another field.
 * The form has no backslash, so a line of JSON stays valid.
 */
export function toLogText(bytes: Buffer, end: number = bytes.length): string {
  const text = bytes.toString("utf8", 0, end);
  if (!text.includes("\ufffd")) return text;
  const escaped = bytes.toString("latin1", 0, end).replace(
    SEQUENCE,
    (found) => found.length > 1 ? found : `<0x${found.charCodeAt(0).toString(16).toUpperCase()}>`,
  );
  return Buffer.from(escaped, "latin1").toString();
}
