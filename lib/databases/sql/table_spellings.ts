/** Finds the existing table for a name in another letter case, as the plan of a job does. */
import type { Message } from "../../base/mod.ts";
import { chooseTable } from "../../steps/plan/choose_table.ts";
import { PermanentError } from "../../steps/step.ts";
import { DOT_IN_NAME } from "./column_types.ts";
import type { Route } from "./conversions.ts";
import type { Dialect, Session } from "./dialect.ts";
import type { Column } from "./table_shape.ts";

/**
 * Returns the name of the table that takes the rows for `name`, or undefined if a new one is needed. A table that a
 * sink has created keeps its exact name: a source can have `Posts` beside `posts`.
 */
export async function findTable<C extends Column>(
  session: Session<C>,
  name: string,
): Promise<string | undefined> {
  const spellings = await session.findSpellings?.(name) ?? [name];
  if (spellings.includes(name)) return name;
  const tables = [];
  for (const other of spellings) {
    const { columns, createdFields } = await session.readTable(other, undefined, false);
    if (createdFields.length < columns.length) tables.push({ name: other, columns: [] });
  }
  const { value, refusals: [refusal] = [] } = chooseTable(
    { input: undefined, name, tables },
    new Set(),
  );
  if (refusal !== undefined) throw new PermanentError(refusal);
  return value?.name;
}

/** Returns a refusal to create the table if an empty one waits for its rows in the schema of the source. */
export async function findInSourceSchema<C extends Column>(
  { hasSchemas }: Dialect<C>,
  session: Session<C>,
  { schema, table, target }: Route,
): Promise<Message | undefined> {
  if (!hasSchemas || schema === "" || target !== table.replaceAll(".", DOT_IN_NAME)) {
    return undefined;
  }
  const wanted = `${schema.replaceAll(".", DOT_IN_NAME)}.${target}`;
  const [found] = await session.findSpellings?.(wanted) ?? [];
  // A table that the role cannot read is not meant for it.
  if (found === undefined || await session.attempt((it) => it.hasRows(found)).catch(() => true)) {
    return undefined;
  }
  const template = "${record.metadata.schema}.${record.metadata.table}";
  return {
    text: `the rows of ${schema}.${table} would go to a new table ${target}, and table ${found} ` +
      `would stay empty; name the schema too, as in "${template}"`,
    options: [["table", template]],
  };
}
