/**
 * loads: reads the files and tables that sources offer, and takes them through the engine into their targets.
 *
 * In:  the sources of a job, its built-in sinks, and a feed into each pipeline.
 * Out: the result of each file and table, as its commit has left it; warnings and dead letters to a listener.
 * Owns: the order of plans and commits, the lists of loads, and the detected types between runs.
 * Never: is called by a source or a sink, or lists a row that is neither finished nor stored.
 */
export { DeadLetters, drainDeadLetters } from "./job/dead_letters.ts";
export { Faults } from "./job/faults.ts";
export type * from "./job/job.ts";
export { judgeReplay } from "./job/judge_replay.ts";
export { findListedSource, isDatabase } from "./job/loaded_source.ts";
export * from "./job/problems.ts";
export { findEntry } from "./job/reject_place.ts";
export { drop, dropWaiting, takeWaiting } from "./job/waiting.ts";
export { findLoadedWarnings } from "./list/edit_warnings.ts";
export { findLoads, type FoundLoad, listJournals } from "./list/find_loads.ts";
export { readIfPresent, removeKeptTypes } from "./list/kept_types.ts";
export { readState, statePathOf, writeState } from "./list/state_file.ts";
export { describeShrunk } from "./list/target_rules.ts";
export { Load } from "./load.ts";
export type { LoadResult } from "./report.ts";
export { commitOutputs, type CommitState } from "./sinks/commit.ts";
export { KEYS_STAMP } from "./sinks/sink_options.ts";
export { Refusal, type SinkPlan, Sinks } from "./sinks/sinks.ts";
