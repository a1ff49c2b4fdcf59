// Decides from samples whether a node leaks. Pure.

const KIB = 2 ** 10;
const MIB = 2 ** 20;

/** `allowance` is the growth over the last third of a run that still counts as noise. */
export const GAUGES = {
  heapBytes: { title: "heap after a collection", unit: "MiB", allowance: 1.5 * MIB },
  descriptors: { title: "descriptors", unit: "", allowance: 8 },
  files: { title: "files", unit: "", allowance: 3 },
  fileBytes: { title: "size of the files", unit: "MiB", allowance: 4 * MIB },
  series: { title: "series of metrics", unit: "", allowance: 20 },
  objects: { title: "live objects", unit: "", allowance: 30 },
  stateBytes: { title: "replicated state", unit: "KiB", allowance: 32 * KIB },
  nativeBytes: { title: "resident outside the heap", unit: "MiB", allowance: 3 * MIB },
  residentBytes: { title: "resident memory", unit: "MiB", allowance: 3 * MIB },
} as const;

export type Gauge = keyof typeof GAUGES;

export type Sample = {
  readonly nodeId: number;
  /** Time since the start of the run. */
  readonly atMs: number;
  readonly values: Readonly<Record<Gauge, number>>;
};

export type Trend = {
  readonly nodeId: number;
  readonly gauge: Gauge;
  /** Median of the last third. */
  readonly level: number;
  readonly perMinute: number;
  readonly verdict: "steady" | "grows" | "too_few_samples";
};

type Point = { readonly minute: number; readonly value: number };

/** Fewer samples in the later half of the last third cannot show a trend. */
const MIN_SAMPLES = 4;

/** Returns the trend of each gauge of each node in the last third of a run. */
export function findTrends(
  samples: readonly Sample[],
  nodeIds: readonly number[],
  durationMs: number,
): Trend[] {
  const lastThird = samples.filter(({ atMs }) => atMs >= durationMs * 2 / 3);
  return (Object.keys(GAUGES) as Gauge[]).flatMap((gauge) =>
    nodeIds.map((nodeId) => {
      const points = lastThird
        .filter((sample) => sample.nodeId === nodeId)
        .map(({ atMs, values }) => ({ minute: atMs / 60_000, value: values[gauge] }));
      return { nodeId, gauge, ...judge(points, durationMs / 60_000, GAUGES[gauge]) };
    })
  );
}

/** A leak grows to the end. A cache that reaches its bound is flat in the later half. */
function judge(
  points: readonly Point[],
  minutes: number,
  { allowance }: { readonly allowance: number },
): Omit<Trend, "nodeId" | "gauge"> {
  const laterHalf = points.filter(({ minute }) => minute >= minutes * 5 / 6);
  const level = median(points.map(({ value }) => value));
  const perMinute = slope(points);
  if (laterHalf.length < MIN_SAMPLES || Number.isNaN(perMinute)) {
    return { level, perMinute, verdict: "too_few_samples" };
  }
  const growth = Math.min(perMinute, slope(laterHalf)) * minutes / 3;
  return { level, perMinute, verdict: growth > allowance ? "grows" : "steady" };
}

/** The Theil–Sen estimator: the median slope of all pairs, which spikes do not move. */
function slope(points: readonly Point[]): number {
  return median(
    points.flatMap((from, index) =>
      points.slice(index + 1).map((to) => (to.value - from.value) / (to.minute - from.minute))
    ),
  );
}

function median(values: readonly number[]): number {
  return Float64Array.from(values).sort()[values.length >> 1] ?? NaN;
}
