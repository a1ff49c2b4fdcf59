/** The options of a step before it runs, and what a check finds in them. */
import type { FieldError } from "../../base/mod.ts";
import type { Stage } from "../../model/pipeline/mod.ts";

/** Options as the manifest has them: without defaults, and with references in place of their values. */
export type Written = Readonly<Record<string, unknown>>;

/** Options as a stage stores them. Every value is a string; lists, maps and references are JSON. */
export type Config = Stage["config"];

/** A built-in step with its options, in a stage or as a dead-letter sink. */
export type ConfiguredStep = Pick<Stage, "builtin" | "config">;

/** A result of `check`. An error refuses a new pipeline, and blocks the stage of a stored one. */
export type Finding = FieldError & { readonly severity: "error" | "warning" };

/** Something that a pipeline uses, with the first feature version that has it. */
export type Feature = { readonly name: string; readonly since: number };
