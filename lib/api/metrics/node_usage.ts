import { statfs } from "node:fs/promises";

/** What a node uses and has. */
export type NodeUsage = {
  /** Memory of the process. */
  readonly memoryBytes: number;
  /** Of the file system with the data directory; 0 if the system does not say. */
  readonly diskFreeBytes: number;
  readonly diskTotalBytes: number;
};

const UNKNOWN = { bsize: 0, bavail: 0, blocks: 0 };

export async function readNodeUsage(dataDir: string): Promise<NodeUsage> {
  const { bsize, bavail, blocks } = await statfs(dataDir).catch(() => UNKNOWN);
  return {
    memoryBytes: Deno.memoryUsage().rss,
    diskFreeBytes: bavail * bsize,
    diskTotalBytes: blocks * bsize,
  };
}
