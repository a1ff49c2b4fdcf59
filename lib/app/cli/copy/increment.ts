/** Runs a copy that continues where its last run has ended. */
import { FatalError } from "../../../base/mod.ts";
import type { JobGuard } from "../../jobs/mod.ts";
import type { Invocation } from "../command.ts";
import { CommandError, EXIT } from "../errors.ts";
import type { Io } from "../io.ts";
import { type GuardOptions, IncrementGuard } from "./increment_guard.ts";
import { readIncrementState } from "./increment_state.ts";

export type RunCopy = (invocation: Invocation, io: Io, guard?: JobGuard) => Promise<number>;

/** Returns the pattern by which an earlier run has read its folder. */
export async function findEarlierPattern(
  { dataDir, flagValues }: Invocation,
): Promise<string | undefined> {
  if (dataDir === undefined || flagValues.has("from-start")) return undefined;
  try {
    return (await readIncrementState(dataDir))?.pattern;
  } catch (error) {
    throw error instanceof FatalError ? new CommandError(error.message) : error;
  }
}

/** Returns the exit code. */
export async function runIncrement(
  invocation: Invocation,
  io: Io,
  given: Omit<GuardOptions, "isFromStart" | "isDryRun">,
  runCopy: RunCopy,
): Promise<number> {
  const { flagValues } = invocation;
  const options = { ...given, isFromStart: flagValues.has("from-start") };
  const dryRun = (io: Io): Promise<number> => {
    // With the data directory, it would deliver the records that wait there.
    const dry = { dataDir: undefined, flagValues: new Map(flagValues).set("dry-run", []) };
    return runCopy(
      { ...invocation, ...dry },
      io,
      new IncrementGuard({ ...options, isDryRun: true }),
    );
  };
  if (flagValues.has("dry-run")) return await dryRun(io);
  // A refusal after the offsets are gone would leave no way to continue.
  if (options.isFromStart && !flagValues.has("replay")) {
    const messages: string[] = [];
    const code = await dryRun({ ...io, out: () => {}, err: (text) => void messages.push(text) });
    if (code !== EXIT.ok) {
      io.err(`${messages.join("")}${given.dataDir} is unchanged\n`);
      return code;
    }
  }
  return await runCopy(invocation, io, new IncrementGuard({ ...options, isDryRun: false }));
}
