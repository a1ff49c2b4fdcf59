import { Optional } from "@marcbachmann/cel-js";
import { PIPELINE_LIMITS } from "../../../base/mod.ts";
import { METER } from "../cel_meter.ts";
import { UNITS_PER_STEP } from "../record.ts";
import { compileRegex, type Match, type Regex } from "../regex.ts";
import type { FunctionGroup } from "./cel_function.ts";

/** Cost of compiling a pattern during an evaluation: up to some milliseconds. */
const STEPS_PER_PATTERN = 20_000;
const STEPS_PER_CHARACTER = 500;
const ESCAPE = /\\(.?)/gs;

/** The argument that is a pattern, by function. Literals are compiled with the expression. */
export const PATTERN_ARGUMENTS: ReadonlyMap<string, number> = new Map([
  ["matches", 0],
  ["regex.extract", 1],
  ["regex.extractAll", 1],
  ["regex.replace", 1],
]);

export const PATTERNS: FunctionGroup = {
  matches: {
    usage: "s.matches(pattern)",
    description: "whether the pattern matches a part of `s`",
    example: [String.raw`"A-17".matches(r"^[A-Z]-\d+$")`, "true"],
    overloads: {
      "string.matches(string): bool": (input: string, pattern: string) =>
        regexFor(pattern, input).matches(input),
    },
  },
  "regex.extract": {
    usage: "regex.extract(s, pattern)",
    description: "the first match, or its only group, as an optional value",
    example: [String.raw`regex.extract("id=17;", r"id=(\d+)").orValue("")`, '"17"'],
    overloads: {
      "regex.extract(string, string): optional<string>": (input: string, pattern: string) =>
        Optional.of(extract(input, pattern, 1)[0]),
    },
    check: checkExtract,
  },
  "regex.extractAll": {
    usage: "regex.extractAll(s, pattern)",
    description: "the same for all matches, as a list",
    example: [String.raw`regex.extractAll("1 a 22", r"\d+")`, '["1","22"]'],
    overloads: {
      "regex.extractAll(string, string): list<string>": (input: string, pattern: string) =>
        extract(input, pattern, -1),
    },
    check: checkExtract,
  },
  "regex.replace": {
    usage: "regex.replace(s, pattern, new[, count])",
    description: "with `new` for all matches, or the first `count`; `\\1` is the first group",
    example: [String.raw`regex.replace("Doe, Jane", r"(\w+), (\w+)", r"\2 \1")`, '"Jane Doe"'],
    overloads: {
      "regex.replace(string, string, string): string": replace,
      "regex.replace(string, string, string, int): string": replace,
    },
    check: (_: unknown, pattern?: string, replacement?: string) => {
      if (pattern === undefined || replacement === undefined) return;
      const { groupCount } = compile(pattern);
      expand(replacement, Array.from({ length: groupCount + 1 }));
      if (groupCount === 0 || !/\$\{?[1-9]/.test(replacement) || /\\\d/.test(replacement)) return;
      throw new RangeError(String.raw`the first group is r"\1", not "$1"`);
    },
  },
};

function compile(pattern: string): Regex {
  const regex = compileRegex(pattern, { instructions: PIPELINE_LIMITS.patternInstructions });
  if (!regex.ok) throw new RangeError(regex.error);
  return regex.value;
}

/** Charges one search of `input`. */
function regexFor(pattern: string, input: string): Regex {
  let regex = METER.findPattern(pattern);
  if (regex === undefined) {
    METER.charge(STEPS_PER_PATTERN + pattern.length * STEPS_PER_CHARACTER);
    regex = compile(pattern);
  }
  METER.charge(regex.stepsFor(input));
  return regex;
}

/** All matches if `count` is negative. */
function* findMatches(regex: Regex, input: string, count: number): Generator<Match> {
  let left = count;
  if (left === 0) return;
  for (const match of regex.findAll(input)) {
    yield match;
    if (--left === 0) return;
    METER.charge(regex.stepsAfter(match, input));
  }
}

function checkExtract(_: unknown, pattern?: string): void {
  if (pattern !== undefined) checkGroups(compile(pattern));
}

function checkGroups({ groupCount }: Regex): void {
  if (groupCount <= 1) return;
  throw new RangeError(`the pattern has ${groupCount} groups; write all but one as (?:…)`);
}

function extract(input: string, pattern: string, count: number): string[] {
  const regex = regexFor(pattern, input);
  checkGroups(regex);
  return [...findMatches(regex, input, count)].flatMap(({ groups }) => groups.at(-1) ?? []);
}

function replace(input: string, pattern: string, replacement: string, count = -1n): string {
  let [result, at] = ["", 0];
  for (const match of findMatches(regexFor(pattern, input), input, Number(count))) {
    METER.charge(replacement.length);
    const text = expand(replacement, match.groups);
    METER.charge(text.length / UNITS_PER_STEP);
    result += input.slice(at, match.start) + text;
    at = match.end;
  }
  return result + input.slice(at);
}

function expand(replacement: string, groups: Match["groups"]): string {
  if (!replacement.includes("\\")) return replacement;
  return replacement.split(ESCAPE).reduce((text, part, i) => {
    if (i % 2 === 0 || part === "\\") return text + part;
    if (/\d/.test(part) && Number(part) < groups.length) return text + (groups[Number(part)] ?? "");
    throw new RangeError(
      `the pattern has ${groups.length - 1} groups, but the replacement has \\${part}; ` +
        "write \\\\ for a backslash",
    );
  }, "");
}
