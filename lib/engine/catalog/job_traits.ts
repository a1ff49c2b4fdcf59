/** What a scheduler must know of a job, to choose its state and its retries. */
import type { PipelineSpec, Stage } from "../../model/pipeline/mod.ts";
import { writtenOptions } from "../../steps/mod.ts";
import { offerOf } from "./hiding_stages.ts";
import { usesPeriod } from "./job_values.ts";
import { keyOfSink, replacedBy, withCurrentNames } from "./sinks.ts";
import { findStep } from "./steps.ts";

export interface JobTraits {
  /** A run continues where the last one ended, as with `once --data-dir`. */
  continues: boolean;
  /** Each run replaces or syncs all its targets, or their period. */
  replaces: boolean;
  /** A run after a partial run cannot leave rows twice in a table or file. */
  isRepeatable: boolean;
}

/** `chosen` is the option `continue`. */
export function describeJobTraits(spec: PipelineSpec, chosen?: boolean): JobTraits {
  const { source: sources = [], sink: sinks = [] } = Object.groupBy(
    spec.stages,
    ({ stageType }) => stageType,
  );
  const hasKeys = sinks.every(hasKey);
  const continues = chosen ?? (!usesPeriod(spec) && !sinks.some(isWrittenWhole) &&
    !sources.some((it) => isReadWhole(it, hasKeys)));
  const syncs = !continues && sources.every(({ config }) => config.get("sync") === "true");
  return {
    continues,
    replaces: syncs || sinks.every((it) => replacedBy(it) !== undefined),
    isRepeatable: continues || syncs ||
      sinks.every((it) => hasKey(it) || isWrittenWhole(it) || !storesRows(it)),
  };
}

function isReadWhole(source: Stage, sinksHaveKeys: boolean): boolean {
  if (offerOf(source) === "spooled") return true;
  const kind = findStep("source", source.builtin);
  return kind?.isReadWhole?.(writtenOptions(kind, source.config), sinksHaveKeys) === true;
}

function hasKey(sink: Stage): boolean {
  return keyOfSink(sink).length > 0;
}

/** A sink that needs an empty target refuses the rows of an earlier run. */
function isWrittenWhole(sink: Stage): boolean {
  const { builtin, config } = withCurrentNames(sink);
  return replacedBy(sink) !== undefined ||
    findStep("sink", builtin)?.target?.mustBeEmpty?.(config) === true;
}

/** Other sinks, such as APIs and brokers, deliver at least once in any case. */
export function storesRows({ builtin }: Stage): boolean {
  return findStep("sink", builtin)?.target?.toReplace !== undefined;
}
