// Disks with little space.

import { statfsSync } from "node:fs";
import { run } from "../commands.ts";
import { needs } from "../needs/mod.ts";

/** Runs `body` with the directory of a small disk. */
export async function withSmallDisk(
  bytes: number,
  body: (dir: string) => Promise<void>,
): Promise<void> {
  await needs("mount");
  const dir = await Deno.makeTempDir({ prefix: "conveyor-disk-" });
  await run("mount", "-t", "tmpfs", "-o", `size=${bytes}`, "tmpfs", dir);
  try {
    await body(dir);
  } finally {
    await run("umount", dir);
    await Deno.remove(dir);
  }
}

/** Fills a disk up to `freeBytes`. Returns the file that takes the space. */
export async function fillDisk(dir: string, freeBytes = 0): Promise<string> {
  const filler = `${dir}/filler`;
  using file = await Deno.open(filler, { write: true, create: true });
  const block = new Uint8Array(64 * 1_024);
  try {
    // A disk that is full for a moment would stop a node that writes its log.
    for (;;) {
      const { bavail, bsize } = statfsSync(dir);
      const surplus = bavail * bsize - freeBytes;
      if (surplus <= 0) break;
      await file.write(block.subarray(0, surplus));
    }
  } catch {
    // The disk is full.
  }
  return filler;
}
