/**
 * During an upgrade, the members of a cluster run different versions. The cluster has a feature version:
 * the highest that all members support. It never goes back.
 *
 * A release that writes anything which older versions cannot read (a command, a field, a record of a
 * snapshot, a message between nodes) increments `FEATURE_VERSION`. It writes that only once
 * `ReplicatedState.featureVersion` has reached the new value.
 */
import { ConveyorError } from "../../../base/mod.ts";

/**
 * The feature version that this program supports.
 *
 * 9: jobs; options with `since: 9`; the position of a source notes which tables have a masked field.
 */
export const FEATURE_VERSION = 9;

/** The lowest version at which this program runs a cluster. Below it, the program only applies the log, and raises the version. */
export const WORKING_VERSION = 8;

/** The feature version of a new cluster until its leader raises it. */
export const FIRST_FEATURE_VERSION = 1;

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
