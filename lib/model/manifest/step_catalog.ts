import type { FieldError } from "../../base/mod.ts";
import type { JobSettings } from "../job/mod.ts";
import type { PipelineSpec, StageType } from "../pipeline/mod.ts";

/** An error with an empty path concerns the whole step. */
type OptionError = { readonly path: readonly string[]; readonly message: string };

/** The built-in steps that manifests can use. */
export interface StepCatalog {
  has(role: StageType, builtin: string): boolean;
  /** Converts the options of a step to their stored form. */
  toConfig(
    role: StageType,
    builtin: string,
    options: unknown,
  ): ReadonlyMap<string, string> | { readonly errors: readonly OptionError[] };
  /** Whether the option at `path` turns a value of this JSON type into a string. */
  takesAsText(
    role: StageType,
    builtin: string,
    path: readonly PropertyKey[],
    type: string,
  ): boolean;
  /** Whether the option at `path` is an expression. The empty path means the step's shorthand. */
  holdsExpression(role: StageType, builtin: string, path: readonly PropertyKey[]): boolean;
  /** The source id of a built-in source. */
  sourceIdOf(pipelineId: string, stageId: string): string;
  /** Adds the defaults that depend on other steps of the pipeline. */
  complete?(spec: PipelineSpec): PipelineSpec;
  /** Errors and warnings of the built-in steps, with paths as those of `validatePipeline`. */
  check(
    pipeline: PipelineSpec,
  ): readonly (FieldError & { readonly severity: "error" | "warning" })[];
  /** Further errors of a job whose steps are valid. */
  checkJob?(pipeline: PipelineSpec, settings: JobSettings): readonly FieldError[];
}
