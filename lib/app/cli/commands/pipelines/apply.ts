import { status as Code } from "@grpc/grpc-js";
import { ConveyorError } from "../../../../base/mod.ts";
import {
  applyManifests,
  type ApplyResult,
  formatResult,
  type Kind,
} from "../../../../api/operations/apply_manifests.ts";
import { CallError, withClient } from "../../client.ts";
import type { Invocation } from "../../command.ts";
import { CommandError, EXIT, UsageError } from "../../errors.ts";
import { escapeControlCharacters } from "../../output/format.ts";
import type { Io } from "../../io.ts";
import { printWarnings, readManifestsFor } from "../../pipelines/manifests.ts";
import { printResult } from "../../output/output.ts";
import { listPipelineSpecs } from "../../pipelines/pipelines.ts";

export async function run(invocation: Invocation, io: Io): Promise<number> {
  const { files, servers, dryRun: isDryRun, flagValues } = invocation;
  const { pipelines, jobs } = await readManifestsFor(
    files,
    () => withClient(servers, io, listPipelineSpecs),
  );
  const all = [...pipelines, ...jobs];
  const ids = all.map(({ spec }) => spec.id);
  const versions = new Map(flagValues.get("if-version")?.map((it) => parseVersion(it, ids)));
  printWarnings(io, all);
  const options = { isDryRun, listsObstacles: true, versions, describeFailure };
  const results = await withClient(
    servers,
    io,
    (client) => applyManifests(client, { pipelines, jobs }, options),
  );
  const dataOf = (kind: Kind): object[] => results.filter((it) => it.kind === kind).map(toData);
  const data = {
    dry_run: isDryRun,
    pipelines: dataOf("pipeline"),
    ...jobs.length > 0 && { jobs: dataOf("job") },
  };
  printResult(io, invocation, data, () => formatResults(results, isDryRun));
  return results.some(({ action }) => action === "failed") ? EXIT.failure : EXIT.ok;
}

function parseVersion(text: string, ids: readonly string[]): [id: string, version: string] {
  const [, id, version] = /^(.+)=(\d+(?:-[0-9a-f]{8})?)$/.exec(text) ?? [];
  if (id === undefined || version === undefined) {
    const expected = "must be NAME=VERSION, such as orders=3";
    throw new UsageError(`--if-version: ${expected}, got ${JSON.stringify(text)}`);
  }
  if (ids.includes(id)) return [id, version];
  throw new UsageError(`--if-version: the manifests have no pipeline or job ${JSON.stringify(id)}`);
}

function describeFailure(error: unknown, kind: Kind): string {
  if (!(error instanceof CommandError || error instanceof ConveyorError)) throw error;
  const isConflict = error instanceof CallError &&
    (error.code === Code.ABORTED || error.code === Code.ALREADY_EXISTS);
  return isConflict
    ? `changed by another client; check the ${kind} and apply again (${error.message})`
    : error.message;
}

function toData({ kind, id, action, edits, effects, obstacles, error }: ApplyResult): object {
  return {
    [`${kind}_id`]: id,
    action,
    ...action === "updated" && { edits, effects },
    ...action === "failed" && { error },
    ...obstacles && { obstacles },
  };
}

function formatResults(results: readonly ApplyResult[], isDryRun: boolean): string {
  if (results.length === 0) {
    return "no pipelines in the manifests; apply steps together with the pipelines that use them";
  }
  return results.flatMap((result) => [
    formatResult(result, isDryRun),
    ...result.edits.map((edit) => `  ${edit}`),
    ...result.effects.map(({ severity, message }) => `  ${severity}: ${message}`),
    ...(result.obstacles ?? []).map((it) => `  obstacle: ${it}`),
  ]).map(escapeControlCharacters).join("\n");
}
