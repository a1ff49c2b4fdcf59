import { existsSync, rmSync, statSync } from "node:fs";
import { dirname } from "../../../base/paths/mod.ts";
import { RECORD_LIMITS } from "../../../base/mod.ts";
import { KvBatch, type KvMutation } from "../files/kv_batch.ts";
import { syncDirectory } from "../files/replace_file.ts";
import { FreePages } from "./free_pages.ts";
import { openPrivateKv } from "../files/private_kv.ts";

/**
 * Replaces a closed database that is mostly free pages with a copy of its entries. Deno KV never shrinks
 * its file, and SQLite's VACUUM needs all permissions. After a failure or crash the database is as it was.
 */
export async function shrinkDatabase(path: string): Promise<void> {
  const copy = `${path}.new`;
  const removeCopy = () => {
    for (const suffix of ["", "-wal", "-shm"]) rmSync(copy + suffix, { force: true });
  };
  removeCopy();
  if (!existsSync(path) || statSync(path).size < RECORD_LIMITS.shrinkMinFreeBytes) return;
  // A full disk must not prevent the start, and recovery reports a damaged database.
  const isCopied = await copyIfMostlyFree(path, copy).catch(() => false);
  // Closing removes a write-ahead log. One that is left would be applied to the wrong file.
  if (!isCopied || [path, copy].some((file) => existsSync(`${file}-wal`))) return removeCopy();
  await Deno.rename(copy, path);
  syncDirectory(dirname(path));
}

async function copyIfMostlyFree(path: string, copy: string): Promise<boolean> {
  const pages = new FreePages(path);
  try {
    using source = await Deno.openKv(path);
    const free = pages.reusableBytes();
    const used = statSync(path).size - free;
    const { shrinkMinFreeBytes, shrinkMaxUsedBytes } = RECORD_LIMITS;
    if (free < Math.max(used, shrinkMinFreeBytes) || used > shrinkMaxUsedBytes) return false;
    using target = await openPrivateKv(copy);
    const batch = new KvBatch(target);
    for await (const { key, value } of source.list({ prefix: [] })) {
      // Only a few values are not bytes: the format and counters.
      if (value instanceof Uint8Array) {
        await batch.addTogether([{ key: key as KvMutation["key"], value }]);
      } else await target.set(key, value);
    }
    await batch.commit();
    return true;
  } finally {
    pages.close();
  }
}
