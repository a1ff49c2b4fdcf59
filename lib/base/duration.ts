/** Durations as manifests and settings have them, such as `90s` or `1h30m`. */
import type { Millis } from "./time.ts";

const UNITS_MS = { d: 86_400_000, h: 3_600_000, m: 60_000, s: 1_000, ms: 1 } as const;
const PART = /(\d{1,9}(?:\.\d+)?)(ms|[dhms])/g;

/** Returns NaN for a value that is not a duration. */
export function parseDuration(value: unknown): Millis {
  if (typeof value !== "string" || value === "" || value.replaceAll(PART, "") !== "") return NaN;
  return [...value.matchAll(PART)]
    .reduce((sum, [, count, unit]) => sum + Number(count) * UNITS_MS[unit as "s"], 0);
}

/** Uses the largest unit that gives a whole number. */
export function formatDuration(ms: Millis): string {
  if (ms === 0) return "0s";
  const [unit, unitMs] = Object.entries(UNITS_MS).find(([, it]) => ms % it === 0) ?? ["ms", 1];
  return `${ms / unitMs}${unit}`;
}

/** Rounds down to the two largest units, as in `6h5m`. */
export function formatAge(ms: Millis): string {
  const { d, h, m, s } = UNITS_MS;
  const [large, small] = ms >= d ? [d, h] : ms >= h ? [h, m] : ms >= m ? [m, s] : [s, s];
  const rest = Math.floor(ms % large / small) * small;
  return formatDuration(Math.floor(ms / large) * large) + (rest > 0 ? formatDuration(rest) : "");
}
