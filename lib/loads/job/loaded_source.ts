/** What its pipeline says about a source that offers files or tables. */

import {
  findStep,
  keyOfSink,
  type OfferKind,
  offerOf,
  replacedBy,
  withCurrentNames,
} from "../../engine/catalog/mod.ts";
import { isExactlyOnce, type PipelineSpec, type Stage } from "../../model/pipeline/mod.ts";
import type { LoadChecks, LoadRules } from "../../steps/mod.ts";

export type LoadedSource = {
  readonly spec: PipelineSpec;
  readonly stage: Stage;
  readonly reads: NonNullable<OfferKind>;
  /** The built-in sinks. */
  readonly sinks: readonly Stage[];
  readonly rules: LoadRules;
  /** Whether one sink gets at most one record for each of the source, in their order, whatever earlier runs have seen. */
  readonly isDirect: boolean;
  /** Whether a step remembers the records of earlier runs. */
  readonly keepsKeys: boolean;
  /** Whether the sinks that have no key update rows by that of the source's table. */
  readonly lendsKeys: boolean;
  /** Whether a stage can recognize a repeated record by its id. */
  readonly needsIds: boolean;
};

/** In JSON: an expression with the metadata `file`, `key` or the whole map, or a `metadata_match` of those two. */
const FILE_NAME_USE = /record\.metadata(\.\??(file|key)\b|(?!\.\??\w+\b(?!\()))|"key":"(file|key)"/;

/** Undefined unless a job with a data directory keeps a list of loads for the stage. */
export function findListedSource(spec: PipelineSpec, stage: Stage): LoadedSource | undefined {
  const source = findLoadedSource(spec, stage);
  return source?.reads === "spooled" ? undefined : source;
}

/** Undefined unless the stage is a source that offers its input. */
export function findLoadedSource(spec: PipelineSpec, stage: Stage): LoadedSource | undefined {
  const reads = stage.stageType === "source" ? offerOf(stage) : undefined;
  if (reads === undefined) return undefined;
  const { source: sources = [], sink: all = [] } = Object.groupBy(
    spec.stages,
    (it) => it.stageType,
  );
  const between = spec.stages.filter((it) => !sources.includes(it) && !all.includes(it));
  const steps = between.map(({ builtin }) => findStep("transform", builtin));
  const keepsKeys = steps.some((it) => it?.keys);
  const splits = steps.some((it) => it === undefined || it.splitsRecords);
  const isOnly = sources.length === 1;
  const lendsKeys = readsTables({ reads }) && isOnly && !splits && all.some(takesSourceKey);
  const hasKey = all.every((it) => keyOfSink(it).length > 0);
  const targets = all.map(targetOf);
  const checks = stage.config.get("loadChecks") as LoadChecks | undefined;
  return {
    spec,
    stage,
    reads,
    sinks: all.filter(({ builtin }) => builtin !== ""),
    isDirect: isOnly && all.length === 1 && all.every(writesRows) && !splits && !keepsKeys &&
      spec.edges.length < spec.stages.length && spec.stages.every((it) => it.ordering !== "none"),
    keepsKeys,
    lendsKeys,
    needsIds: all.some(isExactlyOnce) ||
      (reads === "files" && (steps.includes(undefined) || !all.every(writesRows))),
    rules: {
      checks: checks ?? "refuse",
      isCopy: spec.id === "copy" || checks === "refuse" || (checks === "none" && reads !== "files"),
      dropsRepeats: keepsKeys,
      key: hasKey ? all.slice(0, 1).flatMap(keyOfSink) : [],
      // The keys of earlier runs would filter the rows that are read again.
      updates: !keepsKeys &&
        all.every((it) => keyOfSink(it).length > 0 || (lendsKeys && takesSourceKey(it))),
      canReplace: isOnly && !keepsKeys && all.every(writesRows) &&
        (reads === "table" || targets.every((it) => it.includes("record.metadata.table"))),
      namesSchemas: targets.every((it) => it.includes("record.metadata.schema")),
      readsFileNames: readsFileNames(spec),
      syncs: stage.config.get("sync") === "true",
    },
  };
}

export function readsTables({ reads }: Pick<LoadedSource, "reads">): boolean {
  return reads === "table" || reads === "tables";
}

/**
 * Whether `--replay` reads the keys of dead letters from the source again. After a step, the key of a dead letter can be
 * another one, and with several sinks, one can have its row already.
 */
export function readsKeysAgain(specs: readonly PipelineSpec[], source: LoadedSource): boolean {
  return readsTables(source) && source.rules.updates && specs.length === 1 &&
    source.spec.stages.length === 2;
}

export function isDatabase({ builtin }: Stage): boolean {
  return findStep("sink", builtin)?.replica !== undefined;
}

export function takesSourceKey(sink: Stage): boolean {
  return sink.config.get("createKey") === "true" && keyOfSink(sink).length === 0;
}

function readsFileNames({ stages, edges }: PipelineSpec): boolean {
  const parts = stages.map(({ config, routingRules }) => [[...config.values()], routingRules]);
  return FILE_NAME_USE.test(JSON.stringify([parts, edges]));
}

/** Whether the sink adds plain rows to tables or files. */
function writesRows({ builtin, config }: Stage): boolean {
  const target = findStep("sink", builtin)?.target;
  return (target?.toReplace !== undefined || target?.isStandardOutput === true) &&
    config.get("deletes") !== "true" && replacedBy({ builtin, config }) === undefined;
}

function targetOf(sink: Stage): string {
  const { config } = withCurrentNames(sink);
  return config.get("table") ?? config.get("prefix") ?? config.get("path") ?? "";
}
