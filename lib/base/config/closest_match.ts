import { distance } from "fastest-levenshtein";

/** Maximum edit distance of a suggestion, relative to the length of the name. */
const MAX_RELATIVE_DISTANCE = 0.4;

/** Returns the candidate most similar to a misspelled name; undefined if none is similar. */
export function closestMatch(name: string, candidates: readonly string[]): string | undefined {
  let best: { name: string; distance: number } | undefined;
  for (const candidate of candidates) {
    const candidateDistance = distance(name.toLowerCase(), candidate.toLowerCase());
    if (!best || candidateDistance < best.distance) {
      best = { name: candidate, distance: candidateDistance };
    }
  }
  if (!best) return undefined;
  const length = Math.max(name.length, best.name.length);
  // Two changes make any name of three letters another one.
  const maxDistance = length <= 3 ? 1 : Math.max(2, Math.floor(length * MAX_RELATIVE_DISTANCE));
  return best.distance <= maxDistance ? best.name : undefined;
}

/** Returns `; did you mean X?`, or "" without a match. */
export function didYouMean(match: string | undefined): string {
  return match === undefined ? "" : `; did you mean ${match}?`;
}
