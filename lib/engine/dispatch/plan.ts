import { hash } from "node:crypto";
import type { DeliveryLimits } from "../../base/mod.ts";
import { DEAD_LETTER_STAGE, type Plan, type StagePlan } from "./core/mod.ts";
import {
  definitionOf,
  type PipelineSpec,
  type Stage,
  STAGE_DEFAULTS,
} from "../../model/pipeline/mod.ts";
import {
  findStep,
  isReplica,
  partsVersionOf,
  runsInPass,
  showsDeadLetters,
} from "../catalog/mod.ts";
import type { PipelineRoutes } from "../routing/pipeline_routes.ts";

/** The stages that get calls, by their ids in the plan. */
export function calledStages({ stages, spec }: PipelineRoutes): ReadonlyMap<string, Stage> {
  const called = new Map(stages.map((stage) => [stage.id, stage]));
  const sink = deadLetterSinkOf(spec);
  return sink === undefined ? called : called.set(DEAD_LETTER_STAGE, sink);
}

/** `pauseOf` returns why a stage is paused. */
export function planOf(
  routes: PipelineRoutes,
  limits: DeliveryLimits,
  pauseOf: (stageId: string) => string | undefined,
): Plan {
  const { stages, identities, spec: { deadLetter, edges } } = routes;
  const headOf = (id: string) => routes.passOf(id)[0]?.id ?? id;
  const ids = stages.map(({ id }) => id).filter((id) => headOf(id) === id);
  const upstream = Map.groupBy(
    stages.flatMap(({ id }) => routes.targets(id).map((to) => ({ from: headOf(id), to }))),
    ({ to }) => to,
  );
  const heads = [...calledStages(routes)].filter(([id]) => headOf(id) === id);
  const unlimited = stages.filter((it) =>
    it.batch.maxRecords === 0 && it.maxRecordsPerSecond === 0
  );
  // A pass pauses by itself, so it gets the larger batches of a bulk sink whole.
  const passRecords = Math.max(
    limits.batchRecords,
    ...unlimited.map((it) => findDefaultRecords(it, limits)),
  );
  const plans = heads.map(([id, stage]): StagePlan => ({
    ...stagePlanOf(
      stage,
      limits,
      runsInPass(stage) ? passRecords : findDefaultRecords(stage, limits),
    ),
    tail: routes.passOf(id).slice(1).map(({ id }) => ({ id, pausedBecause: pauseOf(id) })),
    id,
    key: identities.get(id)?.key ?? id,
    input: identities.get(id)?.input ?? "",
    partsVersion: id === DEAD_LETTER_STAGE ? "" : partsVersionOf(routes.spec, identities.get(id)),
    upstreamIds: id === DEAD_LETTER_STAGE ? ids : upstream.get(id)?.map(({ from }) => from) ?? [],
    pausedBecause: id === DEAD_LETTER_STAGE ? undefined : pauseOf(id),
    // It must not make a pipeline ordered.
    ...(id === DEAD_LETTER_STAGE && { isOrdered: stages.some(isOrdered) }),
  }));
  const waiting = stages.filter(({ batch }) => batch.maxWaitMs > 0);
  const initial = deadLetter?.initialBackoff || limits.initialBackoffMs;
  const sink = deadLetterSinkOf(routes.spec);
  const parts = [
    ...routes.spec.stages.map((stage) => [
      ...[stage.id, headOf(stage.id), stage.routingRules],
      stage.stageType === "source" ? stage.selector.serviceName : definitionOf(stage),
    ]),
    ...edges,
    sink && definitionOf(sink),
  ];
  return {
    processing: hash("sha256", parts.map((part) => JSON.stringify(part)).sort().join()),
    stages: plans,
    retry: {
      maxRetries: deadLetter?.maxRetries ?? limits.retries,
      backoff: { initial, max: Math.max(initial, deadLetter?.maxBackoff || limits.maxBackoffMs) },
    },
    keepsDeadLetters: deadLetter?.keep === true || showsDeadLetters(routes.spec),
    gathering: {
      timeMs: Math.max(0, ...waiting.map(({ batch }) => batch.maxWaitMs)),
      records: Math.max(0, ...waiting.map(({ batch }) => batch.maxRecords || limits.batchRecords)),
    },
  };
}

function stagePlanOf(
  stage: Stage,
  limits: DeliveryLimits,
  defaultRecords: number,
): Omit<
  StagePlan,
  "id" | "key" | "input" | "partsVersion" | "upstreamIds" | "pausedBecause" | "tail"
> {
  const { id, selector, stageType, batch, parallelism, maxRecordsPerSecond } = stage;
  return {
    serviceName: selector.serviceName || id,
    isSink: stageType === "sink",
    isOrdered: isOrdered(stage),
    isBuiltInSink: stageType === "sink" && stage.builtin !== "",
    keepsTransactions: isReplica(stage),
    maxCalls: Math.min(parallelism || limits.concurrentCalls, limits.concurrentCallsMax),
    batchRecords: Math.min(
      batch.maxRecords || defaultRecords,
      maxRecordsPerSecond || Infinity,
    ),
    maxRecordsPerSecond,
  };
}

/** Returns the records per call of a stage that sets no `batch`. */
function findDefaultRecords({ stageType, builtin }: Stage, limits: DeliveryLimits): number {
  const sink = stageType === "sink" ? findStep("sink", builtin) : undefined;
  if (!sink?.isBulk) return limits.batchRecords;
  return Math.max(limits.batchRecords * limits.bulkFactor, sink.bulkRecords ?? 0);
}

function isOrdered({ ordering }: Stage): boolean {
  return ordering === "partition";
}

/** Whether dead letters go to a file or a database on the node's disk. */
export function hasLocalDlq({ deadLetter }: PipelineSpec): boolean {
  return findStep("sink", deadLetter?.builtIn?.builtin ?? "")?.files?.isLocal === true;
}

/** Without a service the configuration only says how to retry. */
function deadLetterSinkOf({ deadLetter }: PipelineSpec): Stage | undefined {
  if (deadLetter === undefined) return undefined;
  const { serviceName, endpoint, builtIn } = deadLetter;
  if (serviceName === "" && endpoint === undefined) return undefined;
  return {
    ...STAGE_DEFAULTS,
    id: serviceName,
    name: "",
    stageType: "sink",
    selector: { serviceName, groupId: "", labels: new Map(), loadBalance: "round_robin" },
    routingRules: [],
    parallelism: 0,
    config: new Map(),
    endpoint,
    ...builtIn,
  };
}
