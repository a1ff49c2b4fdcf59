/** Composes the part of a node that runs scheduled jobs. */
import type { NodeId } from "../base/mod.ts";
import type { Config } from "../base/config/mod.ts";
import { join, resolve } from "../base/paths/mod.ts";
import { randomHex } from "../base/system.ts";
import type { LogEnv } from "../base/telemetry/mod.ts";
import type { ControlPlane } from "../cluster/node/mod.ts";
import { FILE_NAMES } from "../cluster/storage/mod.ts";
import { Scheduler } from "../scheduler/mod.ts";
import type { AllowedFolders } from "../formats/mod.ts";
import { type Launcher, ProcessHost } from "./runs/mod.ts";

type Parts = LogEnv & {
  readonly nodeId: NodeId;
  readonly plane: ControlPlane;
  readonly launcher: Launcher;
  readonly files: AllowedFolders;
  readonly version: string;
};

/** A run is a cluster of its own, whose log is copied after each attempt. */
const OWN_CLUSTER = { secret: undefined, snapshotInterval: 100 } as const;

export function startScheduler(
  config: Config,
  { launcher, files, version, ...parts }: Parts,
): Scheduler {
  const { node, jobs, buffer, cluster, limits, retention, records, tls } = config;
  const host = new ProcessHost({
    launcher,
    clock: parts.clock,
    root: resolve(join(node.dataDir, FILE_NAMES.jobs)),
    limits: {
      version,
      files,
      config: { buffer, limits, retention, records, tls, cluster: { ...cluster, ...OWN_CLUSTER } },
    },
  });
  return new Scheduler({ ...parts, ...jobs, host, createAttemptId: () => randomHex(8) });
}
