/**
 * Deterministic simulation of a cluster: runs the real nodes of lib/ on simulated machines in virtual
 * time, with faults. The seed determines everything: the cluster, clocks, network, disks, clients and
 * faults. A run fails if an invariant is violated or the cluster does not recover after the faults.
 *
 * The approach is that of FoundationDB's simulation and TigerBeetle's VOPR: one thread, one seed.
 */
export { simulatePlacement, sweepPlacement } from "./balance/placement.ts";
export { simulateBalance, sweepBalance } from "./balance/run.ts";
export { simulateJobs, sweepJobs } from "./jobs/run.ts";
export { simulateStops, sweepStops } from "./balance/stops.ts";
export { Coverage } from "./coverage.ts";
export { simulateEdits } from "./edits/run.ts";
export { sweepEdits } from "./edits/sweep.ts";
export { simulateExactlyOnce, sweepExactlyOnce } from "./exactly_once/run.ts";
export { simulateFormation } from "./formation.ts";
export { ORDERLY_RUNS, sweepOrderly } from "./orderly/sweep.ts";
export { simulateRecords } from "./record_path/run.ts";
export { drawScenario, type ScenarioOverrides } from "./record_path/scenario.ts";
export { sweepRecords } from "./record_path/sweep.ts";
export { simulateRouting, sweepRouting } from "./routing/run.ts";
export { freshSeeds, type SweepResult } from "./seeds.ts";
export { drawSettings, type Overrides, type RunSettings } from "./settings.ts";
export { type RunResult, simulate } from "./simulation.ts";
export { simulateSources } from "./sources/run.ts";
export { sweepSources } from "./sources/sweep.ts";
export { explain, sweep } from "./sweep.ts";
