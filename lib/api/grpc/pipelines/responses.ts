import { mapFigures, type Millis } from "../../../base/mod.ts";
import { findRepeats, type LedgerReport, type StageProgress } from "../../../engine/mod.ts";
import { getPause, type Pipeline, type PipelineNotices } from "../../../cluster/state/mod.ts";
import { stageWarnings } from "../../../engine/catalog/mod.ts";
import type { Ledger } from "../../../../proto/gen/conveyor_etl/router/Ledger.ts";
import type { PipelineStatus } from "../../../../proto/gen/conveyor_etl/router/PipelineStatus.ts";
import type { StageStatus } from "../../../../proto/gen/conveyor_etl/router/StageStatus.ts";
import type { VanishedInput } from "../../../../proto/gen/conveyor_etl/router/VanishedInput.ts";
import { toHeldPartition } from "../rpc/held_partition.ts";
import type { Hosting } from "./hosting.ts";
import { isErrorPast } from "./past_errors.ts";
import { toTimestamp } from "../rpc/encoding/time.ts";

/** `progress` is keyed by stage id and omits stages without any records. */
export function toPipelineStatus(
  pipeline: Pipeline,
  progress: ReadonlyMap<string, StageProgress>,
  ledger: LedgerReport | undefined,
  hosting: Hosting,
  notices: PipelineNotices,
  wallMs: Millis,
): PipelineStatus {
  const { spec, version, createdAt, updatedAt } = pipeline;
  const firstSource = spec.stages.find(({ stageType }) => stageType === "source");
  const stages = spec.stages.map((stage): [string, StageStatus] => {
    const { id } = stage;
    const vanished = notices.listed.filter((it) => it.stageId === id).map((it) => it.message);
    const warnings = [
      ...vanished,
      ...stage === firstSource ? findRepeats(notices).map(({ text }) => text) : [],
      ...stageWarnings(spec, stage),
      ...progress.get(id)?.warnings ?? [],
    ];
    const healthy_instances = hosting.healthyInstances.get(id) ?? 0;
    const own = progress.get(id);
    const last_error_is_past = own?.lastErrorAt !== undefined && isErrorPast(spec, {
      errorAt: own.lastErrorAt,
      isBlocked: own.blockedBy !== undefined,
      storedDeadLetters: own.dead,
      deadRecords: ledger?.dead ?? 0,
      waitingSince: own.buffered > 0 ? wallMs - own.oldestBuffered : undefined,
    });
    return [id, { ...toStageStatus(own), healthy_instances, warnings, last_error_is_past }];
  });
  return {
    enabled: spec.enabled,
    version,
    revision: pipeline.modifiedRevision,
    created_at: toTimestamp(createdAt),
    updated_at: toTimestamp(updatedAt),
    stage_statuses: Object.fromEntries(stages),
    paused_stages: spec.stages.map(({ id }) => id)
      .filter((stageId) => getPause(pipeline, stageId) !== undefined),
    unhosted_stages: [...hosting.unhostedStages],
    rejections: hosting.rejections.map(({ sidecarId, version, reason, at }) => ({
      sidecar_id: sidecarId,
      version,
      reason,
      at: toTimestamp(at),
    })),
    ledger: ledger === undefined ? null : toLedger(ledger),
    vanished_input: notices.count === 0 ? null : toVanishedInput(notices),
  };
}

function toVanishedInput({ listed, count, lastNumber }: PipelineNotices): VanishedInput {
  return {
    notices: listed.map(({ stageId, message, at }) => ({
      stage_id: stageId,
      message,
      time: toTimestamp(at),
    })),
    omitted: count - listed.length,
    last_number: lastNumber,
  };
}

function toLedger(ledger: LedgerReport): Ledger {
  const { accepted, delivered, filtered, dead, waiting, replays, held, lost } = ledger;
  return {
    ...{ accepted, delivered, filtered, dead, waiting },
    held: held.map(toHeldPartition),
    lost: lost.map(toHeldPartition),
    replays_waiting: replays.waiting,
    replays_failed: replays.failed,
    on_one_disk: ledger.onOneDisk,
    awaited_node: ledger.awaitedNode ?? 0,
    unreachable_nodes: [...ledger.unreachable ?? []],
  };
}

function toStageStatus(progress: StageProgress | undefined): StageStatus {
  if (progress === undefined) return {};
  const { lastErrorAt, blockedSince, logLag } = progress;
  return {
    ...mapFigures("wire", (_, name) => Math.round(progress[name] ?? 0)),
    avg_latency_ms: progress.averageLatency,
    last_error: progress.lastError ?? "",
    last_error_at: lastErrorAt === undefined ? null : toTimestamp(lastErrorAt),
    blocked_by: progress.blockedBy ?? "",
    blocked_since: blockedSince === undefined ? null : toTimestamp(blockedSince),
    records_sent: progress.recordsSent ?? {},
    lag: [...progress.lags ?? []].sort((a, b) => a.partition - b.partition),
    log_lag: logLag === undefined ? null : { bytes: logLag.bytes, ms: Math.round(logLag.ms) },
    finished: progress.isFinished ?? false,
  };
}
