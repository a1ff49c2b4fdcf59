import type { Cancel, Millis, Timers } from "../../base/mod.ts";
import type { DataDir } from "../../cluster/storage/mod.ts";
import type { Logger } from "../../base/telemetry/mod.ts";

/** The first feature version whose programs read the newest format of data directories. */
const FEATURE_VERSION = 2;
const INTERVAL_MS: Millis = 200;
const RETRY_MS: Millis = 60_000;

export type RaiseFormatOptions = {
  readonly dir: Pick<DataDir, "raiseFormat">;
  /** The cluster's feature version. */
  readonly featureVersion: () => number;
  readonly timers: Timers;
  readonly logger: Logger;
};

/**
 * Raises the format of the directory once the cluster cannot go back to an older version. Returns a
 * function that stops waiting; call it before closing the directory.
 */
export function raiseFormatWithCluster(
  { dir, featureVersion, timers, logger }: RaiseFormatOptions,
): () => Promise<void> {
  let cancel: Cancel = () => {};
  let raising: Promise<void> | undefined;
  const check = () => {
    if (featureVersion() < FEATURE_VERSION) cancel = timers.after(INTERVAL_MS, check);
    else {
      raising = dir.raiseFormat().catch((error) => {
        // The old format works too, so a full disk does not stop the node.
        logger.warn("cannot raise the format of the data directory; retrying", {
          error: `${error}`,
        });
        cancel = timers.after(RETRY_MS, check);
      });
    }
  };
  check();
  return async () => {
    await raising;
    cancel();
  };
}
