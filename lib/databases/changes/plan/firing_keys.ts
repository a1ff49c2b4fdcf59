/** Finds the foreign keys of a target that would refuse the first read, if its role cannot turn them off. */
import type { FiringKeys } from "../../../steps/capabilities/mirror_ports.ts";
import { listNames } from "../selection.ts";
import { hasRows, hasRowsIn } from "../target_rows.ts";
import { hasRowWith, type Obstacle, type PlannedMirror, type TablePair } from "./planned_mirror.ts";

export type FiringTable = TablePair & FiringKeys;
type ForeignKey = FiringKeys["keys"][number];

/** The tables are those of one sink, in the order in which they are read. */
export async function planFiringKeys(
  mirror: PlannedMirror,
  tables: readonly FiringTable[],
): Promise<Obstacle[]> {
  const replaces = mirror.targetRows === "replace";
  const isFilled = ({ table, copy }: TablePair): Promise<boolean> => hasRows(table.shape, copy);
  const found: (ForeignKey & { readonly sqlName: string; readonly isCertain: boolean })[] = [];
  for (const [at, child] of tables.entries()) {
    for (const key of child.keys) {
      const parent = tables.find(({ tableId }) => tableId === key.parentId);
      if (parent === undefined) continue;
      const isParentFirst = tables.indexOf(parent) < at;
      // The parent is emptied while the old rows of the child still refer to it.
      const isInTheWay = isParentFirst && replaces && await isFilled(child) &&
        await isFilled(parent);
      if (isParentFirst && !isInTheWay) continue;
      const isCertain = isInTheWay ||
        ((replaces || !await isFilled(parent)) && await refersAhead(mirror, child, key));
      found.push({ ...key, sqlName: child.copy.table, isCertain });
    }
  }
  if (found.length === 0) return [];
  const names = listNames([...new Map(found.map((it) => [it.sqlName, it])).values()]);
  const join = (part: "drop" | "restore"): string => found.map((it) => it[part]).join("; ");
  const text =
    `foreign keys of ${names} can refuse the first read, and the sink's role cannot turn them off; ` +
    `run \`${tables[0]?.grant}\`, or else run \`${join("drop")}\` now, ` +
    `and \`${join("restore")}\` when the application has stopped`;
  return [{ text, isCertain: found.some((it) => it.isCertain) }];
}

/** Whether a row of the source refers to one that can be read after it. */
async function refersAhead(
  { reader }: PlannedMirror,
  { table, copy, tableId }: FiringTable,
  key: ForeignKey,
): Promise<boolean> {
  if (table.shape.key.length === 0) return await hasRowsIn(reader, table.sqlName, []);
  const { names } = await copy.find();
  const inSource = (columns: readonly string[]): string[] =>
    columns.flatMap((column) => names.entries().find(([, it]) => it === column)?.[0] ?? []);
  const columns = inSource(key.columns);
  if (columns.length < key.columns.length) return false;
  const isToOwnKey = key.parentId === tableId && columns.length === 1 &&
    inSource(key.parentColumns).join() === table.shape.key.join();
  if (!isToOwnKey) {
    return await hasRowWith(reader, table, columns, (values) => !values.includes("null"));
  }
  // Rows are read in the order of their key, which is known here only for numbers.
  const isAhead = ([parent, own]: readonly string[]): boolean =>
    parent !== "null" && !(Number(parent) <= Number(own));
  return await hasRowWith(reader, table, [...columns, ...table.shape.key], isAhead);
}
