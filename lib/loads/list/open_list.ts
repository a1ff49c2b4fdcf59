/** Finds the list of loads of a run. */
import { toSlashes } from "../../base/paths/mod.ts";
import { randomHex } from "../../base/system.ts";
import {
  type EarlierProgress,
  type Load,
  loadIdOf,
  LoadList,
  type LoadTable,
  PermanentError,
} from "../../steps/mod.ts";
import { convertEarlierRuns } from "./earlier_runs.ts";
import { type KeptList, type KeptListOptions, listFiles } from "./kept_list.ts";
import { isDatabase } from "../job/loaded_source.ts";
import { findOtherSide, fingerprintOf } from "./route.ts";

export type Convert = (earlier: EarlierProgress) => readonly Load[];

/** Sets the list of the journal, and writes nothing to it. Throws PermanentError. */
export async function openList(kept: KeptList, convert: Convert): Promise<void> {
  const { options, canBeInTarget } = kept;
  const { state, earlier, sink, isFromStart, dataDir, job: { clock } } = options;
  const id = idOf(kept);
  const wasInTarget = state !== undefined && state.loads === undefined && !isFromStart;
  // The table can belong to another role.
  const read = (table: LoadTable) =>
    table.read(id).catch((error: unknown) => {
      if (wasInTarget || !(error instanceof PermanentError)) throw error;
    });
  const found = wasInTarget || canBeInTarget ? await kept.withTable(read) : undefined;
  if (wasInTarget && found === undefined) {
    throw new PermanentError(
      `the list of loads of ${dataDir} is in the database of an earlier sink; keep that sink beside ` +
        "the new one for one run, or add --from-start",
    );
  }
  const stored = found ?? new Map<string, string>();
  const target = (sink?.config.get("table") ?? "").replaceAll("${record.metadata.table}", "*");
  // A list that leaves its target gets a new id, since the rows that stay there become outdated.
  const isLeaving = !canBeInTarget && state?.loads === undefined;
  const own = { id: isLeaving ? randomHex(16) : id, runId: randomHex(8), target, clock };
  const list = options.journal.list = new LoadList(own, stored, isFromStart);
  options.journal.isInTarget = canBeInTarget && (wasInTarget || stored.size > 0);
  if (isFromStart) return noteForgotten(kept, stored);
  if (stored.size > 0) await compareWithDirectory(kept);
  else {
    const converted = earlier && await convertEarlierRuns(kept, earlier, convert);
    for (const load of converted ?? state?.loads ?? []) list.put(respell(load, options));
  }
  kept.checkDeadLetters();
}

/** The files of another FROM are not missed. A damaged list is no obstacle, since `--from-start` is its remedy. */
function noteForgotten(kept: KeptList, stored: ReadonlyMap<string, string>): void {
  const { list, options: { state, route } } = kept;
  if (state !== undefined && findOtherSide(state, route) !== undefined) return;
  let loads = state?.loads;
  try {
    loads ??= new LoadList(list.options, stored, false).all();
  } catch (error) {
    if (!(error instanceof PermanentError)) throw error;
  }
  kept.forgotten = {
    loads: loads ?? [],
    files: [...state?.files ?? [], ...listFiles(loads ?? [])],
  };
}

async function compareWithDirectory(kept: KeptList): Promise<void> {
  const { list, options: { state, earlier, dataDir, job: { listener } } } = kept;
  for (const [id, replays] of Object.entries(state?.replays ?? {})) {
    const load = list.get(id);
    if (load !== undefined && (load.replays ?? 0) < replays) list.put({ ...reopen(load), replays });
  }
  if (state !== undefined || earlier !== undefined) return;
  const names = list.ofKind("target").map(({ name }) => name);
  const counts = await kept.withTable((table) => table.countRows(names, 1));
  // Removing both the directory and the rows is a way to start over.
  if (counts?.every((it) => it === 0)) list.clear();
  else {listener.onNote(
      `${dataDir} is new; the copy continues with the list of loads in the target`,
    );}
}

/** A cursor is not taken over by a new directory: the same command can mean another database, and a key makes reading again safe. */
function idOf({ options: { state, earlier, source, route } }: KeptList): string {
  if (state !== undefined) return state.list;
  if (earlier !== undefined) {
    const own = earlier.state === undefined ? ` ${source.stage.selector.serviceName}` : "";
    return loadIdOf("list", earlier.clusterId + own);
  }
  const isFound = source.reads === "files" && source.rules.checks === "refuse";
  return loadIdOf("list", isFound ? fingerprintOf(source, route) : randomHex(16));
}

/** The names of files begin with the folder of TO, which a later run can write in another way. On Windows, 0.7.0 has stored backslashes. */
function respell(load: Load, { state: listed, earlier, sink, route }: KeptListOptions): Load {
  const state = listed ?? earlier?.state;
  if (sink === undefined || isDatabase(sink) || state === undefined || state.to === route.to) {
    return load;
  }
  const [before = "", now = ""] = [state.to, route.to].map((to) =>
    toSlashes(to).replace(/[^/]*(\$\{.*)?$/s, "")
  );
  const rename = (stored: string): string => {
    const name = toSlashes(stored);
    return name.startsWith(before) ? now + name.slice(before.length) : name;
  };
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
