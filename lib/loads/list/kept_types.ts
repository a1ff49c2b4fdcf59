/** The types that the sources of a job have detected, in the data directory. Each source has a file. */
import { hash } from "node:crypto";
import { join } from "../../base/paths/mod.ts";
import { FatalError, messageOf } from "../../base/mod.ts";
import { saveFile, syncDirectory } from "../../cluster/storage/mod.ts";
import { PermanentError } from "../../steps/mod.ts";
import { PRIVATE_FOLDER_MODE } from "../../base/private_files/mod.ts";

const FOLDER = "types";

/** Undefined in the first run. Throws FatalError. */
export function readKeptTypes(
  dataDir: string,
  pipelineId: string,
  stageId: string,
): Promise<string | undefined> {
  return readIfPresent(pathOf(dataDir, pipelineId, stageId));
}

/** Throws PermanentError. */
export async function saveKeptTypes(
  dataDir: string,
  pipelineId: string,
  stageId: string,
  text: string,
): Promise<void> {
  try {
    await Deno.mkdir(folderOf(dataDir, pipelineId), { recursive: true, mode: PRIVATE_FOLDER_MODE });
    await saveFile(pathOf(dataDir, pipelineId, stageId), [new TextEncoder().encode(text)]);
    for (const parent of [join(dataDir, FOLDER), dataDir]) syncDirectory(parent);
  } catch (error) {
    throw new PermanentError(`cannot keep the types in ${dataDir}: ${messageOf(error)}`);
  }
}

export async function removeKeptTypes(dataDir: string, pipelineId: string): Promise<void> {
  try {
    await Deno.remove(folderOf(dataDir, pipelineId), { recursive: true });
    syncDirectory(join(dataDir, FOLDER));
  } catch (error) {
    if (!(error instanceof Deno.errors.NotFound)) throw error;
  }
}

/** Undefined if the file does not exist. Throws FatalError. */
export async function readIfPresent(path: string): Promise<string | undefined> {
  try {
    return await Deno.readTextFile(path);
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return undefined;
    throw new FatalError(`cannot read ${path}: ${messageOf(error)}`);
  }
}

function pathOf(dataDir: string, pipelineId: string, stageId: string): string {
  return join(folderOf(dataDir, pipelineId), `${digest(stageId)}.json`);
}

function folderOf(dataDir: string, pipelineId: string): string {
  return join(dataDir, FOLDER, digest(pipelineId));
}

function digest(id: string): string {
  return hash("sha256", id, "hex").slice(0, 32);
}
