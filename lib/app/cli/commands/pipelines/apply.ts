import { status as Code } from "@grpc/grpc-js";
import { ConveyorError } from "../../../../base/mod.ts";
import { applyJob } from "../../../../api/operations/apply_job.ts";
import { type AppliedPipeline, applyPipeline } from "../../../../api/operations/apply_pipeline.ts";
import { CallError, withClient } from "../../client.ts";
import type { Invocation } from "../../command.ts";
import { CommandError, EXIT } from "../../errors.ts";
import { escapeControlCharacters } from "../../output/format.ts";
import type { Io } from "../../io.ts";
import { printWarnings, readManifestsFor } from "../../pipelines/manifests.ts";
import { printResult } from "../../output/output.ts";
import { listPipelineSpecs } from "../../pipelines/pipelines.ts";

type Outcome =
  & Pick<AppliedPipeline, "obstacles">
  & (
    | { readonly action: "created" | "unchanged" }
    | { readonly action: "updated" } & Pick<AppliedPipeline, "edits" | "effects">
    | { readonly action: "failed"; readonly error: string }
  );

type Result = { readonly kind: "pipeline" | "job"; readonly id: string; readonly outcome: Outcome };

export async function run(invocation: Invocation, io: Io): Promise<number> {
  const { files, servers, dryRun: isDryRun } = invocation;
  const { pipelines, jobs } = await readManifestsFor(
    files,
    () => withClient(servers, io, listPipelineSpecs),
  );
  printWarnings(io, [...pipelines, ...jobs]);
  const results = await withClient(servers, io, async (client) => {
    const results: Result[] = [];
    for (const pipeline of pipelines) {
      const applying = applyPipeline(client, pipeline, { isDryRun, listsObstacles: true });
      results.push(await toResult("pipeline", pipeline.spec.id, applying));
    }
    for (const job of jobs) {
      const applying = applyJob(client, job, { isDryRun, siblings: jobs });
      results.push(await toResult("job", job.spec.id, applying));
    }
    return results;
  });
  const dataOf = (kind: Result["kind"]): object[] =>
    results.filter((it) => it.kind === kind)
      .map(({ id, outcome }) => ({ [`${kind}_id`]: id, ...outcome }));
  const data = {
    dry_run: isDryRun,
    pipelines: dataOf("pipeline"),
    ...jobs.length > 0 && { jobs: dataOf("job") },
  };
  printResult(io, invocation, data, () => formatResults(results, isDryRun));
  return results.some(({ outcome }) => outcome.action === "failed") ? EXIT.failure : EXIT.ok;
}

/** Returns failures, so that the other manifests are still applied. */
async function toResult(
  kind: Result["kind"],
  id: string,
  applying: Promise<AppliedPipeline>,
): Promise<Result> {
  try {
    const { action, edits, effects, obstacles } = await applying;
    const outcome = action === "updated" ? { action, edits, effects } : { action };
    return { kind, id, outcome: { ...outcome, ...obstacles && { obstacles } } };
  } catch (error) {
    if (!(error instanceof CommandError || error instanceof ConveyorError)) throw error;
    return { kind, id, outcome: { action: "failed", error: messageOf(kind, error) } };
  }
}

function messageOf(kind: Result["kind"], error: Error): string {
  const isConflict = error instanceof CallError &&
    (error.code === Code.ABORTED || error.code === Code.ALREADY_EXISTS);
  return isConflict
    ? `changed by another client; check the ${kind} and apply again (${error.message})`
    : error.message;
}

function formatResults(results: readonly Result[], dryRun: boolean): string {
  if (results.length === 0) {
    return "no pipelines in the manifests; apply steps together with the pipelines that use them";
  }
  return results.flatMap(({ kind, id, outcome }) => [
    ...formatResult(`${kind} ${id}`, outcome, dryRun),
    ...(outcome.obstacles ?? []).map((it) => `  obstacle: ${it}`),
  ])
    .map(escapeControlCharacters).join("\n");
}

function formatResult(name: string, result: Outcome, dryRun: boolean): string[] {
  const suffix = dryRun ? " (dry run)" : "";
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
