/** The option `targetRows`: the rows that the tables of a sink have before the mirror. */
import { PermanentError, StepUnavailableError } from "../../steps/step.ts";
import type { RowReader, TargetTable } from "../../steps/capabilities/mirror_ports.ts";
import type { MirroredTables } from "./mirrored_tables.ts";
import type { TargetRows } from "./options.ts";
import type { PlannedMirror } from "./plan/planned_mirror.ts";
import { hasKey, type LoggedTable, type Run } from "./ports.ts";
import { listNames } from "./selection.ts";

/** Returns the refusal of the copies that have rows. Those of the tables `misfits` need not be readable. */
export async function refuseRows(
  mirror: PlannedMirror,
  misfits: ReadonlySet<string>,
): Promise<string | undefined> {
  const filled: TargetTable[] = [];
  for (const table of mirror.tables) {
    const copies = knownCopies(table, await mirror.copies.of(table), "refuse");
    if (copies.length === 0) throw needsReplica("refuse");
    for (const copy of copies) {
      const onError = (error: Error) => !misfits.has(table.sqlName) && failCheck(copy, error);
      if (await hasRows(table.shape, copy).catch(onError)) filled.push(copy);
    }
  }
  if (filled.length === 0) return undefined;
  return `${describeFilled(filled)}, which \`targetRows: refuse\` does not allow; ` +
    "set `targetRows: replace` to delete these rows, or empty the tables";
}

/** Throws unless a `truncate` of each of `read` removes only the rows that its read replaces. */
export function checkReplaceable<T extends LoggedTable>(
  tables: MirroredTables<T>,
  read: readonly T[],
): Promise<void> {
  return tables.withCopies(async (copiesOf) => {
    for (const table of read) {
      if (!tables.hasCopies) throw needsReplica("replace");
      const copies = knownCopies(table, await copiesOf(table), "replace");
      const other = copies.find((it) => it.sharedWith !== undefined)?.sharedWith;
      if (other === undefined && !tables.isMerged(table)) continue;
      const writer = other === undefined ? "another table of the source" : `pipeline ${other}`;
      throw new PermanentError(
        `\`targetRows: replace\` cannot empty the copy of table ${table.sqlName}, since ${writer} ` +
          "writes to it too; give each a table of its own, or set `targetRows: keep`",
      );
    }
  });
}

/** Warns of the copies that have rows. A copy that cannot be read is the sink's to report. */
export async function warnOfTargetRows<T extends LoggedTable>(
  tables: MirroredTables<T>,
  targetRows: TargetRows | undefined,
  { context: { status } }: Run,
): Promise<void> {
  if (targetRows === "refuse" || targetRows === "replace") return;
  const filled: TargetTable[] = [];
  await tables.withCopies(async (copiesOf) => {
    for (const table of tables.catalog.tables) {
      for (const copy of await copiesOf(table)) {
        if (typeof copy === "string" || !table.key.every((it) => copy.names.has(it))) continue;
        if (!await hasRows(table, copy)) continue;
        filled.push(copy);
        const result = hasKey(table)
          ? "those that the source lacks stay"
          : "has no key, so they stay beside those that are read";
        tables.warn(table, `had rows in the sink before, and ${result}`);
      }
    }
  }).catch(() => {});
  if (targetRows === "keep" || filled.length === 0) return;
  status.report({
    kind: "warning",
    key: "target rows",
    text: `${describeFilled(filled)}; set \`targetRows: replace\` to delete these rows whenever ` +
      "a table is read, or `targetRows: keep` to accept them",
  });
}

function describeFilled(copies: readonly TargetTable[]): string {
  const names = [...new Set(copies.map(({ table }) => table))].map((sqlName) => ({ sqlName }));
  const noun = names.length === 1 ? "table" : "tables";
  return `the sink has rows from before the mirror in ${noun} ${listNames(names)}`;
}

function knownCopies(
  { sqlName }: Pick<LoggedTable, "sqlName">,
  copies: readonly (TargetTable | string)[],
  targetRows: TargetRows,
): TargetTable[] {
  return copies.map((copy) => {
    if (typeof copy !== "string") return copy;
    throw new PermanentError(
      `\`targetRows: ${targetRows}\` cannot find the copy of table ${sqlName}: ${copy}; ` +
        "correct that, or set `targetRows: keep`",
    );
  });
}

function needsReplica(targetRows: TargetRows): PermanentError {
  return new PermanentError(
    `\`targetRows: ${targetRows}\` needs a SQL sink with \`deletes: true\`; ` +
      "set that, or remove targetRows",
  );
}

/** Throws if that cannot be found out, as under row level security. */
export async function hasRows(
  table: Pick<LoggedTable, "key">,
  target: TargetTable,
): Promise<boolean> {
  const copy = await target.find();
  const key = table.key.flatMap((name) => copy.names.get(name) ?? []);
  return copy.exists && await copy.read((reader) => hasRowsIn(reader, copy.table, key));
}

export async function hasRowsIn(
  reader: RowReader,
  table: string,
  key: readonly string[],
): Promise<boolean> {
  const columns = await reader.columns(table);
  const [first] = columns.keys();
  if (first === undefined) return false;
  const hasOwnKey = key.length > 0 && key.every((name) => columns.has(name));
  const view = { table, key: hasOwnKey ? key : [first], columns: [] };
  try {
    return (await reader.list(view, {}, 1)).length > 0;
  } catch (error) {
    // Not every column can be sorted.
    if (hasOwnKey || reader.checksum === undefined) throw error;
    return (await reader.checksum({ ...view, key: [] }, {})).count > 0;
  }
}

function failCheck({ table, stageId }: TargetTable, error: Error): never {
  const message = `\`targetRows: refuse\` cannot check that table ${table} of stage ${stageId} ` +
    `is empty: ${error.message}`;
  throw error instanceof PermanentError
    ? new PermanentError(message)
    : new StepUnavailableError(message);
}
