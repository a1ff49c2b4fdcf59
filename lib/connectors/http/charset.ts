import { Buffer } from "node:buffer";
import { MIMEType } from "node:util";

const HEAD_BYTES = 256;
/** Unlike `[10:00] started`, or a quoted header of CSV. */
const JSON_START = /^[\s[]*[[{]\s*"/;
/** `file --mime` states `binary` for what is not text. ASCII is a part of UTF-8, but a decoder takes it for Windows-1252. */
const NO_CHARSET = /^(binary|(us-)?ascii)$/i;

/** Returns the charset of a `Content-Type`, unless the body is JSON, for which many programs state a wrong one. */
export function charsetOf(contentType: string, body: Uint8Array): string | undefined {
  if (!contentType.includes(";")) return undefined;
  const type = parseType(contentType);
  const charset = type?.params.get("charset") ?? undefined;
  if (type === undefined || NO_CHARSET.test(charset ?? "")) return undefined;
  const head = Buffer.from(body.subarray(0, HEAD_BYTES)).toString("latin1");
  return type.subtype.includes("json") || JSON_START.test(head) ? undefined : charset;
}

function parseType(contentType: string): MIMEType | undefined {
  try {
    return new MIMEType(contentType);
  } catch {
    // A malformed type states nothing.
    return undefined;
  }
}
