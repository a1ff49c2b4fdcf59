import { FAULT_KINDS } from "./faults/kinds.ts";
import { type Seeds, type Simulator, type SweepResult, sweepSeeds } from "./seeds.ts";
import { drawSettings, type Overrides } from "./settings.ts";
import { type RunResult, simulate } from "./simulation.ts";

/** Events that a sweep of many seeds must cover, in addition to every kind of fault. */
const REQUIRED = [
  "members evicted",
  "fenced checkpoints saved",
  "checkpoints of replaced instances",
  "snapshots installed",
  "logs truncated",
  "writes with unknown outcome",
  "leaders isolated for an election timeout",
  "leases expired",
  "expired services removed",
  "watches resumed",
  "pipelines changed",
  "watches past the history",
  "keys checked",
  "status responses",
  "stale reads",
  "record owners replaced",
  "snapshots installed under load",
  "identity writes lost",
  "learners promoted",
  "nodes removed",
  "removals of the leader",
  "leadership transfers",
  "older disks refused",
  "old watches fenced",
  "old registrations fenced",
];

export function sweep(
  seeds: Seeds,
  steps: number,
  overrides: Overrides = {},
  onRun: (result: RunResult) => void = () => {},
): Promise<SweepResult> {
  const simulator: Simulator = {
    simulate: (seed) => simulate(drawSettings(seed, steps, overrides)),
    required: [...REQUIRED, ...FAULT_KINDS.map((kind) => `fault ${kind}`)],
    runsForCoverage: 50,
  };
  return sweepSeeds(simulator, seeds, onRun);
}

/** The end of the trace, the violation and the command that repeats the run. */
export function explain({ settings, violation, tail, duration, flag }: RunResult): string {
  if (violation === undefined) return "";
  const { seed, steps, nodes, workload } = settings;
  const seconds = (duration / 1_000).toFixed(3);
  const flags = flag ?? (workload === "records" ? "--records" : `--steps=${steps}`);
  return [
    ...tail,
    "",
    `seed ${seed}, ${nodes} nodes, after ${seconds} s: violation of "${violation.invariant}"`,
    `  ${violation.problem}`,
    `repeat with: deno task sim --seed=${seed} ${flags}${settings.isOrderly ? " --orderly" : ""}`,
  ].join("\n");
}
