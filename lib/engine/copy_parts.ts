import type { Millis } from "../base/mod.ts";
import type { PushTo } from "./ownership/remote_push.ts";
import type { StoreParts } from "./store_parts.ts";
import type { Holders } from "./replication/nodes/holders.ts";
import type { NodeHealth } from "./replication/nodes/node_health.ts";
import type { NodeStart } from "./replication/nodes/node_start.ts";
import type { CopyPlacement } from "./replication/nodes/placement.ts";
import type { CopyStore } from "./replication/records/copy_store.ts";

/** What this node stores, and what it knows about the others. The other parts of `Replicator` build on it. */
export type CopyParts = StoreParts & {
  readonly start: NodeStart;
  readonly holders: Holders;
  readonly health: NodeHealth;
  readonly placement: CopyPlacement;
  readonly copyStore: CopyStore;
  readonly pushTo: PushTo;
  readonly ownerTimeoutMs: Millis;
};
