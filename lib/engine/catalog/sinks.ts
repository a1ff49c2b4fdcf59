import type { PipelineSpec, Stage } from "../../model/pipeline/mod.ts";
import { type ConfiguredStep, writtenOptions } from "../../steps/mod.ts";
import { findStep } from "./steps.ts";
import { currentConfigOf } from "./stored_spellings.ts";

/** The sinks of a pipeline, with the built-in one for its dead letters. Options have their current names. */
export function sinksOf({ stages, deadLetter }: PipelineSpec): ConfiguredStep[] {
  const sinks: ConfiguredStep[] = stages.filter(({ stageType }) => stageType === "sink");
  if (deadLetter?.builtIn !== undefined) sinks.push(deadLetter.builtIn);
  return sinks.map(withCurrentNames);
}

/** Returns a sink with the names of options that its traits know. */
export function withCurrentNames({ builtin, config }: ConfiguredStep): ConfiguredStep {
  return { builtin, config: currentConfigOf({ stageType: "sink", builtin, config }) };
}

/** Names the target that a sink replaces; undefined if it replaces none. */
export function replacedBy(sink: ConfiguredStep): string | undefined {
  const { builtin, config } = withCurrentNames(sink);
  return findStep("sink", builtin)?.target?.replaced?.(config);
}

/** Returns the columns by which a database updates rows; none for other sinks. */
export function keyOfSink({ builtin, config }: Stage): string[] {
  const kind = findStep("sink", builtin);
  if (kind?.replica === undefined) return [];
  return [writtenOptions(kind, config).key ?? []].flat().map(String);
}

/** See `SinkContext.canReadAgain`. */
export function canReadAgain({ stages }: PipelineSpec): boolean {
  return stages.some(({ stageType, builtin, config }) => {
    const kind = stageType === "source" ? findStep("source", builtin) : undefined;
    return kind !== undefined && kind.input(writtenOptions(kind, config)) !== "transient";
  });
}

/** See `SourceContext.sinkKey`. A step that remembers keys would filter the rows that are read again. */
export function findSinkKey(stages: readonly Stage[]): readonly string[] {
  if (stages.some(({ builtin }) => findStep("transform", builtin)?.keys)) return [];
  const keys = stages.filter(({ stageType }) => stageType === "sink").map(keyOfSink);
  return keys.find(({ length }) => length === 0) ?? keys[0] ?? [];
}
