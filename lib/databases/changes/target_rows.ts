/** The option `targetRows`: the rows that the tables of a sink have before the mirror. */
import { PermanentError, StepUnavailableError } from "../../steps/step.ts";
import type { RowReader, TargetTable } from "../../steps/capabilities/mirror_ports.ts";
import type { MirroredTables } from "./mirrored_tables.ts";
import type { TargetRows } from "./options.ts";
import type { PlannedMirror } from "./plan/planned_mirror.ts";
import { hasKey, type LoggedTable, type Run } from "./ports.ts";
import { listNames } from "./selection.ts";

/** Returns the refusal of the target tables that have rows. Those of the tables `misfits` need not be readable. */
export async function refuseRows(
  mirror: PlannedMirror,
  misfits: ReadonlySet<string>,
): Promise<string | undefined> {
  const filled: TargetTable[] = [];
  for (const table of mirror.tables) {
    const targets = knownTargets(table, await mirror.copies.of(table), "refuse");
    if (targets.length === 0) throw needsReplica("refuse");
    for (const target of targets) {
      const onError = (error: Error) => !misfits.has(table.sqlName) && failCheck(target, error);
      if (await hasRows(table.shape, target).catch(onError)) filled.push(target);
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
  return tables.withTargets(async (targetsOf) => {
    for (const table of read) {
      if (!tables.hasCopies) throw needsReplica("replace");
      const targets = knownTargets(table, await targetsOf(table), "replace");
      const other = targets.find((it) => it.sharedWith !== undefined)?.sharedWith;
      if (other === undefined && !tables.isMerged(table)) continue;
      const writer = other === undefined ? "another table of the source" : `pipeline ${other}`;
      throw new PermanentError(
        `\`targetRows: replace\` cannot empty the copy of table ${table.sqlName}, since ${writer} ` +
          "writes to it too; give each a table of its own, or set `targetRows: keep`",
      );
    }
  });
}

/** Warns of the target tables that have rows. A target table that cannot be read is the sink's to report. */
export async function warnOfTargetRows<T extends LoggedTable>(
  tables: MirroredTables<T>,
  targetRows: TargetRows | undefined,
  { context: { status } }: Run,
): Promise<void> {
  if (targetRows === "refuse" || targetRows === "replace") return;
  const filled: TargetTable[] = [];
  await tables.withTargets(async (targetsOf) => {
    for (const table of tables.catalog.tables) {
      for (const target of await targetsOf(table)) {
        if (typeof target === "string" || !table.key.every((it) => target.names.has(it))) continue;
        if (!await hasRows(table, target)) continue;
        filled.push(target);
        const result = hasKey(table)
          ? "those that the source lacks stay"
          : "has no key, so they stay beside those that are read";
        const code = targetRows === "keep" ? "earlier_state" : "target_differs";
        tables.warn(table, `had rows in the sink before, and ${result}`, code);
      }
    }
  }).catch(() => {});
  if (targetRows === "keep" || filled.length === 0) return;
  status.report({
    kind: "warning",
    code: "earlier_state",
    key: "target rows",
    text: `${describeFilled(filled)}; set \`targetRows: replace\` to delete these rows whenever ` +
      "a table is read, or `targetRows: keep` to accept them",
  });
}

function describeFilled(targets: readonly TargetTable[]): string {
  const names = [...new Set(targets.map(({ table }) => table))].map((sqlName) => ({ sqlName }));
  const noun = names.length === 1 ? "table" : "tables";
  return `the sink has rows from before the mirror in ${noun} ${listNames(names)}`;
}

function knownTargets(
  { sqlName }: Pick<LoggedTable, "sqlName">,
  targets: readonly (TargetTable | string)[],
  targetRows: TargetRows,
): TargetTable[] {
  return targets.map((target) => {
    if (typeof target !== "string") return target;
    throw new PermanentError(
      `\`targetRows: ${targetRows}\` cannot find the copy of table ${sqlName}: ${target}; ` +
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
  const found = await target.find();
  const key = table.key.flatMap((name) => found.names.get(name) ?? []);
  return found.exists && await found.read((reader) => hasRowsIn(reader, found.table, key));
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
    if (hasOwnKey || reader.sumHashes === undefined) throw error;
    return (await reader.sumHashes({ ...view, key: [] }, {}, 1)).some(({ count }) => count > 0);
  }
}

function failCheck({ table, stageId }: TargetTable, error: Error): never {
  const message = `\`targetRows: refuse\` cannot check that table ${table} of stage ${stageId} ` +
    `is empty: ${error.message}`;
  throw error instanceof PermanentError
    ? new PermanentError(message)
    : new StepUnavailableError(message);
}
