import { type DeliveryLimits, type Millis, NODE_LIMITS } from "../../../lib/base/mod.ts";
import type { FaultKind } from "../faults/kinds.ts";
import { Random } from "../random.ts";
import type { RecordEnvironment } from "../records/record_environment.ts";
import { drawSettings, type RunSettings } from "../settings.ts";

/** What happens in a run besides the faults of the cluster. */
export const FEATURES = [
  /** Services refuse some records, always or at times. */
  "refusals",
  /** Some records break every call that contains them. */
  "broken calls",
  /** Services are unreachable for a while. */
  "outages",
  /** Services do not respond for a while, and lose single responses. */
  "hangs",
  /** Commits of the record store fail, are cut off by a crash, or lack space. */
  "disk faults",
  /** Stages and edges are added, removed and configured. */
  "changes",
  "pauses",
  /** Pipelines are deleted or disabled, and come back. */
  "deletions",
  "replays",
  "discards",
  "dead-letter sinks",
  /** Pipelines have `whenFull: dead_letter`. */
  "overflow",
  "built-in steps",
  "built-in sources",
  "unnumbered records",
  /** Branches meet again in a stage. */
  "joins",
  /** A pipeline belongs to one node, and moves to another. */
  "fixed nodes",
  /** The wall clocks of the nodes differ, and jump. */
  "wall-clock errors",
  "taps",
  /** Owners give up the partitions that have no records. */
  "releases",
  /** Nodes are added, and removed without `--force`. */
  "members",
  /** Machines are destroyed, each with a voter and any workers, one after the other. The voter is replaced. */
  "lost nodes",
  /** Record stores come back older, empty or with a flipped bit, one after the other. */
  "bad disks",
  /** Disks fill by the records that are on them. */
  "small disks",
  /** All nodes are lost, and a new cluster is restored from the folder of one. */
  "restores",
  /** Workers join, stop, and are destroyed with their disks. */
  "workers",
] as const;

/** Drawn apart from the others. */
const DISK_FEATURES: readonly Feature[] = [
  "lost nodes",
  "bad disks",
  "small disks",
  "restores",
  "workers",
];

export type Feature = (typeof FEATURES)[number];

/** All parameters of a run of the record path. */
export type Scenario = Pick<RecordEnvironment, "buffer"> & {
  readonly settings: RunSettings;
  readonly features: ReadonlySet<Feature>;
  /** Duration of the phase with faults. */
  readonly stormMs: Millis;
  /** The phase goes on until a pause and an outage of each of these lengths have ended. */
  readonly delays?: readonly Millis[];
  readonly pipelineIds: readonly string[];
  readonly partitionCount: number;
  readonly limits: Partial<DeliveryLimits>;
  /** Factor for the limits of an atomic operation of Deno KV. */
  readonly kvScale: number;
  readonly cacheBytes: number;
};

export type ScenarioOverrides = {
  readonly nodes?: number;
  readonly faults?: readonly FaultKind[];
  readonly features?: readonly Feature[];
  /** Adds "lost nodes" to the drawn features. */
  readonly losesNodes?: true;
  readonly limits?: Partial<DeliveryLimits>;
  readonly kvScale?: number;
};

/** None of these destroys a disk. */
const FAULTS: readonly FaultKind[] = [
  ...["crash", "crash_between_effects", "crash_all", "restart", "pause"] as const,
  ...["partition", "one_way_partition", "isolated_leader", "isolated_owner"] as const,
  ...["unreliable_network", "slow_disk", "hung_disk", "disk_failure"] as const,
  "transfer_leadership",
];

/** Adds "workers" to the features of some runs. */
export function drawWorkers(seed: number, features: Set<Feature>): void {
  const random = new Random(seed, "has workers");
  if (features.has("restores") || !random.chance(0.35)) return;
  features.add("workers");
  if (random.chance(0.3)) return;
  // Workers get nothing of a pipeline that belongs to a node.
  features.delete("fixed nodes");
}

/** Derives a scenario from its seed. Each has only some features, because one can hide another. */
export function drawScenario(seed: number, overrides: ScenarioOverrides = {}): Scenario {
  const random = new Random(seed, "scenario");
  const [faultShare, featureShare] = [random.pick([0, 0.3, 0.6]), random.pick([0.4, 0.6, 0.9])];
  let faults = FAULTS.filter(() => random.chance(faultShare));
  const drawn = FEATURES.filter((it) => !DISK_FEATURES.includes(it) && random.chance(featureShare));
  const features = new Set(overrides.features ?? drawn);
  const hasClockErrors = features.has("wall-clock errors");
  if (hasClockErrors && faults.length > 0) faults.push("wall_clock_jump");
  let nodes = random.pick([1, 1, 3, 3]);
  const losses = new Random(seed, "lost nodes");
  if (
    overrides.losesNodes ?? (overrides.features === undefined && nodes > 1 && losses.chance(0.5))
  ) {
    features.add("lost nodes");
  }
  if (features.has("lost nodes")) nodes = losses.pick([3, 3, 5]);
  const disks = new Random(seed, "disks");
  if (overrides.features === undefined && nodes > 1) {
    if (!features.has("lost nodes") && disks.chance(0.5)) features.add("bad disks");
    if (disks.chance(0.25)) features.add("small disks");
    const isWhole = !features.has("lost nodes") && !features.has("bad disks");
    if (isWhole && disks.chance(0.4)) features.add("restores");
  }
  if (overrides.features === undefined) drawWorkers(seed, features);
  if (features.has("restores")) {
    // The new cluster has other nodes, and a built-in source does not repeat lost dead letters.
    for (const it of ["fixed nodes", "built-in sources"] as const) features.delete(it);
    for (const it of ["outages", "pauses"] as const) features.add(it);
  }
  if (features.has("bad disks")) {
    nodes = disks.pick([3, 3, 5]);
    // Only `BadDisks` makes nodes absent, and the status of a deleted pipeline shows nothing.
    faults = faults.filter((it) => it === "transfer_leadership" || it === "wall_clock_jump");
    for (const it of ["members", "disk faults", "deletions"] as const) features.delete(it);
  }
  const kvScale = random.pick([0.03, 0.03, 1]);
  const maxPerStage = random.pick([15, 60, 400]);
  return {
    settings: drawSettings(seed, 0, {
      workload: "records",
      nodes: overrides.nodes ?? nodes,
      faults: new Set(overrides.faults ?? faults),
      faultInterval: random.pick([1_000, 3_000]),
      cluster: { electionTimeout: 500, heartbeatInterval: 200, snapshotInterval: 80 },
      limits: { ...NODE_LIMITS, writeMs: 4_000 },
      ...!hasClockErrors && { drift: 0 },
      records: true,
      ownerTimeout: random.pick([1_000, 1_500]),
      identityWriteMs: 1,
      thinkTime: random.pick([150, 400]),
      isRestored: false,
      hasOlderDisk: false,
      // Owners repeat a watermark whose outcome is unknown.
      disabledInvariants: new Set(["writes are committed at most once"]),
    }),
    features,
    stormMs: random.pick([8_000, 15_000]),
    pipelineIds: random.pick([["p"], ["p"], ["p", `q${"-long".repeat(10)}`]]),
    partitionCount: random.pick([1, 2, 4]),
    buffer: { maxTotalRecords: 3 * maxPerStage, maxPerStage, backpressureThreshold: 0.8 },
    limits: {
      batchRecords: random.pick([2, 5, 40]),
      initialBackoffMs: 20,
      maxBackoffMs: 200,
      coolDownMs: 20,
      coolDownMaxMs: 400,
      overflowGraceMs: 200,
      suspectedOutageMs: 2_000,
      deadLettersInARow: random.pick([3, 1_000, 1_000]),
      storedDeadLetterBytes: random.pick([3_000, 1e9, 1e9]),
      ...overrides.limits,
    },
    kvScale: overrides.kvScale ?? kvScale,
    cacheBytes: random.pick([0, 100_000]),
  };
}
