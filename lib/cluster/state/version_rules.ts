/**
 * The rules in which the feature versions differ. A log can have entries of any version, and every node must apply
 * them as their release did. So the rules of a released version never change.
 */
import { VERSION_7_RULES } from "./sources/version_7_workers.ts";
import { WORKER_RULES, type WorkerRules } from "./sources/worker_ownership.ts";

export type VersionRules = {
  /** A partition keeps the revision of its first claim or last reset. */
  readonly keepsResets: boolean;
  /** Nodes report their starts and stops. Without that, any node can be absent. */
  readonly hasPresences: boolean;
  /** The deletion of a pipeline ends the partitions of its built-in sources, and removes its witnesses. */
  readonly endsDeletedSources: boolean;
  /** See `SourceTables`. */
  readonly reopensReleased: boolean;
  /** A member of a group commits only its own partitions. */
  readonly checksCommitOwner: boolean;
  /** The state notes since when the `Idempotency-Key` of a request depends on its content. */
  readonly hasContentKeys: boolean;
  /** A new token can replace an expired one. */
  readonly evictsExpiredTokens: boolean;
  /** The time of the state goes back with the leader's clock. */
  readonly followsClock: boolean;
  /** A pipeline has the revision of its creation. */
  readonly hasCreationRevisions: boolean;
  /** The state has the time of each pipeline's last record. */
  readonly hasLastRecordTimes: boolean;
  readonly workers: WorkerRules;
};

export function rulesOf(version: number): VersionRules {
  return {
    keepsResets: version >= 4,
    hasPresences: version >= 4,
    endsDeletedSources: version >= 4,
    reopensReleased: version >= 5,
    checksCommitOwner: version >= 5,
    hasContentKeys: version >= 6,
    evictsExpiredTokens: version >= 6,
    followsClock: version >= 6,
    hasCreationRevisions: version >= 6,
    hasLastRecordTimes: version >= 8,
    workers: version >= 8 ? WORKER_RULES : VERSION_7_RULES,
  };
}
