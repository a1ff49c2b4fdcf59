/** Finds the list of loads of a run. */
import { FatalError } from "../../base/mod.ts";
import { randomHex } from "../../base/system.ts";
import { type EarlierProgress, type Load, loadIdOf, PermanentError } from "../../steps/mod.ts";
import { convertEarlierRuns, type EarlierRuns } from "./earlier_runs.ts";
import { LoadList } from "./load_list.ts";
import type { IncrementalRun } from "./night.ts";

export type Convert = (earlier: EarlierProgress) => readonly Load[];

/** Sets `night.list`, and writes nothing to it. Throws PermanentError. */
export async function openList(
  night: IncrementalRun,
  earlier: EarlierRuns | undefined,
  convert: Convert,
): Promise<void> {
  const { state, job: { clock, listener }, options: { isFromStart, target, dataDir } } = night;
  const id = idOf(night, earlier);
  const wasInTarget = state?.v === 2 && state.loads === undefined && !isFromStart;
  // The table can belong to another role.
  const stored = await night.withTable((table) =>
    table.read(id).catch((error: unknown) => {
      if (wasInTarget || !(error instanceof PermanentError)) throw error;
    })
  ) ?? new Map();
  const list = night.list = new LoadList(
    { id, runId: randomHex(8), target, clock },
    stored,
    isFromStart,
  );
  night.isInTarget = wasInTarget || stored.size > 0;
  if (isFromStart) return;
  if (stored.size === 0) {
    const converted = earlier &&
      await convertEarlierRuns(night, earlier, convert).catch(asPermanent);
    for (const load of converted ?? (state?.v === 2 ? state.loads : undefined) ?? []) {
      list.put(respell(load, night));
    }
  } else if (state?.v === 2) {
    for (const [id, replays] of Object.entries(state.replays)) {
      const load = list.get(id);
      if (load !== undefined && (load.replays ?? 0) < replays) {
        list.put({ ...reopen(load), replays });
      }
    }
  } else if (state === undefined) {
    const names = list.ofKind("target").map(({ name }) => name);
    const empty = await night.withTable((table) => table.findEmpty(names));
    // Removing both the directory and the rows is a way to start over.
    if (empty?.length === names.length) list.clear();
    else {
      listener.onNote(`${dataDir} is new; the copy continues with the list of loads in the target`);
    }
  }
  night.checkDeadLetters();
}

/** A cursor is not taken over by a new directory: the same command can mean another database, and a key makes reading again safe. */
function idOf(
  { state, options: { command, readsFiles, rules } }: IncrementalRun,
  earlier: EarlierRuns | undefined,
): string {
  if (state?.v === 2) return state.list;
  return loadIdOf(
    "list",
    earlier?.clusterId ?? (readsFiles && !rules.hasAppend ? command : randomHex(16)),
  );
}

/** The names of files begin with the folder of TO, which a later run can write in another way. */
function respell(load: Load, { state, options: { route, rules } }: IncrementalRun): Load {
  if (rules.isDatabase || state === undefined) return load;
  const [before = "", now = ""] = [state.to, route.to].map((to) =>
    to.replace(/[^/]*(\$\{.*)?$/s, "")
  );
  const rename = (name: string): string =>
    name.startsWith(before) ? now + name.slice(before.length) : name;
  if (load.kind === "table") return { ...load, target: load.target && rename(load.target) };
  return load.kind === "target"
    ? { ...load, id: loadIdOf("target", rename(load.name)), name: rename(load.name) }
    : load;
}

/** Has the rows read again that the entry takes for dead letters. */
function reopen(load: Load): Load {
  if (load.kind === "file") return { ...load, settled: 0, isComplete: false };
  return load.kind === "table" ? { ...load, position: undefined } : load;
}

function asPermanent(error: unknown): never {
  throw error instanceof FatalError ? new PermanentError(error.message) : error;
}
