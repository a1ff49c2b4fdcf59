import type { Clock } from "../../base/mod.ts";
import { type FileState, isMissing, isSameState, readState } from "../../steps/files/open_file.ts";
import { FOLDER_SETTLE_MS } from "./file_pattern.ts";

/** Lists the files of a folder. It keeps the last listing, since thousands of logs can share a folder. */
export class FolderNames {
  #last:
    | { readonly folder: string; readonly state: FileState; readonly names: string[] }
    | undefined;

  constructor(private readonly clock: Clock) {}

  async list(folder: string): Promise<readonly string[]> {
    const state = await readState(folder);
    if (state === undefined) return [];
    if (this.#last?.folder === folder && isSameState(this.#last.state, state)) {
      return this.#last.names;
    }
    const isSettled = this.clock.wall() - state.changedMs > FOLDER_SETTLE_MS;
    const names: string[] = [];
    try {
      for await (const { name, isFile } of Deno.readDir(folder)) if (isFile) names.push(name);
    } catch (error) {
      if (!isMissing(error)) throw error;
    }
    if (isSettled) this.#last = { folder, state, names };
    return names;
  }
}
