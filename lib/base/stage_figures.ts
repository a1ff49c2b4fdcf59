/**
 * The figures in the status of a stage. Their sum over the nodes, their fields in gRPC and the HTTP API, and
 * their metrics follow from `STAGE_FIGURES`. A new one needs a row, a field in `StageStatus`, and its source.
 */

export type StageFigure = {
  /** How the values of the nodes combine. */
  readonly merge: "sum" | "max";
  /** Field of the message `StageStatus`. */
  readonly wire: string;
  /** Field of a stage in the HTTP API. */
  readonly api: string;
  readonly description: string;
  readonly metric?: {
    readonly name: string;
    /** The value is divided by it. */
    readonly unit?: number;
  };
};

/** The keys are also those of the JSON between nodes. Counts of events are since the start of a node. */
export const STAGE_FIGURES = {
  processed: {
    merge: "sum",
    wire: "records_processed",
    api: "processed",
    description: "Records processed by a stage",
    metric: { name: "conveyor_stage_records_processed_total" },
  },
  buffered: {
    merge: "sum",
    wire: "records_buffered",
    api: "backlog",
    description: "Backlog of a stage: records queued for it or in flight to it",
    metric: { name: "conveyor_buffer_records" },
  },
  inFlight: {
    merge: "sum",
    wire: "records_in_flight",
    api: "in_flight",
    description: "Buffered records that are being delivered",
    metric: { name: "conveyor_buffer_records_in_flight" },
  },
  errors: {
    merge: "sum",
    wire: "errors",
    api: "errors",
    description: "Failed attempts",
  },
  dead: {
    merge: "sum",
    wire: "records_dead",
    api: "dead_letters",
    description: "Dead letters that are stored",
  },
  oldestBuffered: {
    merge: "max",
    wire: "oldest_buffered_ms",
    api: "lag_ms",
    description: "Age of the oldest record buffered for a stage",
    metric: { name: "conveyor_buffer_oldest_record_seconds", unit: 1_000 },
  },
  skipped: {
    merge: "sum",
    wire: "records_skipped",
    api: "skipped",
    description: "Records that a built-in source could not read any more",
    metric: { name: "conveyor_stage_skipped_records" },
  },
  retainedBytes: {
    merge: "max",
    wire: "retained_bytes",
    api: "retained_bytes",
    description: "WAL that PostgreSQL keeps for the replication slot of a source",
    metric: { name: "conveyor_source_retained_bytes" },
  },
  cacheHits: {
    merge: "sum",
    wire: "cache_hits",
    api: "cache_hits",
    description: "Records whose key was in the cache of a lookup",
    metric: { name: "conveyor_stage_cache_hits_total" },
  },
  cacheMisses: {
    merge: "sum",
    wire: "cache_misses",
    api: "cache_misses",
    description: "Records whose key a lookup had to ask its database or API for",
    metric: { name: "conveyor_stage_cache_misses_total" },
  },
} as const satisfies Record<string, StageFigure>;

type Table = typeof STAGE_FIGURES;
export type FigureName = keyof Table;

/** The figures that a stage can lack. */
type Optional = "skipped" | "retainedBytes" | "cacheHits" | "cacheMisses";

export type StageFigures =
  & { readonly [Name in Exclude<FigureName, Optional>]: number }
  & { readonly [Name in Optional]?: number | undefined };

export const FIGURE_NAMES = Object.keys(STAGE_FIGURES) as readonly FigureName[];

/** An object with a value for each figure, under its name in gRPC or the HTTP API. */
export function mapFigures<Key extends "wire" | "api", T>(
  key: Key,
  valueOf: (figure: Table[FigureName], name: FigureName) => T,
): Record<Table[FigureName][Key], T> {
  const entries = FIGURE_NAMES.map((name) => {
    return [STAGE_FIGURES[name][key], valueOf(STAGE_FIGURES[name], name)];
  });
  return Object.fromEntries(entries);
}

export function mergeFigures(a: StageFigures, b: StageFigures): StageFigures {
  const entries = FIGURE_NAMES.filter((name) => (a[name] ?? b[name]) !== undefined).map((name) => {
    const [first = 0, second = 0] = [a[name], b[name]];
    return [name, STAGE_FIGURES[name].merge === "sum" ? first + second : Math.max(first, second)];
  });
  return Object.fromEntries(entries);
}
