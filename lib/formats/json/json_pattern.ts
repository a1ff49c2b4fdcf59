import { valuePattern } from "../../model/record/mod.ts";
import type { LinePattern } from "../typing/pattern_chain.ts";

const FLAT = new RegExp(`(?=[{[])(?:${valuePattern(1)})`, "y");
/** V8 compiles it on first use, which takes longer than parsing a short text. */
const NESTED = new RegExp(`(?=[{[])(?:${valuePattern(4)})`, "y");
const MIN_NESTED_CHARS = 64 * 1024;

/** Matches only a valid object or list, but not every one. */
export class JsonPattern implements LinePattern {
  lastIndex = 0;

  test(text: string): boolean {
    const pattern = text.length < MIN_NESTED_CHARS ? FLAT : NESTED;
    pattern.lastIndex = this.lastIndex;
    const matches = pattern.test(text);
    this.lastIndex = pattern.lastIndex;
    return matches;
  }
}
