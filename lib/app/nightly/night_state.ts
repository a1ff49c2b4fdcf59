/** The file `copy.json`, which says what a data directory copies from where to where. */
import { join } from "@std/path";
import * as z from "zod";
import { FatalError, messageOf } from "../../base/mod.ts";
import { saveFile } from "../../cluster/storage/mod.ts";
import { LOAD } from "../../steps/mod.ts";
import { readIfPresent } from "../jobs/mod.ts";

const FILE = "copy.json";

const ROUTE = z.object({
  /** FROM and TO, in words without a secret. */
  from: z.string(),
  to: z.string(),
  /** The same with absolute paths. */
  resolved: z.object({ from: z.string(), to: z.string() }).optional(),
  /** The pattern for the files of a folder, which can be empty in a later run. */
  pattern: z.string().optional(),
});

/** 0.6.0 keeps its positions in the stores of a node, beside this file. */
const VERSION_1 = ROUTE.extend({
  v: z.literal(1),
  /** Set from the start of `--from-start` to its plan. */
  isRestarting: z.literal(true).optional(),
  targets: z.array(z.object({
    name: z.string(),
    isFilled: z.boolean(),
    size: z.number().optional(),
    /** The count of runs in `conveyor_progress`: the last one, and that after the last run with rows. */
    runs: z.object({ id: z.string(), count: z.number(), written: z.number() }).optional(),
    isRunning: z.literal(true).optional(),
  })),
  contents: z.array(z.object({ name: z.string(), version: z.number().optional() })).optional(),
});

const VERSION_2 = ROUTE.extend({
  v: z.literal(2),
  /** The id of the list of loads. */
  list: z.string(),
  /** Set by `once --from-start`. The list lacks what that job has loaded since. */
  isTakenOver: z.literal(true).optional(),
  /** The list itself, if the target cannot keep it. */
  loads: z.array(LOAD).readonly().optional(),
  /** See `FileIncrement.listLastFiles`. After a restore, it gives the order of the lost files, and names those that are gone. */
  files: z.array(z.tuple([z.string(), z.string()]).readonly()).readonly(),
  /** The `replays` of the entries that have some. A backup from before a replay lacks rows, whose dead letters are gone. */
  replays: z.record(z.string(), z.number()),
  /** The dead letters that all runs have added. It is below that of the list only after a restore of the directory. */
  deadCount: z.number().default(0),
});

const STATE = z.discriminatedUnion("v", [VERSION_1, VERSION_2]);

export type Route = Readonly<z.output<typeof ROUTE>>;
export type EarlierState = Readonly<z.output<typeof VERSION_1>>;
export type NightState = Readonly<z.output<typeof VERSION_2>>;

/** Undefined before the first run. Throws FatalError. */
export async function readNightState(
  dataDir: string,
): Promise<NightState | EarlierState | undefined> {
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
export async function writeNightState(dataDir: string, state: NightState): Promise<void> {
  const path = join(dataDir, FILE);
  try {
    await saveFile(path, [new TextEncoder().encode(JSON.stringify(state))]);
  } catch (error) {
    throw new FatalError(`cannot write ${path}: ${messageOf(error)}`);
  }
}
