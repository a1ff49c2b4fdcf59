/** Opens the built-in source of a pipeline, for a node or for a job. */
import { type Clock, ConveyorError, type Rng, type Timers } from "../../base/mod.ts";
import { type Logger, rateLimited } from "../../base/telemetry/mod.ts";
import type { ControlPlane } from "../../cluster/node/api.ts";
import {
  fromStageConfig,
  type InputKind,
  type JobEnding,
  PermanentError,
  restartRemedy,
  type SourceContext,
  type SourceKind,
  StageNotices,
  writtenOptions,
} from "../../steps/mod.ts";
import {
  findSinkKey,
  openPosition,
  type OpenSource,
  openSource,
  sealPosition,
  stateFor,
} from "../catalog/mod.ts";
import type { RecordRouter } from "../record_router.ts";
import type { StepAccess } from "../services/step_service.ts";
import { SourceGuard } from "./source_guard.ts";
import type { SourceStage } from "./source_stages.ts";
import { storeNotice } from "./store_notice.ts";

export type StageOptions = {
  readonly stepAccess: StepAccess;
  readonly plane: ControlPlane;
  readonly records: RecordRouter;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly rng: Rng;
  readonly logger: Logger;
};

export type OpenStage = {
  readonly source: OpenSource;
  readonly status: StageNotices;
  readonly logger: Logger;
  readonly input: InputKind;
  readonly ending: JobEnding;
  readonly hasExactlyOnce: () => boolean;
  /** These two convert between the state of the source and its stored position. */
  readonly seal: (state: Uint8Array) => Uint8Array;
  readonly unseal: (bytes: Uint8Array) => Uint8Array;
};

/** `reporting` ends the commits of notices, which can outlast `reading`. */
type StageSignals = { readonly reading: AbortSignal; readonly reporting: AbortSignal };

const LOG_INTERVAL_MS = 10_000;

export function openStage(
  found: Pick<SourceStage, "pipelineId" | "stage">,
  kind: SourceKind,
  options: StageOptions,
  { reading, reporting }: StageSignals,
  positions: Pick<SourceContext, "positions" | "sequenceOf"> = {},
): OpenStage {
  const { pipelineId, stage } = found;
  const { stepAccess, plane, records, clock, timers, rng } = options;
  const logger = rateLimited(options.logger, { clock, intervalMs: LOG_INTERVAL_MS });
  const sourceId = stage.selector.serviceName;
  const origin = {
    plane,
    logger: options.logger,
    pipelineId,
    stageId: stage.id,
    signal: reporting,
  };
  const status = new StageNotices(clock, {
    onWarning: (text) => options.logger.warn(text, { source: sourceId }),
    onLoss: () => stepAccess.onLoss?.(pipelineId),
    onNotice: (notice) => {
      if (stepAccess.onNotice) stepAccess.onNotice(pipelineId, stage.id, notice);
      else if (notice.kind === "note") logger.info(notice.text);
    },
    store: (key, text) => storeNotice(origin, key, text),
  });
  records.sourceNotices.set(sourceId, status);
  const common = { ...stepAccess, pipelineId, stageId: stage.id, clock, timers, rng, logger };
  const guard = new SourceGuard(found, plane, common, reading);
  const ending = {};
  const context = {
    ...common,
    ...positions,
    ending: stepAccess.mode.job && ending,
    feedsMask: guard.feedsMask,
    whyRefused: guard.whyRefused,
    conceal: guard.conceal,
    findExposures: guard.findExposures,
    status,
    hasExactlyOnce: () => records.pipelines.get(pipelineId)?.hasExactlyOnce === true,
    sinkKey: () => findSinkKey(plane.localState.pipelines.get(pipelineId)?.spec.stages ?? []),
    forgottenUpToMs: () => plane.localState.retention.forgotten.get(sourceId)?.goneAt,
  };
  const input = kind.input(writtenOptions(kind, stage.config));
  return {
    source: openSource(kind, fromStageConfig(stage.config), context),
    status,
    logger,
    input,
    ending,
    hasExactlyOnce: context.hasExactlyOnce,
    seal: (state) => sealPosition(stage, state, plane.localState.featureVersion, guard.masked.text),
    unseal: (bytes) => {
      guard.masked.restore(openPosition(bytes).masked ?? "");
      return stateFor(kind, input === "stable", bytes, restartRemedy(context));
    },
  };
}

/** Whether no retry can help a job. It does not wait for a file as it does for a server. */
export function isFinal(kind: SourceKind, error: unknown): boolean {
  return error instanceof PermanentError ||
    (kind.files?.isLocal === true && !(error instanceof ConveyorError));
}
