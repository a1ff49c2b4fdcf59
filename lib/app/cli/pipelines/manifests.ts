import { MANIFEST_LIMITS } from "../../../base/mod.ts";
import {
  type CompiledPipeline,
  formatManifestError,
  type ManifestError,
  type Manifests,
} from "../../../model/manifest/mod.ts";
import { loadPipelines } from "../../../api/operations/load_pipelines.ts";
import type { PipelineSpec } from "../../../model/pipeline/mod.ts";
import { commandLine } from "../command_line.ts";
import { CommandError } from "../errors.ts";
import { escapeControlCharacters, formatCount } from "../output/format.ts";
import type { Io } from "../io.ts";
import { readManifestFiles } from "./manifest_files.ts";

/**
 * Reads and validates manifests, which can refer to steps of `served` pipelines. Throws CommandError if a
 * file cannot be read, or if there are none.
 */
export async function readManifests(
  paths: readonly string[],
  served: readonly PipelineSpec[] = [],
): Promise<Manifests> {
  const { files, errors } = readManifestFiles(paths);
  const loaded = await loadPipelines(files, served);
  const manifests = { ...loaded, errors: [...errors, ...loaded.errors] };
  const isEmpty = Object.values(manifests.counts).every((count) => count === 0);
  if (isEmpty && manifests.errors.length === 0) {
    throw new CommandError(
      `${paths.join(", ")}: no manifests; "${commandLine("init")}" writes a first one`,
    );
  }
  return manifests;
}

/** Throws CommandError with all errors. */
export async function readValidManifests(paths: readonly string[]): Promise<Manifests> {
  return requireValid(await readManifests(paths));
}

/** Reads the pipelines in manifests, and those of their jobs. Throws CommandError with all errors. */
export async function readPipelines(
  paths: readonly string[],
): Promise<readonly CompiledPipeline[]> {
  const { pipelines, jobs } = await readValidManifests(paths);
  return [...pipelines, ...jobs];
}

/** Reads valid manifests, or throws CommandError. Steps that are not in the manifests are looked up on the server. */
export async function readManifestsFor(
  paths: readonly string[],
  listServed: () => Promise<readonly PipelineSpec[]>,
): Promise<Manifests> {
  const manifests = await readManifests(paths);
  const { errors } = manifests;
  if (errors.length === 0 || !errors.every(({ isUnknownStep }) => isUnknownStep)) {
    return requireValid(manifests);
  }
  return requireValid(await readManifests(paths, await listServed()));
}

function requireValid(manifests: Manifests): Manifests {
  if (manifests.errors.length > 0) throw new CommandError(formatManifestErrors(manifests.errors));
  return manifests;
}

export function printWarnings(io: Io, pipelines: readonly CompiledPipeline[]): void {
  for (const warning of pipelines.flatMap(({ warnings }) => warnings)) {
    io.err(`warning: ${escapeControlCharacters(formatManifestError(warning))}\n`);
  }
}

/** One line per error, and a last line with their number. */
export function formatManifestErrors(errors: readonly ManifestError[]): string {
  const lines = errors.slice(0, MANIFEST_LIMITS.errors)
    .map((error) => escapeControlCharacters(formatManifestError(error)));
  const unlistedCount = errors.length - lines.length;
  return [
    ...lines,
    ...(unlistedCount > 0 ? [`and ${unlistedCount} more`] : []),
    formatCount(errors.length, "error"),
  ].join("\n");
}
