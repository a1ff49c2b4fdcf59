import type { FaultKind } from "../faults/kinds.ts";
import { Random } from "../random.ts";
import { drawScenario, drawWorkers, type Feature, type Scenario } from "../record_path/scenario.ts";

export type InputName = "file" | "table" | "log";

/** All parameters of a run with a built-in source. */
export type Plan = Scenario & {
  readonly input: InputName;
  readonly hasDedupe: boolean;
  readonly hasSplit: boolean;
  /** Whether the first sink holds records. */
  readonly hasHolds: boolean;
  readonly hasOwnerFaults: boolean;
  /** Whether a batch is copied and handed over in several parts. */
  readonly hasSmallCopies: boolean;
};

const FAULTS: readonly FaultKind[] = [
  "crash",
  "crash_between_effects",
  "crash_all",
  "restart",
  "pause",
  "partition",
  "isolated_owner",
  "one_way_partition",
  "unreliable_network",
  "slow_disk",
  "hung_disk",
];

/** Here `deletions` only disables the pipeline. */
const FEATURES: readonly Feature[] = [
  "refusals",
  "outages",
  "changes",
  "deletions",
  "replays",
  "discards",
  "fixed nodes",
  "releases",
];

const RARE_FEATURES: readonly Feature[] = ["disk faults", "members", "wall-clock errors"];

export function drawPlan(seed: number): Plan {
  const random = new Random(seed, "plan");
  const nodes = random.pick([1, 1, 3, 3, 3, 3, 3, 5]);
  const input = random.pick<InputName>(["file", "table", "log"]);
  const faultShare = random.pick([0, 0.2, 0.5]);
  const features = FEATURES.filter(() => random.chance(0.7));
  features.push(...RARE_FEATURES.filter(() => random.chance(0.25)));
  if (nodes > 1 && random.chance(0.25)) features.push("lost nodes");
  const withWorkers = new Set(features);
  drawWorkers(seed, withWorkers);
  const scenario = drawScenario(seed, {
    nodes,
    features: [...withWorkers],
    faults: FAULTS.filter(() => random.chance(faultShare)),
    limits: { deadLettersInARow: 1e6, storedDeadLetterBytes: 1e9 },
    kvScale: 1,
  });
  return {
    ...scenario,
    settings: { ...scenario.settings, faultInterval: random.pick([700, 1_500]) },
    stormMs: 10_000,
    pipelineIds: ["p"],
    partitionCount: input === "log" ? 3 : 1,
    input,
    hasDedupe: random.chance(0.5),
    hasSplit: random.chance(0.4),
    hasHolds: random.chance(0.4),
    hasOwnerFaults: faultShare === 0 || random.chance(0.3),
    hasSmallCopies: random.chance(0.4),
  };
}
