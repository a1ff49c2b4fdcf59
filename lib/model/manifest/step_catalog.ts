import type { FieldError } from "../../base/mod.ts";
import type { PipelineSpec, StageType } from "../pipeline/mod.ts";

/** The built-in steps that manifests can use. */
export interface StepCatalog {
  has(role: StageType, builtin: string): boolean;
  /** Converts the options of a step; undefined if they are not a map. */
  toConfig(
    role: StageType,
    builtin: string,
    options: unknown,
  ): ReadonlyMap<string, string> | undefined;
  /** The source id of a built-in source. */
  sourceIdOf(pipelineId: string, stageId: string): string;
  /** Errors and warnings of the built-in steps, with paths as those of `validatePipeline`. */
  check(
    pipeline: PipelineSpec,
  ): readonly (FieldError & { readonly severity: "error" | "warning" })[];
}
