import { messageOf } from "../../base/mod.ts";
import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import {
  fileUseOf,
  fromStageConfig,
  type HostContext,
  resolveOptions,
  resolveReference,
} from "../../steps/mod.ts";
import { findStep } from "./steps.ts";
import { stepsOf } from "./validate_steps.ts";
import { referencesOf } from "./service_references.ts";

export type ReferenceAccess = Pick<HostContext, "env" | "files" | "mode">;

const REFERENCE = /\{\s*"(env|file)"\s*:/;

/** False if the pipeline refers to no variable or file. It does not parse the options, so it is cheap. */
export function hasReferences(spec: PipelineSpec): boolean {
  return stepsOf(spec).some(({ config }) => config.values().some((it) => REFERENCE.test(it)));
}

/** Why this node cannot use a variable or file that the pipeline refers to. The reason has no value in it. */
export async function findMissingReference(
  spec: PipelineSpec,
  access: ReferenceAccess,
): Promise<string | undefined> {
  for (const { stageType, builtin, config } of stepsOf(spec)) {
    const kind = findStep(stageType, builtin);
    try {
      for (const reference of referencesOf({ stageType, builtin, config }).values()) {
        await resolveReference(reference, access);
      }
      if (kind === undefined) continue;
      await resolveOptions(
        kind,
        fromStageConfig(config),
        (reference, path) => resolveReference(reference, access, fileUseOf(path)),
      );
    } catch (error) {
      return messageOf(error);
    }
  }
  return undefined;
}
