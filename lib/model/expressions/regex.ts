/** Regular expressions with RE2 syntax, which match in linear time. */
import { RE2JS } from "re2js";
import { messageOf, PIPELINE_LIMITS } from "../../base/mod.ts";
import { estimateInstructions } from "./pattern_size.ts";

/** Result of compiling user input. */
export type Compiled<T> =
  | { readonly ok: true; readonly value: T }
  | { readonly ok: false; readonly error: string };

/** Instructions left for the patterns of one pipeline. */
export type PatternBudget = { instructions: number };

export const COST_LIMIT = "exceeds the cost limit for one record";

/** The evaluation would exceed its cost limit. */
export class CostLimitError extends Error {
  override readonly name = "CostLimitError";
}

/** A lower bound: most searches take the same time for large and small patterns. */
const INSTRUCTIONS_PER_STEP = 5;

/** With both, a search can read far beyond the match that it returns, as that for `a.*b|a` does. */
const [CHOICE, REPEAT] = [/\||\)[?*{]/, /[*+]|,\}/];

export type Match = {
  readonly start: number;
  readonly end: number;
  /** The whole match first; undefined for a group that took no part. */
  readonly groups: readonly (string | undefined)[];
};

export class Regex {
  readonly instructions: number;
  readonly groupCount: number;
  readonly #readsAhead: boolean;

  constructor(private readonly compiled: RE2JS) {
    this.instructions = compiled.programSize();
    this.groupCount = compiled.groupCount();
    this.#readsAhead = CHOICE.test(compiled.pattern()) && REPEAT.test(compiled.pattern());
  }

  /** The numbers of the named groups, in their order. */
  get names(): [string, number][] {
    return Object.entries<number>(this.compiled.namedGroups()).sort(([, a], [, b]) => a - b);
  }

  /** Cost of a search in the unit of `PIPELINE_LIMITS.expressionSteps`. */
  stepsFor(input: string): number {
    return Math.ceil(this.instructions * input.length / INSTRUCTIONS_PER_STEP);
  }

  /** Cost of searching on after `match`, beyond that of reading `input` once. */
  stepsAfter({ end }: Match, input: string): number {
    return 10 + this.instructions * (input.length - end) / (this.#readsAhead ? 50 : 10_000);
  }

  /** Whether the pattern matches part of `input`. Throws CostLimitError if `input` is too long. */
  matches(input: string): boolean {
    this.#checkLength(input);
    return this.compiled.test(input);
  }

  /** Start and end of the first match and of each group, or -1. The caller limits the input. */
  findBounds(input: string): readonly number[] | undefined {
    // A `matcher` would search twice.
    return this.compiled.re2().findSubmatchIndex(input) ?? undefined;
  }

  /** As in Go, no empty match directly follows another match. Throws like `matches`. */
  *findAll(input: string): Generator<Match, undefined> {
    this.#checkLength(input);
    const matcher = this.compiled.matcher(input);
    for (let previousEnd = -1; matcher.find();) {
      const [start, end] = [matcher.start(), matcher.end()];
      if (end === previousEnd) continue;
      previousEnd = end;
      const groups: (string | undefined)[] = [];
      for (let i = 0; i <= this.groupCount; i++) groups.push(matcher.group(i) ?? undefined);
      yield { start, end, groups };
    }
  }

  #checkLength({ length }: string): void {
    if (this.instructions * length <= PIPELINE_LIMITS.searchSteps) return;
    throw new CostLimitError(`input of ${length} characters is too long for the pattern`);
  }
}

/** Compiles `pattern` and subtracts its size from `budget`. */
export function compileRegex(
  pattern: string,
  budget: PatternBudget,
  patternLength: number = PIPELINE_LIMITS.patternLength,
): Compiled<Regex> {
  const { patternInstructions, patternEstimate, pipelineInstructions } = PIPELINE_LIMITS;
  if (pattern.length > patternLength) {
    return failed(`is ${pattern.length} characters, the limit is ${patternLength}`);
  }
  if (budget.instructions <= 0) {
    return failed(`exceeds the limit of ${pipelineInstructions} instructions for all patterns`);
  }
  const estimate = estimateInstructions(pattern);
  if (estimate > patternEstimate) {
    return failed(
      `compiles to about ${estimate} instructions, the limit is ${patternInstructions}`,
    );
  }
  try {
    const regex = new Regex(RE2JS.compile(pattern));
    budget.instructions -= regex.instructions;
    if (regex.instructions <= patternInstructions) return { ok: true, value: regex };
    return failed(
      `compiles to ${regex.instructions} instructions, the limit is ${patternInstructions}`,
    );
  } catch (error) {
    // Invalid patterns take time to parse, too.
    budget.instructions -= pattern.length;
    return failed(`does not compile: ${messageOf(error)}`);
  }
}

export function failed(error: string): { readonly ok: false; readonly error: string } {
  return { ok: false, error };
}
