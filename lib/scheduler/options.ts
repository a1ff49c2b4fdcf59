import type { Millis, NodeId } from "../base/mod.ts";
import type { LogEnv } from "../base/telemetry/mod.ts";
import type { ControlPlane } from "../cluster/node/api.ts";
import type { RunHost } from "./run_host.ts";

export type SchedulerOptions = LogEnv & {
  readonly nodeId: NodeId;
  readonly plane: Pick<
    ControlPlane,
    "localState" | "localMembers" | "leadership" | "propose" | "upload" | "status" | "watchState"
  >;
  readonly host: RunHost;
  readonly maxRuns: number;
  readonly leaseMs: Millis;
  /** Returns an id that no other attempt has had. */
  readonly createAttemptId: () => string;
};
