import { skipValue, type Utf8Text } from "../../model/record/mod.ts";

/** A sticky pattern. `chars` has one character for each byte of `scanned`. */
export type LinePattern = { lastIndex: number; test(chars: string, scanned: Utf8Text): boolean };

/** The part of a chain that matches any JSON value. */
export const ANY_JSON: unique symbol = Symbol("any JSON");

/** V8 takes minutes to compile one pattern for hundreds of typed columns, or refuses it. */
const PARTS_PER_PATTERN = 8;

/** Matches parts one after another. None may need to give back what it has matched. */
export class PatternChain implements LinePattern {
  lastIndex = 0;
  readonly #patterns: (RegExp | typeof ANY_JSON)[] = [];

  constructor(parts: readonly (string | typeof ANY_JSON)[]) {
    const waiting: string[] = [];
    const endPattern = (): void => {
      if (waiting.length > 0) this.#patterns.push(new RegExp(waiting.splice(0).join(""), "y"));
    };
    for (const part of parts) {
      if (part === ANY_JSON || waiting.length === PARTS_PER_PATTERN) endPattern();
      if (part === ANY_JSON) this.#patterns.push(part);
      else waiting.push(part);
    }
    endPattern();
  }

  test(chars: string, scanned: Utf8Text): boolean {
    for (const pattern of this.#patterns) {
      if (pattern === ANY_JSON) {
        if ((this.lastIndex = skipValue(scanned, this.lastIndex, true)) < 0) return false;
        continue;
      }
      pattern.lastIndex = this.lastIndex;
      if (!pattern.test(chars)) return false;
      this.lastIndex = pattern.lastIndex;
    }
    return true;
  }
}
