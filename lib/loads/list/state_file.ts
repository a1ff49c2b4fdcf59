/** The file that says what a source of a job loads from where to where, and where its list is. */

import { join } from "../../base/paths/mod.ts";
import * as z from "zod";
import { FatalError, messageOf } from "../../base/mod.ts";
import { saveFile } from "../../cluster/storage/mod.ts";
import { LOAD, type Load, loadIdOf, type ResumePoint } from "../../steps/mod.ts";
import { readIfPresent } from "./kept_types.ts";

const ROUTE = z.object({
  /** FROM and TO, in words without a secret. */
  from: z.string(),
  to: z.string(),
  /** The same with absolute paths. */
  resolved: z.object({ from: z.string(), to: z.string() }).optional(),
  /** The pattern for the files of a folder, which can be empty in a later run. */
  pattern: z.string().optional(),
  /** Set from the start of `--from-start` to its plan. */
  isRestarting: z.literal(true).optional(),
});

/** The state file of 0.6.0. The positions are in the stores of a node, beside that file. */
const VERSION_1 = ROUTE.extend({
  v: z.literal(1),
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

const WITH_LIST = ROUTE.extend({
  v: z.literal([2, 3]),
  /** The id of the list of loads. */
  list: z.string(),
  /** Set by `once --from-start` of 0.7.0, which has kept positions since. */
  isTakenOver: z.literal(true).optional(),
  /** The list itself, if the target cannot keep it. */
  loads: z.array(LOAD).readonly().optional(),
  /** The files of the list after the last run, in their order, with the start of their digests. After a restore, it gives the order of the lost files, and names those that are gone. */
  files: z.array(z.tuple([z.string(), z.string()]).readonly()).readonly(),
  /** The `replays` of the entries that have some. A backup from before a replay lacks rows, whose dead letters are gone. */
  replays: z.record(z.string(), z.number()),
  /** The dead letters that all runs have added. It is below that of the list only after a restore of the directory. */
  deadCount: z.number().default(0),
  /** Since version 3. Set if `loads` includes the records that wait in the directory: the number of the last one. */
  storedUpTo: z.string().regex(/^\d+$/).optional(),
});

const STATE = z.discriminatedUnion("v", [VERSION_1, WITH_LIST]);

export type Route = Readonly<z.output<typeof ROUTE>>;
export type EarlierState = Readonly<z.output<typeof VERSION_1>>;
export type ListState = Readonly<z.output<typeof WITH_LIST>>;

export function statePathOf(dataDir: string, pipelineId: string, stageId: string): string {
  const source = `${pipelineId}/${stageId}`;
  return join(
    dataDir,
    source === "copy/from" ? "copy.json" : `loads-${loadIdOf("list", source)}.json`,
  );
}

/** Undefined before the first run. Throws FatalError. */
export async function readState(path: string): Promise<ListState | EarlierState | undefined> {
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
export async function writeState(path: string, state: ListState | EarlierState): Promise<void> {
  try {
    await saveFile(path, [new TextEncoder().encode(JSON.stringify(state))]);
  } catch (error) {
    throw new FatalError(`cannot write ${path}: ${messageOf(error)}`);
  }
}

/** Returns the position of a record, which has the entries that have changed since the state was written. */
export function encodePosition(loads: readonly Load[]): Uint8Array {
  return new TextEncoder().encode(JSON.stringify({ loads }));
}

/** Undefined for a position of a release that had no list. */
export function decodePosition(position: Uint8Array): Load[] | undefined {
  const text = new TextDecoder().decode(position);
  if (text === "") return [];
  return text.startsWith('{"loads":[') ? z.array(LOAD).parse(JSON.parse(text).loads) : undefined;
}

/** Adds what the last stored record says, if it is newer than the state. */
export function withPosition(state: ListState, last: ResumePoint | undefined): ListState {
  const { loads = [], storedUpTo } = state;
  if (storedUpTo === undefined || last === undefined || last.sequence <= BigInt(storedUpTo)) {
    return state;
  }
  return { ...state, loads: [...loads, ...decodePosition(last.position) ?? []] };
}
