import { Histogram, Registry } from "prom-client";
import type { Millis, NodeId, Timing } from "../../base/mod.ts";
import type { NodeStats } from "../../cluster/node/mod.ts";
import { addBalanceMetrics, type BalanceSource } from "./balance_metrics.ts";
import { addCertificateMetrics, type CertificateExpiries } from "./certificate_metrics.ts";
import { addDnsMetrics, type DnsSource } from "./dns_metrics.ts";
import { GrpcMetrics, type GrpcServerCounts } from "./grpc_metrics.ts";
import { MetricFamilies } from "./metric_families.ts";
import { PeerMetrics } from "./peer_metrics.ts";
import type { ReadonlyJobTable } from "../../cluster/state/mod.ts";
import { addJobMetrics } from "./job_metrics.ts";
import { addProblemMetrics, type ProblemSource } from "./problem_metrics.ts";
import { addProcessMetrics, type BuildInfo, EventLoopLag } from "./process_metrics.ts";
import { addRaftMetrics } from "./raft_metrics.ts";
import { addRecordMetrics, type RecordSource } from "./record_metrics.ts";
import { addResourceMetrics, type Resources } from "./resource_metrics.ts";
import { addStateMetrics } from "./state_metrics.ts";

export type MetricsOptions = Timing & {
  readonly build: BuildInfo;
};

/** Sources are attached while the node starts. */
type Sources = {
  node?: { stats(): NodeStats };
  clocks?: { readonly offsets: ReadonlyMap<NodeId, Millis> };
  certificates?: CertificateExpiries;
  records?: RecordSource;
  problems?: ProblemSource;
  jobs?: () => ReadonlyJobTable;
  balancer?: BalanceSource;
  resources?: Resources;
  logs?: Readonly<Record<"node" | "audit", { readonly droppedCount: number }>>;
  grpc?: { readonly counts: GrpcServerCounts };
  dns?: DnsSource;
};

const COMMIT_BUCKETS = [
  ...[0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05],
  ...[0.1, 0.25, 0.5, 1, 2.5, 5, 10],
];

/** All metrics of one node. Metrics of sources that aren't attached yet have no values. */
export class Metrics {
  readonly grpc: GrpcMetrics;
  readonly peers: PeerMetrics;
  readonly #registry = new Registry();
  readonly #commits: Histogram;
  readonly #lag: EventLoopLag;
  readonly #sources: Sources = {};
  /** Read once per scrape. */
  #nodeStats: NodeStats | undefined;

  constructor({ build, clock, timers }: MetricsOptions) {
    const families = new MetricFamilies(this.#registry);
    addRaftMetrics(families, () => this.#nodeStats);
    this.#commits = new Histogram({
      name: "conveyor_storage_commit_duration_seconds",
      help: "Duration of writes to the Raft log, including the sync to disk.",
      buckets: COMMIT_BUCKETS,
      registers: [this.#registry],
    });
    addStateMetrics(families, () => this.#nodeStats);
    addRecordMetrics(families, () => this.#sources.records, clock);
    addJobMetrics(families, () => this.#sources.jobs?.().toArray() ?? []);
    addProblemMetrics(families, () => this.#sources.problems);
    addBalanceMetrics(families, () => this.#sources.balancer);
    this.grpc = new GrpcMetrics(families, () => this.#sources.grpc?.counts);
    addDnsMetrics(families, () => this.#sources.dns);
    this.peers = new PeerMetrics(families);
    families.gauge({
      name: "conveyor_clock_offset_seconds",
      help: "Offset of another member's clock from this node's; positive if it is ahead.",
      labels: ["peer"],
      read: () =>
        Array.from(
          this.#sources.clocks?.offsets ?? [],
          ([id, ms]) => [{ peer: String(id) }, ms / 1_000],
        ),
    });
    addCertificateMetrics(families, () => this.#sources.certificates?.() ?? []);
    addProcessMetrics(families, build, clock);
    addResourceMetrics(families, () => this.#sources.resources);
    families.counter({
      name: "conveyor_log_lines_dropped_total",
      help:
        "Lines of the log or the audit log that were dropped, since too many waited to be written.",
      labels: ["log"],
      read: () =>
        Object.entries(this.#sources.logs ?? {}).map(([log, it]) => [{ log }, it.droppedCount]),
    });
    this.#lag = new EventLoopLag(families, clock, timers);
  }

  attach(sources: Sources): void {
    Object.assign(this.#sources, sources);
  }

  onCommit(seconds: number): void {
    this.#commits.observe(seconds);
  }

  get contentType(): string {
    return this.#registry.contentType;
  }

  /** Returns the metrics in Prometheus' text format. */
  text(): Promise<string> {
    this.#nodeStats = this.#sources.node?.stats();
    return this.#registry.metrics();
  }

  /** Returns the values by series, in Prometheus notation: `name{label="value"}`. */
  async values(): Promise<Map<string, number>> {
    this.#nodeStats = this.#sources.node?.stats();
    const values = new Map<string, number>();
    for (const metric of await this.#registry.getMetricsAsJSON()) {
      for (const { value, labels, ...rest } of metric.values) {
        const name = "metricName" in rest ? String(rest.metricName) : metric.name;
        values.set(seriesName(name, labels), value);
      }
    }
    return values;
  }

  stop(): void {
    this.#lag.stop();
  }
}

function seriesName(name: string, labels: Partial<Record<string, string | number>>): string {
  const pairs = Object.entries(labels).map(([label, value]) => {
    const escaped = String(value).replaceAll("\\", "\\\\").replaceAll("\n", "\\n")
      .replaceAll('"', '\\"');
    return `${label}="${escaped}"`;
  });
  return pairs.length === 0 ? name : `${name}{${pairs.join(",")}}`;
}
