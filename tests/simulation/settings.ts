import { type Millis, NODE_LIMITS, type NodeLimits } from "../../lib/base/mod.ts";
import type { ClusterSettings } from "../../lib/cluster/node/mod.ts";
import type { DiskConditions } from "./disk.ts";
import { FAULT_KINDS, type FaultKind } from "./faults/kinds.ts";
import { Random } from "./random.ts";
import type { NetworkConditions } from "./network.ts";

/** All parameters of a run. */
export type RunSettings = {
  readonly seed: number;
  /** `records`: a scenario of record_path/ instead of the clients of the control plane. */
  readonly workload: "cluster" | "records";
  /** Number of events with faults, before the recovery check. */
  readonly steps: number;
  /** Number of nodes that form the cluster. */
  readonly nodes: number;
  /** Whether the cluster is lost early in the run, and restored from a backup. */
  readonly isRestored: boolean;
  /** Whether a node returns with an older copy of its disk after the faults. */
  readonly hasOlderDisk: boolean;
  /** Whether nodes only stop in order, so that no sink may get a record twice. */
  readonly isOrderly: boolean;
  readonly cluster: ClusterSettings;
  readonly limits: NodeLimits;
  readonly network: NetworkConditions;
  readonly disk: DiskConditions;
  /** Duration of a write to the identity file, also after the faults. */
  readonly identityWriteMs: Millis;
  /** Largest deviation of a clock's rate. */
  readonly drift: number;
  readonly faults: ReadonlySet<FaultKind>;
  /** Mean time between faults. */
  readonly faultInterval: Millis;
  readonly clients: number;
  /** Whether sources push records. */
  readonly records: boolean;
  /** An owner of records can be replaced after this time without contact to the leader. */
  readonly ownerTimeout: Millis;
  /** Mean pause of a client between calls. */
  readonly thinkTime: Millis;
  /** Names of invariants to ignore, to test whether others detect the same bug. */
  readonly disabledInvariants: ReadonlySet<string>;
};

export type Overrides = Partial<Omit<RunSettings, "seed" | "steps">>;

/** Derives the settings of a run from its seed. */
export function drawSettings(seed: number, steps: number, overrides: Overrides = {}): RunSettings {
  const random = new Random(seed, "settings");
  const recordsRandom = new Random(seed, "records");
  const electionTimeout = random.pick([150, 300, 500]);
  return {
    seed,
    workload: "cluster",
    steps,
    nodes: random.pick([1, 2, 3, 3, 3, 3, 3, 4, 5, 5]),
    cluster: {
      electionTimeout,
      heartbeatInterval: electionTimeout / random.pick([2.1, 3, 6]),
      snapshotInterval: random.pick([10, 25, 80]),
    },
    limits: drawLimits(random),
    network: {
      loss: random.pick([0, 0.01, 0.05]),
      duplicate: random.pick([0, 0.02, 0.1]),
      reorder: random.pick([0, 0.05, 0.5]),
      delay: random.pick([0.5, 2, 8]),
      lateProbability: random.pick([0, 0.01, 0.05]),
      maxLateness: random.pick([50, 400, 2_000]),
    },
    disk: { delay: random.pick([0.3, 2, 10]), failure: 0 },
    drift: random.pick([0, 0.005, 0.05]),
    faults: drawFaults(random),
    faultInterval: random.pick([200, 500, 1_500]),
    clients: random.integer(4, 8),
    thinkTime: random.pick([20, 60, 150]),
    records: recordsRandom.chance(0.3),
    ownerTimeout: recordsRandom.pick([500, 1_500]),
    identityWriteMs: random.pick([1, 100, 2_000]),
    isRestored: random.chance(0.15),
    hasOlderDisk: random.chance(0.3),
    isOrderly: false,
    disabledInvariants: new Set(),
    ...overrides,
  };
}

/** Limits so small that events which are rare in production occur often. */
function drawLimits(random: Random): NodeLimits {
  return {
    ...NODE_LIMITS,
    // Checkpoints of a few thousand bytes are then uploaded in parts.
    entryBytes: 2_000,
    messageEntries: random.pick([2, 8, 64]),
    messageBytes: random.pick([400, 4_000, 100_000]),
    inflightMessages: random.pick([1, 3, 16]),
    cacheBytes: random.pick([0, 1_000, 20_000]),
    groupEntries: random.pick([2, 10, 100]),
    pendingProposals: random.pick([2, 100, NODE_LIMITS.pendingProposals]),
    snapshotLogBytes: random.pick([3_000, NODE_LIMITS.snapshotLogBytes]),
    logTailEntries: random.pick([0, 3, 20]),
    compactionStep: random.pick([3, 20]),
    snapshotWindow: random.pick([1, 3, 8]),
    snapshotChunkBytes: random.pick([100, 500, 4_000]),
    snapshotSliceBytes: 1_000,
    writeMs: 4_000,
    historyEvents: random.pick([5, 40, 1_000]),
  };
}

/** Each run has only some kinds of faults, because one kind can hide the effects of another. */
function drawFaults(random: Random): Set<FaultKind> {
  const share = random.pick([0.3, 0.6, 1]);
  const drawn = FAULT_KINDS.filter(() => random.chance(share));
  return new Set<FaultKind>([...drawn, "crash"]);
}
