import type { FatalError, Millis, NodeLimits, Rng, Timing } from "../../base/mod.ts";
import type { IdentityStore, LogStore, SnapshotStore } from "../storage/mod.ts";
import type { BasicLogger, Tracing } from "../../base/telemetry/mod.ts";
import type { RaftPort } from "../transport/mod.ts";
import type { ClusterBackup } from "./api.ts";
import type { EffectProbe } from "./consensus/raft_driver.ts";
import type { RetentionSettings } from "./retention/retention_manager.ts";

export type ClusterSettings = {
  readonly electionTimeout: Millis;
  readonly heartbeatInterval: Millis;
  /** Applied entries between two snapshots. */
  readonly snapshotInterval: number;
};

export type NodeOptions = Timing & {
  readonly stores: {
    readonly identity: IdentityStore;
    readonly log: LogStore;
    readonly snapshots: SnapshotStore;
  };
  readonly port: RaftPort;
  /** Raft addresses of the other members, for a node that does not belong to a cluster yet. */
  readonly peers: readonly string[];
  /** A worker shows that it has the same admin token. Undefined if authentication is off. */
  readonly adminTokenHash?: () => string | undefined;
  /** For a data directory that was restored from a backup. */
  readonly backup?: ClusterBackup | undefined;
  readonly settings: ClusterSettings;
  readonly rng: Rng;
  readonly logger: BasicLogger;
  /** The node has failed. The caller has to end the process. */
  readonly onFatal: (error: FatalError) => void;
  /** This node was removed from its cluster. The caller has to stop it. */
  readonly onRemoved?: (message: string) => void;
  /** The formation of the cluster waits for the members that `report` names. */
  readonly onMissingPeers?: (report: string) => void;
  /** Aborts the formation of a cluster. */
  readonly signal: AbortSignal;
  /** Maximum memory size of the replicated state; unlimited by default. */
  readonly maxStateBytes?: number;
  /** Without it, groups and tokens do not age while this node is the leader. */
  readonly retention?: RetentionSettings;
  /** How long an owner may be silent (`records.owner_timeout_secs`). */
  readonly ownerTimeoutMs?: Millis;
  /** Undefined if tracing is disabled. */
  readonly tracing?: Tracing | undefined;
  /** For tests; `NODE_LIMITS` by default. */
  readonly limits?: NodeLimits;
  /** For the simulator. */
  readonly probe?: EffectProbe;
};
