/** What the catalog says about the cursor of a table or query. */
import { crc32 } from "node:zlib";
import type { TableName } from "../../../databases/changes/selection.ts";
import type { Facts, Order } from "../../../databases/tables/snapshot.ts";
import { PermanentError } from "../../../steps/step.ts";
import type { NamedColumn } from "../columns/result_columns.ts";
import type { Client } from "../connection/database.ts";
import { DENIED, errorNumber, messageOf } from "../connection/errors.ts";
import type { Server } from "../connection/link.ts";
import { parseQuery, quoteText } from "../connection/quote.ts";
import { losesRepeatedHours } from "./repeated_hours.ts";

export const CLOCKS: Readonly<Record<string, Order["clock"]>> = {
  timestamp: "instant",
  datetime: "local",
  date: "date",
};
const REPEATED_NAME = 1060;
const PLAIN = { isRandom: false, lacksIndex: false, sequence: null } as const;

export function factsOfQuery(server: Server, query: string): Facts {
  const { isLimited } = parseQuery(query, server);
  const name = `${server.database}.query ${crc32(query).toString(16)}`;
  return {
    ...PLAIN,
    isStandby: server.isReadOnly,
    isLimited,
    name,
    oid: null,
    files: [null, null],
  };
}

/** `counter` is set if the first column of the cursor has `auto_increment`. */
export function factsOfTable(
  { isReadOnly }: Server,
  { schema, name }: TableName,
  counter: { readonly column: string; readonly file: string | null } | undefined,
): Facts {
  const file = counter?.file ?? null;
  return {
    ...PLAIN,
    isStandby: isReadOnly,
    name: `${schema}.${name}`,
    oid: name,
    files: [file, file],
    sequence: counter ? { name: counter.column, cache: 1, rises: true } : null,
  };
}

/** Returns ids that change when a table is truncated or rebuilt; null if that cannot be known. */
export async function readFiles(
  { rows, server }: Client,
  tables: readonly TableName[],
): Promise<(string | null)[]> {
  if (tables.length === 0) return [];
  const view = server.isMariaDb ? "innodb_sys_tables" : "innodb_tables";
  const paths = tables.map(({ schema, name }) => `${schema}/${name}`);
  const found = await rows(
    `select name, table_id from information_schema.${view} where name in (${paths.map(quoteText)})`,
  ).catch((error: unknown) => {
    if (DENIED.includes(errorNumber(error))) return [];
    throw error;
  });
  const ids = new Map(found.map(([path, id]) => [String(path).toLowerCase(), String(id)]));
  return paths.map((path) => ids.get(path.toLowerCase()) ?? null);
}

/** For a view or query that is read in the server's zone. Throws PermanentError. */
export function checkRepeatedHours(
  subject: string | undefined,
  cursor: readonly NamedColumn[],
  server: Server,
): void {
  if (!losesRepeatedHours(server) || cursor.every(({ family }) => family !== "timestamp")) return;
  throw new PermanentError({
    text:
      `a timestamp as the cursor of ${subject} would miss rows in an hour that repeats in ${server.zone?.name}; ` +
      "make its unix_timestamp() the cursor, or set serverSettings: false to read in UTC",
    options: [["serverSettings", "false"]],
  });
}

export function explainRepeatedName(error: unknown): never {
  if (errorNumber(error) !== REPEATED_NAME) throw error;
  throw new PermanentError(
    `${messageOf(error)} in the query; give each column its own with \`as\``,
  );
}
