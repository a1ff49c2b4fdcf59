/** Warns of a full disk before the node refuses records. */
import { createProblem, MIB, type Problem, RECORD_LIMITS } from "../../base/mod.ts";
import type { RecordStore } from "../../cluster/storage/mod.ts";

export type DiskUsage = { readonly diskFreeBytes: number; readonly diskTotalBytes: number };

/** The store decides, since it can reuse the space of delivered records. */
export function findDiskProblems(
  store: Pick<RecordStore, "hasDiskSpace">,
  { diskFreeBytes, diskTotalBytes }: DiskUsage,
): Problem[] {
  const bytes = Math.min(RECORD_LIMITS.diskWarningBytes, diskTotalBytes / 16);
  if (diskTotalBytes === 0 || store.hasDiskSpace("records", bytes)) return [];
  const state = store.hasDiskSpace("records", 0) ? "will soon refuse" : "refuses";
  const text = `its disk has ${Math.floor(diskFreeBytes / MIB)} MiB free, so it ${state} records`;
  return [createProblem("disk_nearly_full", { text })];
}
