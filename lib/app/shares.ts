/** Whether a node on Windows needs a network share. */
import type { Config } from "../base/config/mod.ts";
import { PACKAGE_DIR } from "../base/mod.ts";
import { isOnShare } from "../base/paths/mod.ts";
import { destinationOf } from "../formats/mod.ts";

export async function usesShare({ node, steps, tls, security }: Config): Promise<boolean> {
  const paths = [
    ".",
    PACKAGE_DIR,
    node.dataDir,
    node.pipelinesDir,
    ...steps.paths,
    ...Object.values(tls).flatMap((port) => [port?.cert, port?.key, port?.ca]),
    security.adminTokenFile,
    security.settingsFile,
  ].filter((path) => path !== undefined);
  return (await Promise.all(paths.map(destinationOf))).some(isOnShare);
}
