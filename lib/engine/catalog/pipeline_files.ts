import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import { parseTemplate } from "../../steps/mod.ts";

export type PipelineFiles = {
  /** Paths and patterns of `file` sources, and the tables of `lookup`. */
  readonly read: readonly string[];
  /** Paths of `file` and `sqlite` sinks, also for dead letters, with a sample for each `${…}`. */
  readonly written: readonly string[];
};

export function filesOf({ stages, deadLetter }: PipelineSpec): PipelineFiles {
  const sinks = [...stages.filter(({ stageType }) => stageType === "sink"), deadLetter?.builtIn];
  return {
    read: stages.flatMap(({ stageType, builtin, config }) => {
      if (builtin === "lookup") return config.get("file") ?? [];
      return stageType === "source" && builtin === "file" ? config.get("path") ?? [] : [];
    }),
    written: sinks.flatMap((sink) => {
      const path = sink?.config.get("path");
      if (path === undefined) return [];
      if (sink?.builtin === "sqlite") return path;
      return sink?.builtin === "file" ? parseTemplate(path).sample("x") : [];
    }),
  };
}
