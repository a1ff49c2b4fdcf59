/** Local files that appear whole or not at all. */
import { freeBytes } from "../../../base/mod.ts";
import { adviceOf } from "../../../steps/advice.ts";
import { basename, dirname, join, looseKey, readRealPath } from "../../../base/paths/mod.ts";
import { hash } from "node:crypto";
import { randomHex } from "../../../base/system.ts";
import {
  append,
  pruneRotated,
  rotatedFiles,
  rotatedName,
  syncFolder,
} from "../../../formats/files/line_file.ts";
import { checkReplaceable, explainBusy, retryWhileBusy } from "../../../formats/files/busy_file.ts";
import { OpenFile } from "../../../formats/files/open_file.ts";
import type { ReadFile } from "../../../formats/objects/encoders.ts";
import { targetHasData } from "../../../steps/options/job_target.ts";
import { type SinkContext, startsAfresh, StepUnavailableError } from "../../../steps/step.ts";
import { TargetError } from "../../../steps/write_records.ts";
import type { ObjectStore, PutState, Staged } from "../../../formats/objects/object_sink.ts";
import { warnOfOtherFiles } from "../../../formats/objects/other_files.ts";
import type { Content } from "../../../formats/objects/content.ts";
import { areTwins } from "./name_twins.ts";
import { PRIVATE_FILE_MODE, restrictToOwner } from "../../../base/private_files/mod.ts";

export type FileStoreOptions = {
  /** Returns the real path. */
  readonly resolve: (name: string) => Promise<string>;
  readonly keep: number | undefined;
  readonly requireEmpty: boolean;
  readonly replace: boolean;
};

/** By job and loose key: the real paths of the files that it replaces. */
const REPLACED = new WeakMap<object, Map<string, string[]>>();

export class FileStore implements ObjectStore {
  constructor(private readonly options: FileStoreOptions, private readonly context: SinkContext) {}

  async check(name: string): Promise<void> {
    const path = await this.options.resolve(name);
    const [other] = this.options.replace ? await rotatedFiles(path).catch(() => []) : [];
    if (other !== undefined) {
      const warning = `${name} is replaced, but not the files that were added to it, such as ` +
        `${basename(other.path)}; remove them if they have old rows`;
      this.context.status.report({
        kind: "warning",
        code: "target_layout",
        key: `added ${name}`,
        text: warning,
      });
    }
    if (!this.options.requireEmpty) return;
    const info = await Deno.stat(path).catch(() => undefined);
    if (info?.isFile && info.size > 0) throw targetHasData(name, adviceOf(this.context.mode));
  }

  async sizeOf(name: string): Promise<number> {
    return await sizeOf(await this.options.resolve(name));
  }

  async list(folder: string, depth: number): Promise<string[]> {
    const entries = await Array.fromAsync(Deno.readDir(folder || ".")).catch(() => []);
    const names: string[] = [];
    for (const { name, isDirectory } of entries.filter(({ name }) => !name.startsWith("."))) {
      if (!isDirectory) names.push(folder + name);
      else if (depth > 0) names.push(...await this.list(`${folder}${name}/`, depth - 1));
    }
    return names;
  }

  /** Removes the file, and the folders of its partition if they are empty then. */
  async remove(name: string): Promise<void> {
    await this.context.files.resolve(name, "write");
    // A file system that folds letter case lists a written file under its old spelling.
    const path = await readRealPath(name);
    for (const written of this.#replaced.get(looseKey(path)) ?? []) {
      if (await areTwins(path, written)) return;
    }
    await explained(name, () => retryWhileBusy(this.context.timers, () => Deno.remove(name)));
    await syncFolder(name);
    for (let folder = dirname(name); basename(folder).includes("="); folder = dirname(folder)) {
      await Deno.remove(folder).catch(() => {});
    }
  }

  /** The first file gets the name, and later ones have the time in it. */
  async put(name: string, content: Content, state: PutState): Promise<void> {
    const { options: { resolve, keep }, context: { clock, files } } = this;
    const path = await resolve(name);
    await explained(name, async () => {
      if (state.name === undefined) {
        const temporary = await this.#writeBeside(path, content.read());
        try {
          let free = path;
          while (!await publish(temporary, free)) {
            free = await files.resolve(await rotatedName(path, clock.wall()), "write");
          }
          state.name = free;
        } finally {
          await Deno.remove(temporary).catch(() => {});
        }
      }
      await syncFolder(path);
      // The new file is not among the earlier ones.
      await pruneRotated(path, keep === undefined ? keep : keep + 1, files);
    });
  }

  async readFirst(dataSet: string, _: AbortSignal, read: ReadFile): Promise<void> {
    const parts = dataSet.split("/");
    for (const [i, part] of parts.slice(0, -1).entries()) {
      if (!part.endsWith("=")) continue;
      const entries = await Array.fromAsync(Deno.readDir(`${parts.slice(0, i).join("/") || "."}/`));
      parts[i] = entries.map(({ name }) => name).filter((it) => it.startsWith(part)).sort()[0] ??
        part;
    }
    const file = await OpenFile.open(await this.options.resolve(parts.join("/")));
    if (file !== undefined) await read(file).finally(() => file.release());
  }

  /** For a job that replaces the file. */
  async stage(name: string, bytes: AsyncIterable<Uint8Array>): Promise<Staged> {
    // Another program can have written it since.
    await this.check(name);
    const path = await this.options.resolve(name);
    const { timers } = this.context;
    await this.#claim(name, path);
    // No file of the job is replaced if another program has one of them open.
    await explained(name, () => checkReplaceable(path, timers));
    const temporary = await explained(name, () => this.#writeBeside(path, bytes));
    return {
      commit: () =>
        explained(name, async () => {
          const { mode = null, uid = null, gid = null } = await Deno.stat(path).catch(() => {}) ??
            {};
          await Deno.chown(temporary, uid, gid).catch(() => {});
          if (mode !== null) await Deno.chmod(temporary, mode & 0o777);
          if (this.context.takesDeadLetters) restrictToOwner(temporary);
          await retryWhileBusy(timers, () => Deno.rename(temporary, path));
          await syncFolder(path);
          if (this.options.replace) await this.#warnOfOthers(name, path);
        }),
      discard: () => Deno.remove(temporary).catch(() => {}),
    };
  }

  get #replaced(): Map<string, string[]> {
    const { job = this } = this.context.mode;
    const replaced = REPLACED.get(job) ?? new Map<string, string[]>();
    REPLACED.set(job, replaced);
    return replaced;
  }

  async #warnOfOthers(name: string, path: string): Promise<void> {
    const listOthers = async (folder: string): Promise<string[]> => {
      const added = new Set((await rotatedFiles(path)).map((it) => it.path));
      return (await this.list(folder, 0))
        .filter((it) => !this.#replaced.has(looseKey(it)) && !added.has(it));
    };
    await warnOfOtherFiles({ name, path, listOthers }, this.context.status);
  }

  async #claim(name: string, path: string): Promise<void> {
    const alike = this.#replaced.get(looseKey(path)) ?? [];
    this.#replaced.set(looseKey(path), [...alike, path]);
    for (const other of alike) {
      if (!await areTwins(path, other)) continue;
      const also = other === path ? "" : `, also as ${other}`;
      throw new TargetError(`${name} would be replaced twice${also}; give each sink its own file`);
    }
  }

  /** With a data directory, the next run uses the same name, and so removes what a crash has left. */
  async #writeBeside(path: string, bytes: AsyncIterable<Uint8Array>): Promise<string> {
    const { pipelineId, stageId, mode } = this.context;
    const writer = startsAfresh(mode) ? randomHex(8) : "";
    const id = hash("sha256", `${basename(path)}/${pipelineId}/${stageId}/${writer}`, "hex");
    const temporary = join(dirname(path), `.${id.slice(0, 16)}.tmp`);
    await Deno.mkdir(dirname(path), { recursive: true });
    await Deno.remove(temporary).catch(() => {});
    // The new content must not be open to more users than the file that it replaces.
    const replaced = this.options.replace
      ? await Deno.stat(path).catch(() => undefined)
      : undefined;
    const usualMode = (replaced?.mode ?? 0o666) & 0o777;
    using file = await Deno.open(temporary, {
      write: true,
      createNew: true,
      mode: this.context.takesDeadLetters ? PRIVATE_FILE_MODE : usualMode,
    });
    try {
      await writeDurably(file, bytes);
      return temporary;
    } catch (error) {
      await Deno.remove(temporary).catch(() => {});
      throw error;
    }
  }
}

/** The bytes of the file, and of those that were added beside it. */
export async function sizeOf(path: string): Promise<number> {
  const added = await rotatedFiles(path).catch(() => []);
  let size = 0;
  for (const one of [path, ...added.map((it) => it.path)]) {
    const info = await Deno.stat(one).catch(() => undefined);
    if (info?.isFile) size += info.size;
  }
  return size;
}

/** The disk writes each part while the next one is made. */
async function writeDurably(file: Deno.FsFile, bytes: AsyncIterable<Uint8Array>): Promise<void> {
  let writing: Promise<void> = Promise.resolve();
  try {
    for await (const part of bytes) {
      await writing;
      writing = append(file, part).then(() => freeBytes(part));
      writing.catch(() => {});
    }
  } finally {
    await writing;
  }
  await file.sync();
}

/** False if the name is taken. */
async function publish(temporary: string, path: string): Promise<boolean> {
  try {
    await Deno.link(temporary, path);
  } catch (error) {
    const isTaken = error instanceof Deno.errors.AlreadyExists ||
      await Deno.lstat(path).then(() => true, () => false);
    if (isTaken) return false;
    // Some file systems have no links.
    await Deno.rename(temporary, path);
  }
  return true;
}

/** Errors that one path can have alone, unlike a full or failing disk. */
const OF_PATH = /^(PermissionDenied|IsADirectory|NotADirectory|AlreadyExists|FilesystemLoop)$/;

export async function explained<T>(name: string, write: () => Promise<T>): Promise<T> {
  try {
    return await write();
  } catch (error) {
    const busy = explainBusy(error);
    // Records wait for a busy file, whatever other files accept.
    if (busy !== undefined) throw new StepUnavailableError(`${name}: ${busy}`);
    const message = `${name}: ${(error as Error).message}`;
    if (error instanceof TargetError) throw new TargetError(message, "missing");
    throw OF_PATH.test((error as Error).name)
      ? new TargetError(message)
      : new StepUnavailableError(message);
  }
}
