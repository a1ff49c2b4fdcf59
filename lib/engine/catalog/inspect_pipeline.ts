/** Finds the stages of a stored pipeline that block until the user decides something. It writes nothing. */
import { messageOf } from "../../base/mod.ts";
import { checkMirrorSource } from "../../databases/mod.ts";
import type { PipelineSpec, Stage } from "../../model/pipeline/mod.ts";
import {
  DecisionError,
  type FindExposures,
  fromStageConfig,
  type HostContext,
  type SourceKind,
  StageNotices,
  STEP_ADVICE,
  withTimeLimit,
  writtenOptions,
} from "../../steps/mod.ts";
import { findExposures } from "./exposures.ts";
import { hidingFrom, readsTables } from "./hiding_stages.ts";
import { findRenamesInTables } from "./lost_fields.ts";
import { inspectStep, openSource } from "./open_step.ts";
import { findSinkKey } from "./sinks.ts";
import { findStep } from "./steps.ts";
import { whyRefused } from "./validate_steps.ts";

export type InspectionContext = Omit<HostContext, "pipelineId" | "stageId" | "status" | "http">;

export type StageVerdict = {
  readonly stageId: string;
  /** `unchecked`: a reference or the other system was not available. */
  readonly kind: "blocks" | "unchecked";
  readonly reason: string;
};

export type Inspection = {
  /** Only the stages that may not run. */
  readonly verdicts: readonly StageVerdict[];
  /** Says what is lost while the pipeline is blocked. Undefined if its input waits. */
  readonly whyCannotWait: string | undefined;
};

type InspectedStage = Pick<Stage, "id" | "stageType" | "builtin" | "config">;

const LIMIT_MS = 30_000;

export async function inspectPipeline(
  spec: PipelineSpec,
  context: InspectionContext,
  stages: readonly InspectedStage[] = stagesOf(spec),
): Promise<Inspection> {
  const verdicts: StageVerdict[] = [];
  for (const stage of stages) {
    await inspectStage(spec, stage, context).catch((error: unknown) => {
      const kind = error instanceof DecisionError ? "blocks" : "unchecked";
      verdicts.push({ stageId: stage.id, kind, reason: messageOf(error) });
    });
  }
  const [whyCannotWait] = spec.stages.flatMap(({ stageType, builtin, config }) => {
    const kind = stageType === "source" ? findStep("source", builtin) : undefined;
    return kind?.whyCannotWait?.(writtenOptions(kind, config)) ?? [];
  });
  return { verdicts, whyCannotWait };
}

function stagesOf({ stages, deadLetter }: PipelineSpec): readonly InspectedStage[] {
  if (deadLetter?.builtIn === undefined) return stages;
  return [...stages, { id: deadLetter.serviceName, stageType: "sink", ...deadLetter.builtIn }];
}

async function inspectStage(
  spec: PipelineSpec,
  { id: stageId, stageType, builtin, config }: InspectedStage,
  given: InspectionContext,
): Promise<void> {
  const refusal = whyRefused(spec, stageId);
  if (refusal !== undefined) throw new DecisionError(refusal);
  const kind = findStep(stageType, builtin);
  if (kind?.inspect === undefined) return;
  const status = new StageNotices(given.clock);
  const base = { ...given, pipelineId: spec.id, stageId, status, http: { add: () => () => {} } };
  const options = fromStageConfig(config);
  const limit = { waitsFor: "its server", signal: new AbortController().signal, limitMs: LIMIT_MS };
  await withTimeLimit(base, limit, async (signal) => {
    const find: FindExposures = async (tables, unread) => {
      const source = { spec, sourceId: stageId, tables, unread, advice: STEP_ADVICE };
      return [...findExposures(source), ...await findRenamesInTables(source, base, signal)];
    };
    const context = { ...base, findExposures: find };
    await inspectStep(kind, options, context, signal);
    if (kind.role !== "source") return;
    if (kind.changes) {
      await openSource(kind, options, context).use((source) =>
        source.withMirrorSource(signal, (it) => checkMirrorSource(it, context))
      );
    } else if (readsTables({ builtin, config }) && hidingFrom(spec, stageId).length > 0) {
      await readColumns(kind, options, () => findSinkKey(spec.stages), context, signal);
    }
  });
}

/** Runs a source that polls a table until it has checked its columns, which it does before its first row. */
async function readColumns(
  kind: SourceKind,
  options: unknown,
  sinkKey: () => readonly string[],
  context: HostContext,
  signal: AbortSignal,
): Promise<void> {
  const checked = new AbortController();
  const findExposures: FindExposures = async (...args) => {
    const exposures = await context.findExposures?.(...args) ?? [];
    if (exposures.length === 0) checked.abort();
    checked.signal.throwIfAborted();
    return exposures;
  };
  await openSource(kind, options, { ...context, findExposures, sinkKey }).run({
    partition: 0,
    from: undefined,
    push: () => Promise.reject(new Error("the source has not checked its columns")),
    signal: AbortSignal.any([signal, checked.signal]),
  });
}
