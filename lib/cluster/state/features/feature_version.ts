/**
 * During an upgrade, the members of a cluster run different versions. The cluster has a feature version:
 * the highest that all members support. It never goes back.
 *
 * A release that writes anything which older versions cannot read (a command, a field, a record of a
 * snapshot, a message between nodes) increments `FEATURE_VERSION`. It writes that only once
 * `ReplicatedState.featureVersion` has reached the new value.
 */
import { ConveyorError } from "../../../base/mod.ts";
import type { Command, CommandType } from "../command.ts";

/**
 * The feature version that this program supports.
 *
 * 2: the positions of the `kafka` source have the id of their topic; data directories have format 2.
 * 3: copies of records and dead letters; positions of files beside their waiting records.
 * 4: steps, options and functions with `since: 4`; starts and stops of nodes, and the comparison of copies.
 * 5: records of built-in sources are stored with their types and positions, and are copied; notices;
 *    members of a group commit only their own partitions;
 *    removals of nodes that never started; stamps of disks.
 * 6: steps, options and functions with `since: 6`; receipts and adoptions in the record store;
 *    removals that keep all records; retention; the time of the state follows the leader's clock;
 *    the revision at which a pipeline was created; fences by registration, and revoke timeouts.
 * 7: the plan of all partitions; workers; siblings of a registration; options with `since: 7`.
 * 8: a worker's records are on two voters; nodes report their load; losses, alerts and the time of the last record;
 *    pauses of partitions.
 * 9: options with `since: 9`; the position of a source notes which tables have a masked field.
 */
export const FEATURE_VERSION = 9;

export const COPIES_VERSION = 3;

/** Dead letters and their replays are stored with their place in the pipeline. */
export const PLACES_VERSION = 4;

/** Nodes report their starts and stops, and compare their copies. */
export const PRESENCE_VERSION = 4;

/** A partition keeps the revision of its first claim or last reset. */
export const RESETS_VERSION = 4;

/** Records of built-in sources are stored with their types and positions, and are copied. */
export const ANNOTATIONS_VERSION = 5;

/** `exactlyOnce` knows parts by their content, and sources can go back to a restored database. */
export const REWINDS_VERSION = 5;

/** The state has notices of vanished input. */
export const NOTICES_VERSION = 5;

/** A member of a group commits only its own partitions. */
export const OWNED_COMMITS_VERSION = 5;

/** The removal of a node that never started does not raise `removalCount`. */
export const UNSTARTED_VERSION = 5;

/** The state has the last stamp of each record store. */
export const STAMPS_VERSION = 5;

/** The `Idempotency-Key` of a request depends on its content. The state has the time of that change. */
export const CONTENT_KEYS_VERSION = 6;

/** A stop stores what the stages have answered for waiting records. */
export const RECEIPTS_VERSION = 6;

/** A node remembers which dead letters of a removed one it has adopted. */
export const ADOPTIONS_VERSION = 6;

/** A removal without `--force` is checked again when it is applied. */
export const SAFE_REMOVALS_VERSION = 6;

/** Unused offsets and expired tokens are removed. */
export const RETENTION_VERSION = 6;

/** The time of the state goes back with the leader's clock. */
export const CORRECTED_TIME_VERSION = 6;

/** A pipeline and its ledgers have the revision of its creation. */
export const CREATION_REVISIONS_VERSION = 6;

/** The leader plans the owners of all partitions, and an owner can claim its partition for another node. */
export const BALANCE_VERSION = 7;

/** Nodes report their load and what they cannot run, and count their crashes. Workers hand over their history. */
export const LOAD_VERSION = 8;

/** The state has the losses of steps, open alerts, and the time of each pipeline's last record. */
export const PROBLEMS_VERSION = 8;

/** A pause can be for one partition. */
export const PARTITION_PAUSES_VERSION = 8;

/** Commands can name a registration, and members of a group can have a revoke timeout. */
export const FENCING_VERSION = 6;

/** Members can be workers. */
export const WORKERS_VERSION = 7;

/** A worker's disk does not count: all that it has is on two voters. */
export const TWO_VOTERS_VERSION = 8;

/** A forwarded registration names the services that it does not suspend. */
export const SIBLINGS_VERSION = 7;

/** The feature version of a new cluster until its leader raises it. */
export const FIRST_FEATURE_VERSION = 1;

/** Commands that were added after the first feature version, with their own. */
const INTRODUCED_IN: Readonly<Partial<Record<CommandType, number>>> = {
  set_copies: COPIES_VERSION,
  report_presence: PRESENCE_VERSION,
  stamp_disk: STAMPS_VERSION,
  enroll_worker: WORKERS_VERSION,
  confirm_worker: WORKERS_VERSION,
  count_repeats: WORKERS_VERSION,
  add_notice: NOTICES_VERSION,
  dismiss_notices: NOTICES_VERSION,
  age_state: RETENTION_VERSION,
  delete_group_offsets: RETENTION_VERSION,
  retire_partitions: RETENTION_VERSION,
  evict_member: FENCING_VERSION,
  keep_losses: PROBLEMS_VERSION,
  dismiss_losses: PROBLEMS_VERSION,
  update_alerts: PROBLEMS_VERSION,
};

/** Throws ConveyorError `failed_precondition` if some members may not know the command. */
export function checkFeature(command: Command, clusterVersion: number): void {
  requireFeatureVersion(findNeededVersion(command), clusterVersion);
}

function findNeededVersion(command: Command): number {
  if (command.type === "pause_pipeline" && command.only) return PARTITION_PAUSES_VERSION;
  if (hasFence(command)) return FENCING_VERSION;
  return INTRODUCED_IN[command.type] ?? FIRST_FEATURE_VERSION;
}

function hasFence(command: Command): boolean {
  if (command.type === "join_group") return command.fencing !== undefined;
  const isCheckpoint = command.type === "save_checkpoint" || command.type === "delete_checkpoint";
  return isCheckpoint && command.registrationId !== undefined;
}

export function requireFeatureVersion(needed: number, clusterVersion: number): void {
  if (needed <= clusterVersion) return;
  throw new ConveyorError(
    "failed_precondition",
    `this needs feature version ${needed}, but the cluster has ${clusterVersion}: upgrade all nodes first`,
  );
}

export function describeNewerFeatures(version: number): string {
  return `the cluster has feature version ${version}, but this program supports ${FEATURE_VERSION}; ` +
    "use a newer version of the program";
}
