/** A pattern as the steps of a walk through folders. */
import { Minimatch } from "minimatch";
import { LOCAL_PATHS, looseKey, type PathRules } from "../../base/paths/mod.ts";
import { PATTERN_OPTIONS } from "../../formats/files/path_patterns.ts";

/** `nearly`: the name differs from a match only in letter case or Unicode form, which this system distinguishes. */
export type Match = "yes" | "nearly" | "no";

export type NameStep = {
  readonly kind: "name";
  readonly text: string;
  readonly hasWildcard: boolean;
  readonly match: (name: string) => Match;
};

/** `folders` is `**`. */
export type PatternStep = NameStep | { readonly kind: "folders" };

export type Walk = { readonly start: string; readonly steps: readonly PatternStep[] };

export function hasWildcard(text: string): boolean {
  return /[*?[{]/.test(text);
}

/** Returns one walk for each alternative in braces. `pattern` has slashes. */
export function toWalks(pattern: string, paths: PathRules = LOCAL_PATHS): Walk[] {
  const { globSet, globParts } = new Minimatch(pattern, PATTERN_OPTIONS);
  return globParts.map((parts, i) => {
    const root = paths.rootOf(globSet[i] ?? "");
    const rootParts = root.split(/\/+/).length - 1;
    return { start: root || ".", steps: parts.slice(rootParts).map((it) => toStep(it, paths)) };
  });
}

export function toStep(text: string, { matchKey }: PathRules = LOCAL_PATHS): PatternStep {
  if (text === "**") return { kind: "folders" };
  const matches = comparing(text, matchKey);
  const matchesLoosely = comparing(text, looseKey);
  return {
    kind: "name",
    text,
    hasWildcard: hasWildcard(text),
    match: (name) => matches(name) ? "yes" : matchesLoosely(name) ? "nearly" : "no",
  };
}

function comparing(text: string, keyOf: (name: string) => string): (name: string) => boolean {
  const wanted = keyOf(text);
  const part = new Minimatch(wanted, { ...PATTERN_OPTIONS, nobrace: true }).set[0]?.[0];
  return (name) => {
    const key = keyOf(name);
    // A name such as `export [1].csv` also matches itself.
    return key === wanted || key === part || (typeof part === "object" && part.test(key));
  };
}
