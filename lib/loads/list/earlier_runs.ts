/** Makes a list of loads of the positions that `copy` has kept in 0.6.0, and `once` up to 0.7.0. */

import { hash } from "node:crypto";
import { isExactlyOnce } from "../../model/pipeline/mod.ts";
import {
  type EarlierProgress,
  type Load,
  newTarget,
  PermanentError,
  typesLoadOf,
} from "../../steps/mod.ts";
import type { KeptList } from "./kept_list.ts";
import type { EarlierState } from "./state_file.ts";
import type { EarlierRuns } from "./stored_positions.ts";

/** Throws PermanentError. */
export async function convertEarlierRuns(
  kept: KeptList,
  earlier: EarlierRuns,
  convert: (earlier: EarlierProgress) => readonly Load[],
): Promise<Load[]> {
  const { needsStore, sink, source: { spec, sinks, isDirect } } = kept.options;
  const { from = "", contents: files = [], targets = [] } = earlier.state ?? {};
  const hasCounts = targets.some(({ runs }) => runs !== undefined);
  const tracked = hasCounts ? sink : sinks.find(isExactlyOnce);
  const progress = (tracked && await kept.withTable((it) => it.readProgress(spec.id), tracked)) ??
    new Map<string, string>();
  const points = withWritten(earlier, progress);
  const hasHeads = points.values().some(({ written }) => written !== undefined);
  // The heads of S3 count the bytes of all objects, so they name no place in one.
  const canRewind = hasHeads && !from.startsWith("s3://") && !needsStore;
  const standing = checkCounts(kept, targets, progress, canRewind);
  if (standing === "void") return [];
  const isRestored = standing === "restored";
  if (points.values().some(({ written = 0n, sequence }) => written > sequence)) {
    const effect = isDirect
      ? "rows that it has refused in its last batch can lack a dead letter"
      : "the rows of its last batches can arrive twice, also with exactlyOnce";
    kept.warn(
      isDirect ? "input_missed" : "records_sent_again",
      `the last run was killed; ${effect}`,
    );
  }
  const { paths, types } = earlier;
  const loads = convert({ paths, points: isDirect ? points : earlier.points, isRestored, files });
  const table = loads.find(({ kind }) => kind === "table")?.name.split(".").at(-1);
  const fixed = sink?.config.get("table")?.replace("${record.metadata.table}", (it) => table || it);
  // `once` has not noted its target.
  const assumed = fixed === undefined || fixed.includes("${") || loads.length === 0 ? [] : [fixed];
  const hasSkipped = kept.options.source.stage.config.get("since") === "latest";
  const known = earlier.state?.targets.map(({ name, isFilled, size, isRunning }) => ({
    ...newTarget(name),
    isFilled,
    size: needsStore || isRestored ? undefined : size,
    isRunning: hasCounts ? undefined : isRunning,
  })) ?? assumed.map((name) => ({ ...newTarget(name), isFilled: !hasSkipped }));
  return [
    ...known,
    ...types === undefined ? [] : [typesLoadOf(types)],
    ...loads.map((it) => it.kind === "table" ? { ...it, target: known[0]?.name } : it),
  ];
}

/** Whether the positions hold, only the heads in a restored target do, or neither. */
type Standing = "current" | "restored" | "void";

/** Compares the counts of runs. Throws PermanentError if the copy cannot continue after a restore. */
function checkCounts(
  kept: KeptList,
  targets: EarlierState["targets"],
  progress: ReadonlyMap<string, string>,
  canRewind: boolean,
): Standing {
  const { advice, options: { dataDir, source: { reads, rules: { key, checks } } } } = kept;
  let standing: Standing = "current";
  for (const { name, runs, isRunning } of targets) {
    if (runs === undefined) continue;
    const count = Number(
      progress.get(hash("sha256", `${runs.id} ${name}`, "hex").slice(0, 32)) ?? 0,
    );
    if (count < runs.written) {
      const problem =
        `table ${name} is in a database that lacks the last run, such as an older backup`;
      if (canRewind && count > 0 && key.length === 0) {
        kept.warn(
          "target_lost_rows",
          `${problem}; the rows that it lacks are loaded again, but replayed dead letters can be missing`,
        );
        standing = "restored";
      } else if (checks === "none") {
        kept.warn("target_lost_rows", `${problem}, so rows can be missing`);
      } else if (reads !== "files") return "void";
      else {
        throw new PermanentError(
          `${problem}; add --from-start to copy everything again, or ${advice.options.append} to write only what is new`,
        );
      }
    }
    if (count <= runs.count || key.length > 0 || isRunning) continue;
    throw new PermanentError(
      `table ${name} has had later runs, so the data directory is an older copy, and rows could ` +
        `arrive twice; restore the newest ${dataDir}, or empty the table and add --from-start`,
    );
  }
  return standing;
}

/** After `kill -9`, the heads of `exactlyOnce` can be ahead of the positions. After a restore, they are behind. */
function withWritten(
  { points, clusterId }: EarlierRuns,
  progress: ReadonlyMap<string, string>,
): EarlierProgress["points"] {
  const highest = new Map<string, bigint>();
  for (const head of progress.values().map((content) => JSON.parse(content))) {
    if (head.cluster === clusterId) {
      // `finished` also covers the dead letters after the last row.
      const numbers = [head.highest, head.finished ?? 0].map(BigInt);
      highest.set(`${head.partition} ${head.generation}`, numbers.reduce((a, b) => a > b ? a : b));
    }
  }
  return new Map(
    points.entries().map(([partition, point]) => {
      return [partition, { ...point, written: highest.get(`${partition} ${point.generation}`) }];
    }),
  );
}
