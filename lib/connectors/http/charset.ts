import { Buffer, isAscii, isUtf8 } from "node:buffer";
import { MIMEType } from "node:util";
import { encodingOfMark } from "../../base/mod.ts";

const HEAD_BYTES = 256;
const NEWLINE = 0x0a;
/** Many servers state one of these for all text. */
const LATIN_1 = /^(iso[-_]?8859-?1|latin-?1|(windows-|cp)1252)$/i;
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

/** Says why `body` is hardly in its stated charset. A decoder of Latin-1 or UTF-16 would accept it, and garble it. */
export function findCharsetConflict(
  charset: string | undefined,
  body: Uint8Array,
): string | undefined {
  if (charset === undefined || encodingOfMark(body) !== undefined) return undefined;
  const isWrong = LATIN_1.test(charset)
    ? !isAscii(body) && isUtf8(body)
    : /^utf-16/i.test(charset) && body.includes(NEWLINE) && !body.includes(0);
  return isWrong ? `looks like UTF-8, but its charset is ${charset}` : undefined;
}

function parseType(contentType: string): MIMEType | undefined {
  try {
    return new MIMEType(contentType);
  } catch {
    // A malformed type states nothing.
    return undefined;
  }
}
