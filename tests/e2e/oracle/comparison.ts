// Reads tables with the command-line client of their database, and compares them with the model.

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import type { DatabaseClient } from "../copy/database_clients.ts";
import type { Contents, Row, Shape } from "./model.ts";

const IN_UTC = {
  postgres: "set timezone = 'UTC';",
  mysql: "set time_zone = '+00:00';",
  sqlite: "",
};
const SHOWN_ROWS = 3;
const SHOWN_CHARACTERS = 60;

/** Returns the names in lower case and sorted, and none if there is no such table. */
export async function readColumns(client: DatabaseClient, table: string): Promise<string[]> {
  return (await client.run(client.columnsOf(table))).map(([name]) => name!.toLowerCase()).sort();
}

/** `spellings` has the names of columns that are not in lower case. */
export async function readTable(
  client: DatabaseClient,
  shape: Shape,
  spellings: readonly string[] = [],
): Promise<Contents> {
  const { columns } = shape;
  const printed = columns.map(({ name, printed }, i) => {
    const spelling = spellings.find((it) => it.toLowerCase() === name);
    // Only PostgreSQL tells `ID` from `id`.
    const column = client.dialect === "postgres" ? `"${spelling ?? name}"` : name;
    const value = (printed?.[client.dialect] ?? "@").replaceAll("@", column);
    return `case when ${column} is not null then ${value} end as v${i}`;
  });
  const lines = await client.run(
    `${IN_UTC[client.dialect]} select ${columns.map((_, i) => client.hexOf(`v${i}`))}
     from (select ${printed} from ${shape.name}) printed`,
  );
  const decode = (hex: string) => hex === "null" ? null : Buffer.from(hex, "hex").toString();
  const rows = lines.map((line) =>
    Object.fromEntries(columns.map(({ name }, i) => [name, decode(line[i]!)]))
  );
  return { ...shape, rows };
}

/** Compares as multisets. Returns the first differences, or undefined if there are none. */
export function compareRows(expected: Contents, found: readonly Row[]): string | undefined {
  const names = expected.columns.map(({ name }) => name);
  const surplus = new Map<string, number>();
  const count = (rows: readonly Row[], step: number) => {
    for (const row of rows) {
      const text = JSON.stringify(names.map((name) => row[name] ?? null));
      surplus.set(text, (surplus.get(text) ?? 0) + step);
    }
  };
  count(found, 1);
  count(expected.rows, -1);
  const textsWith = (sign: number) =>
    [...surplus].filter(([, it]) => Math.sign(it) === sign).map(([text]) => text).sort();
  const missing = textsWith(-1);
  const extra = textsWith(1);
  if (missing.length + extra.length === 0) return undefined;
  return [
    `table ${expected.name} has ${found.length} rows, and the model ${expected.rows.length}`,
    `columns: ${names.join(", ")}`,
    `${missing.length} only in the model:`,
    ...missing.slice(0, SHOWN_ROWS).map(shorten),
    `${extra.length} only in the target:`,
    ...extra.slice(0, SHOWN_ROWS).map(shorten),
  ].join("\n");
}

/** Like `compareRows`. A missing table or column is a difference too. */
export function compareTable(
  client: DatabaseClient,
  expected: Contents,
): Promise<string | undefined> {
  return readTable(client, expected).then(
    ({ rows }) => compareRows(expected, rows),
    (error) => `table ${expected.name}: ${error}`,
  );
}

export async function assertTable(client: DatabaseClient, expected: Contents): Promise<void> {
  const difference = await compareTable(client, expected);
  if (difference !== undefined) assert.fail(difference);
}

export async function assertNoOtherColumns(client: DatabaseClient, shape: Shape): Promise<void> {
  const names = shape.columns.map(({ name }) => name).sort();
  assert.deepEqual(await readColumns(client, shape.name), names);
}

function shorten(row: string): string {
  const values: (string | null)[] = JSON.parse(row);
  return `  ${JSON.stringify(values.map((it) => it?.slice(0, SHOWN_CHARACTERS) ?? null))}`;
}
