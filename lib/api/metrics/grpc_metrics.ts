import { Histogram } from "prom-client";
import { type MetricFamilies, type Sample, single } from "./metric_families.ts";

export type GrpcServerCounts = {
  readonly connections: number;
  readonly connectionsRefused: number;
  readonly streams: number;
};

type FinishedCall = {
  readonly method: string;
  readonly code: string;
  readonly seconds: number;
  readonly isStreaming: boolean;
};

const BUCKETS = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

/** Metrics of client calls. Takes constant time per call. */
export class GrpcMetrics {
  readonly #calls = new Map<string, Map<string, { count: number }>>();
  readonly #durations: Histogram<"method">;
  #endedWatches = 0;

  constructor(families: MetricFamilies, getCounts: () => GrpcServerCounts | undefined) {
    families.counter({
      name: "conveyor_grpc_requests_total",
      help: "Finished calls, by method and status code. A stream counts as one call.",
      labels: ["method", "code"],
      read: () => this.#samples(),
    });
    this.#durations = new Histogram({
      name: "conveyor_grpc_request_duration_seconds",
      help: "Duration of unary calls.",
      labelNames: ["method"],
      buckets: BUCKETS,
      registers: [families.registry],
    });
    families.counter({
      name: "conveyor_slow_watchers_ended_total",
      help: "Watches ended because their client fell too far behind. " +
        "Clients can resume them.",
      read: () => single(this.#endedWatches),
    });
    families.gauge({
      name: "conveyor_grpc_connections",
      help: "Open client connections.",
      read: () => single(getCounts()?.connections),
    });
    families.counter({
      name: "conveyor_grpc_connections_refused_total",
      help:
        "Client connections refused because of grpc.max_connections, or for lack of descriptors.",
      read: () => single(getCounts()?.connectionsRefused ?? 0),
    });
    families.gauge({
      name: "conveyor_grpc_streams",
      help: "Open streaming calls.",
      read: () => single(getCounts()?.streams),
    });
  }

  onCall({ method, code, seconds, isStreaming: streaming }: FinishedCall): void {
    const codes = this.#calls.getOrInsertComputed(method, () => new Map());
    const known = codes.get(code);
    if (known === undefined) codes.set(code, { count: 1 });
    else known.count++;
    if (!streaming) this.#durations.observe({ method }, seconds);
  }

  onWatchLimitReached(): void {
    this.#endedWatches++;
  }

  *#samples(): Generator<Sample> {
    for (const [method, codes] of this.#calls) {
      for (const [code, { count }] of codes) yield [{ method, code }, count];
    }
  }
}
