import type { AuditRecorder } from "../../../base/audit/mod.ts";
import type {
  ClusterProblems,
  LedgerReport,
  PendingRecords,
  StageProgress,
  SummaryReport,
} from "../../../engine/mod.ts";
import type { ControlPlane } from "../../../cluster/node/api.ts";
import type { Stage } from "../../../model/pipeline/mod.ts";
import type { Mirrors } from "../../../engine/catalog/mod.ts";
import type { AdmissionControl } from "./server/admission_control.ts";
import type { CallGuard } from "./call_guard.ts";
import type { UnreadLimit } from "./server/unread_limit.ts";
import type { LogEnv, Tracing } from "../../../base/telemetry/mod.ts";

/** A finished call. */
export type CallReport = {
  /** `package.Service/Method`. */
  readonly method: string;
  /** gRPC's name of the status: `OK`, `NOT_FOUND`. */
  readonly code: string;
  readonly seconds: number;
  /** The client decides how long a streaming call lasts, so `seconds` is not a latency. */
  readonly isStreaming: boolean;
};

/** Listener for metrics. Its methods must not throw. */
export interface CallObserver {
  /** Called once per call, when it ends. */
  onCall?(report: CallReport): void;
  /** A watch has ended because its client fell too far behind. */
  onWatchLimitReached?(): void;
}

/** Returns this node's metrics; keys are series in Prometheus notation: `name{label="value"}`. */
export type MetricValues = () => Promise<ReadonlyMap<string, number>>;

/** Progress of records in pipelines, over all nodes. */
export interface PipelineProgress {
  report(pipelineId: string): Promise<{
    /** By id; stages without any records are omitted. */
    readonly stages: ReadonlyMap<string, StageProgress>;
    /** Undefined if the pipeline has no records. */
    readonly ledger?: LedgerReport | undefined;
    readonly manifestFiles?: readonly string[];
    readonly nodeIds?: readonly number[];
  }>;
  /** State of pipelines with records: of all, or of one. */
  summaries?(request: { readonly pipelineId: string | undefined }): Promise<SummaryReport>;
  /** Records queued or in flight in a pipeline; 0 for an unknown pipeline. */
  pending(pipelineId: string): Promise<PendingRecords>;
  /** Records in flight at a registered service. */
  recordsInFlight(serviceId: string): Promise<number>;
}

/** For a server without record delivery. */
export const NO_PROGRESS: PipelineProgress = {
  report: () => Promise.resolve({ stages: new Map() }),
  pending: () => Promise.resolve({ records: 0, unreachable: [] }),
  recordsInFlight: () => Promise.resolve(0),
};

/** What handlers need from the node. */
export type HandlerContext = LogEnv & {
  readonly plane: ControlPlane;
  readonly observer: CallObserver;
  readonly admission: AdmissionControl;
  readonly guard: CallGuard;
  readonly unreadEvents: UnreadLimit;
  /** Limits the responses of bidirectional streams. */
  readonly unreadResponses: UnreadLimit;
  /** Undefined if there is no audit log. */
  readonly audit: AuditRecorder | undefined;
  /** Undefined if tracing is off. */
  readonly tracing?: Tracing | undefined;
  readonly progress: PipelineProgress;
  /** Undefined for a server without record delivery. */
  readonly problems?: Pick<ClusterProblems, "survey" | "ofPipeline"> | undefined;
  readonly mirrors?: Mirrors | undefined;
  /** For the built-in source of a deleted pipeline. Returns a warning if something stays. */
  readonly cleanUpSource?:
    | ((pipelineId: string, stage: Stage) => Promise<string | undefined>)
    | undefined;
};
