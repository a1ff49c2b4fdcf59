import { diffArrays } from "diff";

/** Replaces the lines of the base from `start` to before `end`. */
type Hunk = { readonly start: number; end: number; readonly lines: string[] };

/** Returns `base` with the changes of both texts; undefined if they change the same lines. */
export function mergeTexts(base: string, mine: string, theirs: string): string | undefined {
  const lines = base.split("\n");
  const hunks = [...findHunks(lines, mine), ...findHunks(lines, theirs)]
    .sort((a, b) => b.start - a.start || b.end - a.end);
  let later: Hunk | undefined;
  for (const hunk of hunks) {
    if (JSON.stringify(hunk) === JSON.stringify(later)) continue;
    if (later && (hunk.end > later.start || hunk.start === later.start)) return undefined;
    lines.splice(hunk.start, hunk.end - hunk.start, ...hunk.lines);
    later = hunk;
  }
  return lines.join("\n");
}

function findHunks(base: string[], text: string): Hunk[] {
  const hunks: Hunk[] = [];
  let index = 0;
  for (const { value, added, removed } of diffArrays(base, text.split("\n"))) {
    const start = index;
    if (!added) index += value.length;
    if (!added && !removed) continue;
    if (hunks.at(-1)?.end !== start) hunks.push({ start, end: start, lines: [] });
    const hunk = hunks.at(-1) as Hunk;
    hunk.end = index;
    if (added) hunk.lines.push(...value);
  }
  return hunks;
}
