/** The seconds that each test file took in a recorded run. */
import { existsSync } from "node:fs";
import type { Result } from "./events.ts";
import { isLong, tierOf } from "./suites.ts";

export type Durations = Readonly<Record<string, number>>;

const PATH = "tests/durations.json";
/** Assumed for files without an entry. Most quick files are too short to get one. */
const QUICK_FILE_SECONDS = 0.1;
const LONG_FILE_SECONDS = 60;

export function readDurations(): Durations {
  return JSON.parse(Deno.readTextFileSync(PATH));
}

export function secondsOf(durations: Durations, file: string): number {
  return durations[file] ?? (isLong(tierOf(file)) ? LONG_FILE_SECONDS : QUICK_FILE_SECONDS);
}

/** Only ends a test that hangs: a slow and busy machine takes four times the recorded time. */
export function limitSecondsOf(durations: Durations, file: string): number {
  return Math.round(180 + 4 * secondsOf(durations, file));
}

/** Replaces the entries of the files whose tests have all passed. */
export function recordDurations(results: readonly Result[]): void {
  const durations = { ...readDurations() };
  for (const [file, ofFile] of Map.groupBy(results, ({ file }) => file)) {
    if (ofFile.some(({ errors, unmetNeeds }) => errors.length + unmetNeeds.length > 0)) continue;
    const tests = ofFile.filter(({ name }) => name !== undefined);
    durations[file] = Math.round(tests.reduce((sum, { seconds }) => sum + seconds, 0));
  }
  const entries = Object.entries(durations)
    .filter(([file, seconds]) => existsSync(file) && (seconds > 0 || isLong(tierOf(file))))
    .sort(([a], [b]) => a < b ? -1 : 1);
  Deno.writeTextFileSync(PATH, `${JSON.stringify(Object.fromEntries(entries), null, 2)}\n`);
}
