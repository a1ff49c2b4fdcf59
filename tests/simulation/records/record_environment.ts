import type { DeliveryLimits } from "../../../lib/base/mod.ts";
import type { Connect, RecordRouterOptions } from "../../../lib/engine/mod.ts";
import type { RecordStore } from "../../../lib/cluster/storage/mod.ts";
import type { NodeProcess } from "../machine.ts";

/** The settings, stores and services with which nodes deliver records. */
export type RecordEnvironment = {
  /** False for `records.balance: false`. */
  readonly movesPartitions?: boolean;
  readonly buffer: RecordRouterOptions["settings"];
  readonly limits: Partial<DeliveryLimits>;
  readonly openStore: (process: NodeProcess) => RecordStore | Promise<RecordStore>;
  readonly connect: (process: NodeProcess) => Connect;
};
