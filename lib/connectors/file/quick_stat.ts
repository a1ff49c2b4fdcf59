import { statfsSync } from "node:fs";
import { type FileInfo, readState, readStateSync } from "../../formats/files/open_file.ts";

/** ext2 to ext4, XFS, Btrfs, ZFS, F2FS, tmpfs and overlayfs, as `statfs` of Linux names them. */
const LOCAL_TYPES: ReadonlySet<number> = new Set([
  0xef53,
  0x58465342,
  0x9123683e,
  0x2fc12fc1,
  0xf2f52010,
  0x01021994,
  0x794c7630,
]);

/** A folder of this size has about 30,000 entries. */
const QUICK_FOLDER_BYTES = 1_024 * 1_024;

/**
 * Polls files. A synchronous call takes a fifth of the CPU, but a file server that hangs would stop the node.
 * So it is used only for files that were last seen on a local file system.
 */
export class QuickStat {
  readonly #isLocal = new Map<number, boolean>();

  isLocal(near: FileInfo | undefined): boolean {
    return near !== undefined && this.#isLocal.get(near.device) === true;
  }

  /** `near` is an earlier state of the file, or of its folder. */
  async read(path: string, near: FileInfo | undefined): Promise<FileInfo | undefined> {
    if (this.isLocal(near)) return readStateSync(path);
    const info = await readState(path);
    if (info && !this.#isLocal.has(info.device)) {
      this.#isLocal.set(info.device, isOnLocalDisk(path));
    }
    return info;
  }

  /** An asynchronous listing takes a turn of the event loop for each entry, during which a busy log rotates again. */
  async list(folder: string, state: FileInfo | undefined): Promise<Deno.DirEntry[]> {
    const isQuick = this.isLocal(state) && (state?.size ?? 0) <= QUICK_FOLDER_BYTES;
    return isQuick ? [...Deno.readDirSync(folder)] : await Array.fromAsync(Deno.readDir(folder));
  }
}

function isOnLocalDisk(path: string): boolean {
  try {
    return LOCAL_TYPES.has(statfsSync(path).type);
  } catch {
    return false;
  }
}
