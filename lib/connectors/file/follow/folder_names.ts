import type { Clock } from "../../../base/mod.ts";
import { type FileState, isSameState } from "../../../steps/files/open_file.ts";
import { isFolderSettled } from "../folder_listings.ts";
import { listEntries } from "../moved_file.ts";

type Listing = {
  readonly folder: string;
  readonly state: FileState;
  readonly entries: readonly Deno.DirEntry[];
};

/** Lists the folder of a log. It keeps the last listing, since thousands of logs can share a folder. */
export class FolderNames {
  #last: Listing | undefined;

  constructor(private readonly clock: Clock) {}

  /** `state` is that of the folder now. */
  async list(folder: string, state: FileState): Promise<readonly Deno.DirEntry[]> {
    if (this.#last?.folder === folder && isSameState(this.#last.state, state)) {
      return this.#last.entries;
    }
    const isSettled = isFolderSettled(state, this.clock.wall());
    const entries = await listEntries(folder);
    if (isSettled) this.#last = { folder, state, entries };
    return entries;
  }
}
