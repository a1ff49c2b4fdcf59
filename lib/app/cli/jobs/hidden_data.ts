/** What a job with a step that hides data needs before it starts. */
import { join } from "../../../base/paths/mod.ts";
import { randomHex, systemRng, temporaryFolder } from "../../../base/system.ts";
import { silentLogger } from "../../../base/telemetry/mod.ts";
import { hidingStagesOf, inspectPipeline } from "../../../engine/catalog/mod.ts";
import { AllowedFiles, type AllowedFolders } from "../../../formats/mod.ts";
import type { PipelineSpec } from "../../../model/pipeline/mod.ts";
import { IN_TRIAL } from "../../../steps/mod.ts";
import { CommandError } from "../errors.ts";
import type { Io } from "../io.ts";

export function hidesData(spec: PipelineSpec): boolean {
  return hidingStagesOf(spec).length > 0;
}

/** Returns a new file for the dead letters of an input that cannot be read again. Their printed form lacks values. */
export function temporaryRejects(): string {
  return join(temporaryFolder(), `conveyor-rejects-${randomHex(8)}.jsonl`);
}

/** A transform is opened by its first record, when sinks have created their tables. Throws CommandError. */
export async function checkHidingSteps(
  specs: readonly PipelineSpec[],
  { clock, timers }: Io,
  files: AllowedFolders = { folders: "all", dataDir: undefined },
): Promise<void> {
  const context = {
    mode: IN_TRIAL,
    files: new AllowedFiles(files),
    env: (name: string) => Deno.env.get(name),
    clock,
    timers,
    rng: systemRng,
    logger: silentLogger(),
  };
  for (const spec of specs.filter(hidesData)) {
    const stages = hidingStagesOf(spec).map(({ stage }) => stage);
    const { verdicts } = await inspectPipeline(spec, context, stages);
    const refused = verdicts.find(({ kind }) => kind === "blocks");
    if (refused) throw new CommandError(`${spec.id}/${refused.stageId}: ${refused.reason}`);
  }
}
