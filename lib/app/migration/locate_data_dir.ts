import { existsSync } from "node:fs";
import { basename, dirname, join } from "../../base/paths/mod.ts";
import { FILE_NAMES, RESTORED_BACKUP } from "../../cluster/storage/mod.ts";

/** The name of the data directory in the volume of the image and of the systemd unit. */
const SUBFOLDER = "node";

/** One of these is enough, so that a damaged directory is reported and not replaced by an empty one. */
const NODE_FILES: readonly string[] = [FILE_NAMES.identity, FILE_NAMES.log, RESTORED_BACKUP];

/**
 * Returns the directory that a node uses for the setting `node.data_dir`. Up to 0.6.0, the image and
 * the systemd unit kept the data in the root of their volume. It stays there: after a move, a
 * rollback would start an empty node.
 */
export function locateDataDir(configured: string): string {
  if (basename(configured) !== SUBFOLDER || hasNodeFiles(configured)) return configured;
  const volume = dirname(configured);
  return hasNodeFiles(volume) ? volume : configured;
}

function hasNodeFiles(folder: string): boolean {
  return NODE_FILES.some((name) => existsSync(join(folder, name)));
}
