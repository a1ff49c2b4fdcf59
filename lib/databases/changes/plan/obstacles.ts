/** Compares all tables of a mirror with their copies, and lists what is in the way. It writes nothing. */
import type { TargetObstacle } from "../../../steps/capabilities/mirror_ports.ts";
import { hasRowsIn, refuseRows } from "../target_rows.ts";
import { type FiringTable, planFiringKeys } from "./firing_keys.ts";
import { hasRowWith, type Obstacle, type PlannedMirror, type TablePair } from "./planned_mirror.ts";

/** A missing column whose first rows are all null gets only a warning. */
const SEARCHED_ROWS = 100_000;

export async function findObstacles(mirror: PlannedMirror): Promise<Obstacle[]> {
  const obstacles: Obstacle[] = [];
  const firing: FiringTable[] = [];
  const misfits = new Set<string>();
  for (const pair of await pairsOf(mirror)) {
    // Such a copy need not get the source's rows, or its columns.
    if (pair.copy.obstacle !== undefined && !pair.copy.isDirect) continue;
    const plan = await pair.copy.plan();
    for (const it of plan.obstacles) {
      const isCertain = mirror.isNew && await isMet(mirror, pair, it);
      obstacles.push({ text: it.text, isCertain, shortcut: it.shortcut });
      if (isCertain) misfits.add(pair.table.sqlName);
    }
    if (plan.firing !== undefined) firing.push({ ...pair, ...plan.firing });
  }
  if (!mirror.isNew) return obstacles;
  // `refuse` advises `replace`, whose obstacles belong on the same list.
  const emptied = mirror.targetRows === "refuse"
    ? { ...mirror, targetRows: "replace" as const }
    : mirror;
  for (const tables of Map.groupBy(firing, ({ copy }) => copy.stageId).values()) {
    obstacles.push(...await planFiringKeys(emptied, tables));
  }
  const text = mirror.targetRows === "refuse" ? await refuseRows(mirror, misfits) : undefined;
  return text === undefined ? obstacles : [{ text, isCertain: true }, ...obstacles];
}

/** Describes each entry of `convert` that ends several of the obstacles. */
export function describeShortcuts(obstacles: readonly Obstacle[]): string[] {
  const shortcuts = obstacles.flatMap(({ shortcut }) => shortcut ?? []);
  return [...Map.groupBy(shortcuts, ({ entry }) => entry)]
    .filter(([, same]) => same.length > 1)
    .map(([entry, same]) =>
      `\`${entry}\` in the sink's convert ends ${same.length} of these obstacles, if ${
        same[0]?.condition
      }`
    );
}

/** Describes each key of a sink's `convert` that selects no column of any table. */
export async function findUnusedConversions(
  mirror: Pick<PlannedMirror, "tables" | "copies">,
): Promise<string[]> {
  const byStage = new Map<string, readonly string[]>();
  for (const { copy } of await pairsOf(mirror)) {
    const before = byStage.get(copy.stageId);
    if (before?.length === 0) continue;
    const unused = await copy.findUnused();
    byStage.set(copy.stageId, unused.filter((key) => before?.includes(key) ?? true));
  }
  return [...new Set([...byStage.values()].flat())]
    .map((key) =>
      `convert has ${key}, but the source has no such table.column or type; correct or remove it`
    );
}

async function pairsOf(
  { tables, copies }: Pick<PlannedMirror, "tables" | "copies">,
): Promise<TablePair[]> {
  const pairs: TablePair[] = [];
  for (const table of tables) {
    for (const copy of await copies.of(table)) {
      if (typeof copy !== "string") pairs.push({ table, copy });
    }
  }
  return pairs;
}

/** Whether the first read has a record that the obstacle stops. */
async function isMet(
  { reader, targetRows }: PlannedMirror,
  { table, copy }: TablePair,
  { stops, isWrong = () => true }: TargetObstacle,
): Promise<boolean> {
  if (stops === "records" && targetRows === "replace") return true;
  if (typeof stops === "string") return await hasRowsIn(reader, table.sqlName, table.shape.key);
  const names = [...copy.names].flatMap(([name, sent]) => stops.includes(sent) ? name : []);
  const hasValue = (values: readonly string[]): boolean =>
    values.some((it) => it !== "null" && isWrong(it));
  return table.shape.key.length > 0 &&
    await hasRowWith(reader, table, names, hasValue, SEARCHED_ROWS);
}
