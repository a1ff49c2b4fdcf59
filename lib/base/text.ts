/** The one rule by which the bytes of a file, a request or a response become text. */

/** The message follows the name of the input: "is not valid UTF-8". The caller adds the remedy. */
export class EncodingError extends Error {
  override readonly name = "EncodingError";

  /** `likely`: an encoding that the message can propose. */
  constructor(message: string, readonly likely?: string) {
    super(message);
  }
}

export type EncodingChoice = {
  /** The option of the step. */
  readonly encoding?: string | undefined;
  /** The charset that a request or the response of an API states. */
  readonly charset?: string | undefined;
};

const HEAD_BYTES = 1_024;
const MARKS: readonly (readonly [hex: string, encoding: string])[] = [
  ["efbbbf", "utf-8"],
  ["fffe", "utf-16le"],
  ["feff", "utf-16be"],
];
/** Two characters of an alphabet from Latin to Arabic in UTF-16. Byte 1 is a delimiter of CSV. */
// deno-lint-ignore no-control-regex -- these are the high bytes of those alphabets
const UTF16_START = /^(?:(?<little>(?:[^\0][\0\x02-\x06]){2})|(?:[\0\x02-\x06][^\0]){2})/;
const LAST_HIGH_BYTE = 0x06;
/** In other scripts, only the line break has a NUL. A crash leaves longer runs of NULs in a log. */
const UTF16_FIRST_LINE = /^[^\n]*(?:\n\0(?!\0)|[^\0]\0\n)/;

/** Returns the encoding that a byte order mark at the start of `head` names. */
export function encodingOfMark(head: Uint8Array): string | undefined {
  const hex = head.subarray(0, 3).toHex();
  return MARKS.find(([mark]) => hex.startsWith(mark))?.[1];
}

/**
 * Returns a decoder that refuses invalid bytes: for the byte order mark of `head`, else for the option, else for the
 * stated charset, else for UTF-8. Throws EncodingError.
 */
export function decoderFor(head: Uint8Array, choice: EncodingChoice = {}): TextDecoder {
  const marked = encodingOfMark(head);
  const decoder = createDecoder(marked ?? choice.encoding ?? choice.charset ?? "utf-8");
  if (marked === undefined) refuseUnmarkedUtf16(head, decoder.encoding, choice);
  return decoder;
}

/** Returns the text without a byte order mark. Throws EncodingError. */
export function decodeText(bytes: Uint8Array, decoder: TextDecoder = decoderFor(bytes)): string {
  try {
    return decoder.decode(bytes);
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    throw new EncodingError(`is not valid ${decoder.encoding.replace("utf", "UTF")}`);
  }
}

function createDecoder(label: string): TextDecoder {
  try {
    return new TextDecoder(label, { fatal: true });
  } catch {
    throw new EncodingError(`has the charset ${label}, which is not supported`);
  }
}

/** No decoder would fail: UTF-16 can be valid UTF-8 with NULs, and is valid in the other byte order. */
function refuseUnmarkedUtf16(head: Uint8Array, chosen: string, { encoding }: EncodingChoice): void {
  const isUtf16 = chosen.startsWith("utf-16");
  // The option is the way to read other text that starts with NULs.
  if (encoding !== undefined && !isUtf16) return;
  const bytes = head.subarray(0, HEAD_BYTES);
  if (!hasHighByte(bytes)) return;
  const chars = String.fromCharCode(...bytes);
  const start = UTF16_START.exec(chars);
  const line = start !== null || isUtf16 ? null : UTF16_FIRST_LINE.exec(chars);
  if (start === null && line === null) return;
  const isLittle = start === null
    ? chars.indexOf("\n") % 2 === 0
    : start.groups?.little !== undefined;
  const likely = isLittle ? "utf-16le" : "utf-16be";
  if (likely === chosen) return;
  throw new EncodingError(`looks like ${likely.toUpperCase()} without a byte order mark`, likely);
}

/** Whether `head` has a byte that `UTF16_START` or `UTF16_FIRST_LINE` needs. Text in UTF-8 has none, and needs no string. */
function hasHighByte(head: Uint8Array): boolean {
  return head.includes(0) || Math.min(head[0] ?? 0, head[1] ?? 0) <= LAST_HIGH_BYTE;
}
