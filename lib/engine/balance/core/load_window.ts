import { LOAD_LIMITS, type Millis } from "../../../base/mod.ts";

/** Parts of a core. Nodes exchange this type as JSON. */
export type NodeLoad = {
  readonly total: number;
  /** By the key of the partition; without idle ones. */
  readonly partitions: Readonly<Record<string, number>>;
};

export type LoadSample = {
  readonly elapsedMs: Millis;
  /** CPU time of the node's thread. */
  readonly cpuMs: Millis;
  /** The time in which the thread had work, but no core. */
  readonly waitMs: Millis;
  /** The estimated cost of what each partition has delivered. */
  readonly costsMs: ReadonlyMap<string, Millis>;
};

export const NO_LOAD: NodeLoad = { total: 0, partitions: {} };

/** The mean load over `samples`. Their busy time is divided among the partitions by their costs. */
export function averageLoad(samples: readonly LoadSample[]): NodeLoad {
  const { windowMs, costFactor } = LOAD_LIMITS;
  const spanMs = Math.max(windowMs, sum(samples.map(({ elapsedMs }) => elapsedMs)));
  const busyMs = sum(samples.map(findBusyMs));
  const cpuMs = sum(samples.map((it) => it.cpuMs));
  const costsMs = new Map<string, Millis>();
  for (const sample of samples) {
    for (const [key, costMs] of sample.costsMs) costsMs.set(key, (costsMs.get(key) ?? 0) + costMs);
  }
  // A node also works for clients and other nodes, which no move would change.
  const factor = busyMs / Math.max(cpuMs / costFactor, sum([...costsMs.values()]));
  const loads = Array.from(costsMs, ([key, ms]) => [key, round(factor * ms / spanMs)] as const);
  return {
    total: round(busyMs / spanMs),
    partitions: Object.fromEntries(loads.filter(([, load]) => load > 0)),
  };
}

/** A thread that shares its core can be saturated with little CPU time. One that also sleeps loses nothing by waiting. */
function findBusyMs({ elapsedMs, cpuMs, waitMs }: LoadSample): Millis {
  const isSaturated = cpuMs + waitMs >= LOAD_LIMITS.saturated * elapsedMs;
  return Math.min(elapsedMs, isSaturated ? cpuMs + waitMs : cpuMs);
}

export function findBaseLoad({ total, partitions }: NodeLoad): number {
  return Math.max(0, total - sum(Object.values(partitions)));
}

/** Whether the change is worth a report and a new plan. */
export function hasLoadChanged(a: NodeLoad, b: NodeLoad): boolean {
  const changes = Object.keys({ ...a.partitions, ...b.partitions })
    .map((key) => Math.abs((a.partitions[key] ?? 0) - (b.partitions[key] ?? 0)));
  return Math.max(sum(changes), Math.abs(a.total - b.total)) >= LOAD_LIMITS.reportedChange;
}

function sum(values: readonly number[]): number {
  return values.reduce((a, b) => a + b, 0);
}

function round(load: number): number {
  return Math.round(load * 10_000) / 10_000;
}
