export type LinePattern = Pick<RegExp, "lastIndex" | "test">;

/** V8 takes minutes to compile one pattern for hundreds of typed columns, or refuses it. */
const PARTS_PER_PATTERN = 8;

/** Matches parts one after another. None may need to give back what it has matched. */
export class PatternChain implements LinePattern {
  lastIndex = 0;
  readonly #patterns: RegExp[] = [];

  constructor(parts: readonly string[]) {
    for (let i = 0; i < parts.length; i += PARTS_PER_PATTERN) {
      this.#patterns.push(new RegExp(parts.slice(i, i + PARTS_PER_PATTERN).join(""), "y"));
    }
  }

  test(text: string): boolean {
    for (const pattern of this.#patterns) {
      pattern.lastIndex = this.lastIndex;
      if (!pattern.test(text)) return false;
      this.lastIndex = pattern.lastIndex;
    }
    return true;
  }
}
