import type { ManifestError, Manifests } from "../../../../model/manifest/mod.ts";
import type { Invocation } from "../../command.ts";
import { EXIT } from "../../errors.ts";
import { formatCount } from "../../output/format.ts";
import type { Io } from "../../io.ts";
import { formatManifestErrors, printWarnings, readManifests } from "../../pipelines/manifests.ts";
import { printResult } from "../../output/output.ts";

export async function run(invocation: Invocation, io: Io): Promise<number> {
  const manifests = await readManifests(invocation.files);
  const { counts, pipelines, jobs, errors } = manifests;
  const all = [...pipelines, ...jobs];
  const isValid = errors.length === 0;
  const data = {
    valid: isValid,
    counts,
    pipelines: pipelines.map(({ spec }) => spec.id),
    jobs: jobs.map(({ spec }) => spec.id),
    errors: errors.map(toData),
    warnings: all.flatMap(({ warnings }) => warnings).map(toData),
  };
  if (invocation.output === "table") printWarnings(io, all);
  if (invocation.output === "table" && !isValid) io.err(`${formatManifestErrors(errors)}\n`);
  else printResult(io, invocation, data, () => formatCounts(manifests));
  return isValid ? EXIT.ok : EXIT.failure;
}

function toData({ file, line, path, message }: ManifestError): ManifestError {
  return { file, line, path, message };
}

function formatCounts({ counts }: Manifests): string {
  const parts = Object.entries(counts)
    .filter(([kind, count]) => count > 0 || (kind === "Pipeline" && counts.Job === 0))
    .map(([kind, count]) => formatCount(count, kind.toLowerCase()));
  return `valid: ${parts.join(", ")}`;
}
