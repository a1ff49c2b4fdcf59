import type { Clock } from "../../../base/mod.ts";
import { type FileState, isSameState } from "../../../steps/files/open_file.ts";
import { isFolderSettled } from "../folder_listings.ts";
import { listFiles } from "../moved_file.ts";

type Listing = { readonly folder: string; readonly state: FileState; readonly names: string[] };

/** Lists the files of a folder. It keeps the last listing, since thousands of logs can share a folder. */
export class FolderNames {
  #last: Listing | undefined;

  constructor(private readonly clock: Clock) {}

  /** `state` is that of the folder now. */
  async list(folder: string, state: FileState): Promise<readonly string[]> {
    if (this.#last?.folder === folder && isSameState(this.#last.state, state)) {
      return this.#last.names;
    }
    const isSettled = isFolderSettled(state, this.clock.wall());
    const names = await listFiles(folder);
    if (isSettled) this.#last = { folder, state, names };
    return names;
  }
}
