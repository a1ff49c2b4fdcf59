/**
 * nightly: runs `copy --data-dir`, which loads what the list of loads in its target lacks.
 *
 * In:  the pipeline of a copy, its flags, a data directory.
 * Out: the result of a job, with that of each file or table.
 * Owns: the list of loads, `copy.json`, and the conversion of a directory of 0.6.0.
 * Never: stores an entry before its rows are written, or its dead letters are in their file.
 */
export type { IncrementalRunOptions, Rejects } from "./night.ts";
export { readNightState, type Route, writeNightState } from "./night_state.ts";
export { runNight } from "./run_night.ts";
