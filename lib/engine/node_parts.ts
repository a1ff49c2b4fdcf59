import type { NodeId } from "../base/mod.ts";
import type { RecordBuffer } from "./buffer/mod.ts";
import type { ControlPlane } from "../cluster/node/api.ts";
import type { RecordStore } from "../cluster/storage/mod.ts";
import type { LogEnv } from "../base/telemetry/mod.ts";

/** What the parts of ownership and copies use of their node. */
export type NodeParts = LogEnv & {
  readonly nodeId: NodeId;
  readonly plane: ControlPlane;
  readonly buffer: RecordBuffer;
  readonly store: RecordStore;
};
