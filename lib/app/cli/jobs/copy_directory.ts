/** Decides whether `once` may run the printed manifest of a copy in the data directory of that copy. */
import type { PipelineSpec } from "../../../model/pipeline/mod.ts";
import type { Invocation } from "../command.ts";
import { CommandError } from "../errors.ts";

/**
 * Throws CommandError if the job would find no offsets there, and repeat all rows. With `--from-start`, it returns a
 * function that gives the directory to the job. Call that after the run.
 */
export async function checkCopyDirectory(
  { dataDir, flagValues }: Invocation,
  specs: readonly PipelineSpec[],
): Promise<(() => Promise<void>) | undefined> {
  const isCopy = specs.some(({ id }) => id === "copy");
  if (dataDir === undefined || !isCopy || flagValues.has("replay")) return undefined;
  const { readNightState, writeNightState } = await import("../../nightly/mod.ts");
  const state = await readNightState(dataDir).catch(() => undefined);
  if (state?.v !== 2 || state.isTakenOver) return undefined;
  if (flagValues.has("from-start")) {
    return () => writeNightState(dataDir, { ...state, isTakenOver: true });
  }
  throw new CommandError(
    `${dataDir} belongs to a copy, whose list of loads once does not read; add --from-start to ` +
      "one run, and without a key, move the loaded files away before it",
  );
}
