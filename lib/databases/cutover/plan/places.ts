/** Whether the rows are where the application looks for them, and what else the target has there. */
import type { Draft } from "./draft.ts";
import { namesakeOf, type Pair } from "./pair.ts";
import type { TableName } from "../../../steps/capabilities/cutover/schema.ts";
import { qualify, quoteName } from "./sql.ts";

const WITH_SCHEMA = '`table: "${record.metadata.schema}.${record.metadata.table}"`';

export function comparePlaces(draft: Draft): void {
  const { source, target } = draft.input;
  const pairs = [...draft.pairs.values()];
  for (const { id } of source.otherTables) {
    const reason = "the pipeline does not mirror its rows";
    draft.leftOut.push({ topic: "tables", name: `table ${id}`, reason });
  }
  // A database of another dialect is one schema of the target, whatever its name.
  const keyOf = (it: TableName) => source.isForeign ? it.name.toLowerCase() : qualify(it);
  const unmirrored = new Set(source.otherTables.map(keyOf));
  const surplus = new Set(target.otherTables.filter((it) => !unmirrored.has(keyOf(it))));
  for (const pair of pairs) {
    if (!source.isForeign) compareNames(draft, pair, surplus);
    findTwinTables(draft, pair, surplus);
    compareColumns(draft, pair);
  }
  const schemas = new Set(pairs.map(({ to }) => to.schema));
  for (const { id, schema } of surplus) {
    if (schemas.has(schema)) draft.differ("surplus tables", `table ${id}`, "is only in the target");
  }
}

function compareNames(draft: Draft, pair: Pair, surplus: Set<TableName>): void {
  const { from, to, label } = pair;
  if (qualify(from) === qualify(to)) return;
  const own = surplus.values().find((it) => qualify(it) === qualify(from));
  if (own === undefined) {
    const what = from.schema === to.schema ? "name" : "schema";
    return draft.leaveOut(pair, { topic: "tables", what }, `its rows are in ${label}`);
  }
  surplus.delete(own);
  draft.problems.push(
    `the rows of table ${from.id} are in ${label}, not in the target's own ${own.id}; ` +
      `give the sink ${WITH_SCHEMA}, then run ${draft.rereadOf(pair)}`,
  );
}

function findTwinTables(draft: Draft, pair: Pair, surplus: Set<TableName>): void {
  const { to, label } = pair;
  for (const twin of surplus) {
    if (twin.schema !== to.schema || twin.name.toLowerCase() !== to.name.toLowerCase()) continue;
    surplus.delete(twin);
    draft.problems.push(describeTwin(draft, pair, label, `table ${twin.schema}.${twin.name}`));
  }
}

function compareColumns(draft: Draft, pair: Pair): void {
  const { from, to, filled, label, sqlName } = pair;
  const known = new Set(from.columns.map(({ name }) => namesakeOf(pair, name)?.name));
  for (const { name, isCreated } of to.columns.filter((it) => !known.has(it.name))) {
    const copy = filled.values().find((it) => it.toLowerCase() === name.toLowerCase());
    if (copy !== undefined) {
      draft.problems.push(
        describeTwin(draft, pair, `column ${copy} of ${label}`, `column ${name}`),
      );
      continue;
    }
    const drop = `; if the source has dropped it, run \`alter table ${sqlName} drop ${
      quoteName(name)
    }\``;
    const reason = `is only in the target${isCreated ? drop : ""}`;
    draft.differ("surplus columns", `column ${name} of ${label}`, reason);
  }
}

function describeTwin(draft: Draft, pair: Pair, copy: string, twin: string): string {
  return `the mirror fills ${copy}, but the target also has ${twin}, which differs only in letter case; ` +
    `drop the one that the application does not use, then run ${draft.rereadOf(pair)}`;
}
