import type { DeliveryLimits, Millis } from "../../../lib/base/mod.ts";
import type { Connect, RecordRouterOptions } from "../../../lib/engine/mod.ts";
import type { CrashCounter, RecordStore } from "../../../lib/cluster/storage/mod.ts";
import type { NodeProcess } from "../machine.ts";

/** What placement depends on, for one process. */
export type Host = {
  readonly prefersWorkers: boolean;
  readonly env: (name: string) => string | undefined;
  readonly readThreadTimes: () => { readonly cpuMs: Millis };
  readonly crashCounter: CrashCounter;
};

/** The settings, stores and services with which nodes deliver records. */
export type RecordEnvironment = {
  /** False for `records.balance: false`. */
  readonly movesPartitions?: boolean;
  readonly hostOf?: (process: NodeProcess) => Host;
  readonly buffer: RecordRouterOptions["settings"];
  readonly limits: Partial<DeliveryLimits>;
  readonly openStore: (process: NodeProcess) => RecordStore | Promise<RecordStore>;
  readonly connect: (process: NodeProcess) => Connect;
};
