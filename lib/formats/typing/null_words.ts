/** Finds the words of the option `nulls` by their first byte, so that the other values of a column need no string or hash. */

/** `unknown`: the text can be a word with space around it. */
export type NullMatch = "word" | "other" | "unknown";

const SPACE = 0x20;
const ENCODER = new TextEncoder();
/** The first bytes of the characters outside ASCII that `trim` removes. */
const WIDE_SPACE_STARTS = [0xc2, 0xe1, 0xe2, 0xe3, 0xef];

export class NullWords {
  readonly #words: readonly Uint8Array[];
  /** 1 for the first byte of a word or of a space. */
  readonly #starts = new Uint8Array(256).fill(1, 0, SPACE + 1);

  constructor(words: readonly string[]) {
    // No UTF-8 decodes to half a surrogate pair.
    this.#words = words.filter((it) => it !== "" && it.isWellFormed())
      .map((it) => ENCODER.encode(it));
    for (const byte of WIDE_SPACE_STARTS) this.#starts[byte] = 1;
    for (const word of this.#words) this.#starts[word[0] as number] = 1;
  }

  /** The text from `start` to `end` must not be empty. */
  match(bytes: Uint8Array, start: number, end: number): NullMatch {
    return this.#starts[bytes[start] as number] === 0 ? "other" : this.#compare(bytes, start, end);
  }

  /** False only if the text is no word, with or without space around it. It must not be empty. */
  mayBeWord(text: string): boolean {
    const first = text.charCodeAt(0);
    return first >= 0x80 || this.#starts[first] === 1;
  }

  #compare(bytes: Uint8Array, start: number, end: number): NullMatch {
    for (const word of this.#words) {
      if (word.length !== end - start) continue;
      let i = 0;
      while (i < word.length && word[i] === bytes[start + i]) i++;
      if (i === word.length) return "word";
    }
    return isVisibleAscii(bytes[start] as number) && isVisibleAscii(bytes[end - 1] as number)
      ? "other"
      : "unknown";
  }
}

function isVisibleAscii(byte: number): boolean {
  return byte > SPACE && byte < 0x80;
}
