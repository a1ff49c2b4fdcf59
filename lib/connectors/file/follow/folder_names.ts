import type { Clock } from "../../../base/mod.ts";
import { type FileInfo, isSameState } from "../../../formats/files/open_file.ts";
import { isFolderSettled } from "../folder_listings.ts";
import { withoutEntries } from "../moved_file.ts";
import type { QuickStat } from "../quick_stat.ts";

type Listing = {
  readonly folder: string;
  readonly state: FileInfo;
  readonly entries: readonly Deno.DirEntry[];
};

/** Lists the folder of a log. It keeps the last listing, since thousands of logs can share a folder. */
export class FolderNames {
  #last: Listing | undefined;

  constructor(private readonly clock: Clock, private readonly stat: QuickStat) {}

  /** `state` is that of the folder now. */
  async list(folder: string, state: FileInfo): Promise<readonly Deno.DirEntry[]> {
    if (this.#last?.folder === folder && isSameState(this.#last.state, state)) {
      return this.#last.entries;
    }
    const isSettled = isFolderSettled(state, this.clock.wall());
    const entries = await this.stat.list(folder, state).catch(withoutEntries);
    if (isSettled) this.#last = { folder, state, entries };
    return entries;
  }
}
