import { status as Code } from "@grpc/grpc-js";
import { ConveyorError } from "../../../../base/mod.ts";
import type { CompiledPipeline } from "../../../../model/manifest/mod.ts";
import { type AppliedPipeline, applyPipeline } from "../../../../api/operations/apply_pipeline.ts";
import { CallError, type ClusterClient, withClient } from "../../client.ts";
import type { Invocation } from "../../command.ts";
import { CommandError, EXIT } from "../../errors.ts";
import { escapeControlCharacters } from "../../output/format.ts";
import type { Io } from "../../io.ts";
import { printWarnings, readPipelinesFor } from "../../pipelines/manifests.ts";
import { printResult } from "../../output/output.ts";
import { listPipelineSpecs } from "../../pipelines/pipelines.ts";

type Result = Outcome & Pick<AppliedPipeline, "obstacles">;

type Outcome =
  | { readonly pipeline_id: string; readonly action: "created" | "unchanged" }
  | { readonly pipeline_id: string; readonly action: "updated" }
    & Pick<AppliedPipeline, "edits" | "effects">
  | { readonly pipeline_id: string; readonly action: "failed"; readonly error: string };

export async function run(invocation: Invocation, io: Io): Promise<number> {
  const { files, servers, dryRun } = invocation;
  const pipelines = await readPipelinesFor(
    files,
    () => withClient(servers, io, listPipelineSpecs),
  );
  printWarnings(io, pipelines);
  const results = await withClient(servers, io, async (client) => {
    const results: Result[] = [];
    for (const pipeline of pipelines) {
      results.push(await apply(client, pipeline, dryRun));
    }
    return results;
  });
  const data = { dry_run: dryRun, pipelines: results };
  printResult(io, invocation, data, () => formatResults(results, dryRun));
  return results.some(({ action }) => action === "failed") ? EXIT.failure : EXIT.ok;
}

/** Returns failures, so that the other pipelines are still applied. */
async function apply(
  client: ClusterClient,
  pipeline: CompiledPipeline,
  isDryRun: boolean,
): Promise<Result> {
  const { id } = pipeline.spec;
  try {
    const { action, edits, effects, obstacles } = await applyPipeline(client, pipeline, {
      isDryRun,
      listsObstacles: true,
    });
    const found = obstacles && { obstacles };
    return action === "updated"
      ? { pipeline_id: id, action, edits, effects, ...found }
      : { pipeline_id: id, action, ...found };
  } catch (error) {
    if (!(error instanceof CommandError || error instanceof ConveyorError)) throw error;
    return { pipeline_id: id, action: "failed", error: messageOf(error) };
  }
}

function messageOf(error: Error): string {
  const isConflict = error instanceof CallError &&
    (error.code === Code.ABORTED || error.code === Code.ALREADY_EXISTS);
  return isConflict
    ? `changed by another client; check the pipeline and apply again (${error.message})`
    : error.message;
}

function formatResults(results: readonly Result[], dryRun: boolean): string {
  if (results.length === 0) {
    return "no pipelines in the manifests; apply steps together with the pipelines that use them";
  }
  return results.flatMap((
    result,
  ) => [
    ...formatResult(result, dryRun),
    ...(result.obstacles ?? []).map((it) => `  obstacle: ${it}`),
  ])
    .map(escapeControlCharacters).join("\n");
}

function formatResult(result: Result, dryRun: boolean): string[] {
  const suffix = dryRun ? " (dry run)" : "";
  const name = `pipeline ${result.pipeline_id}`;
  switch (result.action) {
    case "created":
      return [`${name} created${suffix}`];
    case "unchanged":
      return [`${name} unchanged`];
    case "updated":
      return [
        `${name} updated${suffix}`,
        ...result.edits.map((edit) => `  ${edit}`),
        ...result.effects.map(({ severity, message }) => `  ${severity}: ${message}`),
      ];
    case "failed":
      return [`${name} failed: ${result.error}`];
  }
}
