/** What `copy --data-dir` has copied from where to where, beside the offsets of its job. */
import { join } from "@std/path";
import * as z from "zod";
import { FatalError, messageOf } from "../../../base/mod.ts";
import { saveFile } from "../../../cluster/storage/mod.ts";
import { readIfPresent } from "../../jobs/mod.ts";

const FILE = "copy.json";

const TARGET = z.object({
  name: z.string(),
  /** The table or file is known to have had rows. */
  isFilled: z.boolean(),
  /** The last result of `JobSink.measure`. */
  size: z.number().optional(),
  runs: z.object({
    /** The id of the requests to `JobSink.countRuns`, and their last result. */
    id: z.string(),
    count: z.number(),
    /** The count after the last run that may have written rows. A backup with this count lacks none. */
    written: z.number(),
  }).optional(),
  /** Set until a run has noted its end. The target can then be ahead of `size` and `runs`. */
  isRunning: z.literal(true).optional(),
});

const CONTENT = z.object({ name: z.string(), version: z.number().optional(), digest: z.string() });

const STATE = z.object({
  v: z.literal(1),
  /** FROM and TO, in words without a secret. */
  from: z.string(),
  to: z.string(),
  /** The pattern for the files of a folder, which can be empty in a later run. */
  pattern: z.string().optional(),
  /** Set from the start of `--from-start` to its plan. Until then, the old offsets can be there without their targets. */
  isRestarting: z.literal(true).optional(),
  targets: z.array(TARGET),
  /** The objects of S3 that runs without a key have begun to load, with their versions. */
  versions: z.array(z.tuple([z.string(), z.number()])).optional(),
  /** The files and objects that runs without a key have begun to load, also those that are gone. */
  contents: z.array(CONTENT).optional(),
});

export type KnownTarget = Readonly<z.output<typeof TARGET>>;
export type IncrementState = Readonly<z.output<typeof STATE>>;

/** Undefined before the first run. Throws FatalError. */
export async function readIncrementState(dataDir: string): Promise<IncrementState | undefined> {
  const path = join(dataDir, FILE);
  const text = await readIfPresent(path);
  try {
    return text === undefined ? undefined : STATE.parse(JSON.parse(text));
  } catch {
    throw new FatalError(
      `${path} is damaged, or was written by a later version; restore it, or run with --from-start`,
    );
  }
}

/** Throws FatalError. */
export async function writeIncrementState(dataDir: string, state: IncrementState): Promise<void> {
  const path = join(dataDir, FILE);
  try {
    await saveFile(path, [new TextEncoder().encode(JSON.stringify(state))]);
  } catch (error) {
    throw new FatalError(`cannot write ${path}: ${messageOf(error)}`);
  }
}
