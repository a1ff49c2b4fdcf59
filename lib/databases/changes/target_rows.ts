/** The option `targetRows`: the rows that the tables of a sink have before the mirror. */
import { PermanentError, StepUnavailableError } from "../../steps/step.ts";
import type { TargetTable } from "../../steps/capabilities/mirror_ports.ts";
import type { MirroredTables } from "./mirrored_tables.ts";
import type { TargetRows } from "./options.ts";
import { hasKey, type LoggedTable, type Run } from "./ports.ts";
import { listNames } from "./selection.ts";

/** Call before the first position is stored: later, the rows of a sink can be the mirror's own. */
export async function checkTargetRows<T extends LoggedTable>(
  tables: MirroredTables<T>,
  targetRows: TargetRows | undefined,
): Promise<void> {
  if (targetRows === "refuse") await refuseRows(tables);
  if (targetRows === "replace") await checkReplaceable(tables, tables.catalog.tables);
}

async function refuseRows<T extends LoggedTable>(tables: MirroredTables<T>): Promise<void> {
  const filled: TargetTable[] = [];
  await tables.withCopies(async (copiesOf) => {
    for (const table of tables.catalog.tables) {
      const copies = knownCopies(table, await copiesOf(table), "refuse");
      if (copies.length === 0) throw needsReplica("refuse");
      for (const copy of copies) {
        if (await hasRows(table, copy).catch((error) => failCheck(copy, error))) filled.push(copy);
      }
    }
  });
  if (filled.length === 0) return;
  throw new PermanentError(
    `${describeFilled(filled)}, which \`targetRows: refuse\` does not allow; ` +
      "set `targetRows: replace` to delete these rows, or empty the tables",
  );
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
  { sqlName }: LoggedTable,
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
export async function hasRows(table: LoggedTable, target: TargetTable): Promise<boolean> {
  const copy = await target.find();
  return copy.exists && await copy.read(async (reader) => {
    const columns = await reader.columns(copy.table);
    const [first] = columns.keys();
    if (first === undefined) return false;
    const key = table.key.flatMap((name) => copy.names.get(name) ?? []);
    const hasOwnKey = key.length > 0 && key.every((name) => columns.has(name));
    const view = { table: copy.table, key: hasOwnKey ? key : [first], columns: [] };
    try {
      return (await reader.list(view, {}, 1)).length > 0;
    } catch (error) {
      // Not every column can be sorted.
      if (hasOwnKey || reader.checksum === undefined) throw error;
      return (await reader.checksum({ ...view, key: [] }, {})).count > 0;
    }
  });
}

function failCheck({ table, stageId }: TargetTable, error: Error): never {
  const message = `\`targetRows: refuse\` cannot check that table ${table} of stage ${stageId} ` +
    `is empty: ${error.message}`;
  throw error instanceof PermanentError
    ? new PermanentError(message)
    : new StepUnavailableError(message);
}
