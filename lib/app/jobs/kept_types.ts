/** The types that the sources of a job have detected, in the data directory. Each source has a file. */
import { hash } from "node:crypto";
import { join } from "../../base/paths/mod.ts";
import { Semaphore } from "../../base/concurrency.ts";
import { FatalError, messageOf } from "../../base/mod.ts";
import { saveFile, syncDirectory } from "../../cluster/storage/mod.ts";
import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import { type KeptText, PermanentError } from "../../steps/mod.ts";
import { PRIVATE_FOLDER_MODE } from "../../base/private_files/mod.ts";

const FOLDER = "types";

/** Returns the stores by `PIPELINE/STAGE`. Throws FatalError. */
export async function openKeptTypes(
  dataDir: string,
  specs: readonly PipelineSpec[],
): Promise<ReadonlyMap<string, KeptText>> {
  const writing = new Semaphore(1);
  const stores = new Map<string, KeptText>();
  for (const { id, stages } of specs) {
    for (const stage of stages.filter(({ stageType }) => stageType === "source")) {
      const folder = folderOf(dataDir, id);
      const path = join(folder, `${digest(stage.id)}.json`);
      const store = {
        earlier: await readIfPresent(path),
        async save(text: string): Promise<void> {
          if (text === store.earlier) return;
          await writing.run(() => write(dataDir, folder, path, text)).catch((error: unknown) => {
            throw new PermanentError(`cannot keep the types in ${dataDir}: ${messageOf(error)}`);
          });
          store.earlier = text;
        },
      };
      stores.set(`${id}/${stage.id}`, store);
    }
  }
  return stores;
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

async function write(dataDir: string, folder: string, path: string, text: string): Promise<void> {
  await Deno.mkdir(folder, { recursive: true, mode: PRIVATE_FOLDER_MODE });
  await saveFile(path, [new TextEncoder().encode(text)]);
  for (const parent of [join(dataDir, FOLDER), dataDir]) syncDirectory(parent);
}

function folderOf(dataDir: string, pipelineId: string): string {
  return join(dataDir, FOLDER, digest(pipelineId));
}

function digest(id: string): string {
  return hash("sha256", id, "hex").slice(0, 32);
}
