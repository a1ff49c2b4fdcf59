/** Checks where `multiline` has ended the records. The oracle checks their lines. */
import type { Delivery } from "./host.ts";
import type { Scenario } from "./scenario.ts";
import { FRAME, type Line } from "./writers.ts";

/** The default timeout and the longest wait, less the resolution of a file's times. */
const WAITS = { quietMs: 990, totalMs: 9_990 } as const;
const OVERDUE_MS = 4_000;

/** Yields the lines that are in the wrong record. */
export function* findMisplaced(
  lines: readonly Line[],
  byText: ReadonlyMap<string, readonly Delivery[]>,
  scenario: Scenario,
  count: (name: string) => void,
): Generator<Line> {
  for (const line of lines) {
    const { text, previous } = line;
    for (const { record } of byText.get(text) ?? []) {
      const above = record[record.indexOf(text) - 1];
      if (!text.startsWith(FRAME)) {
        if (above !== undefined) yield line;
      } else if (above === previous?.text) {
        const isRotated = line.files.isDisjointFrom(previous!.files);
        count(isRotated ? "traces joined over a rotation" : "joined lines");
      } else if (mayBeSplit(line, scenario) || !byText.has(previous!.text)) count("split traces");
      else yield line;
    }
  }
}

/** Returns the last line of an undisturbed log, if it has waited longer than a poll, the timeout and a commit. */
export function findOverdue(
  lines: readonly Line[],
  byText: ReadonlyMap<string, readonly Delivery[]>,
  { multiline, faults, delay }: Scenario,
): Line | undefined {
  const line = lines.at(-1)!;
  const isDisturbed = faults.length > 0 || delay !== undefined || line.isLate || line.isErased ||
    line.files.size > 1;
  const waitMs = (byText.get(line.text)?.[0]?.at ?? 0) - line.endedAt;
  return multiline && !isDisturbed && waitMs > OVERDUE_MS ? line : undefined;
}

function mayBeSplit(line: Line, { format, hasLateWriter, delay }: Scenario): boolean {
  const previous = line.previous!;
  let first = previous;
  while (first.previous !== undefined) first = first.previous;
  const files = line.files.union(previous.files);
  const isParted = files.size > 1 &&
    (format === "raw" || files.values().some((it) => it.goneAt !== undefined));
  return isParted || line.isErased || hasLateWriter || delay?.event === "late line" ||
    line.endedAt - previous.startedAt >= WAITS.quietMs ||
    line.endedAt - first.startedAt >= WAITS.totalMs;
}
