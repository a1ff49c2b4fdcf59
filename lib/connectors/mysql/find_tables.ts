/** Finds the tables that the options of the source select. */
import { listNames, parentsFirst, refuseSkipped } from "../../databases/changes/selection.ts";
import type { SourceOptions } from "../../databases/tables/options.ts";
import { PermanentError, type StepContext } from "../../steps/step.ts";
import { type Catalog, readCatalog, type Table } from "./binlog/catalog.ts";
import { Client } from "./connection/database.ts";
import type { Link } from "./connection/link.ts";
import { applyExclusions, namesTable } from "../../databases/tables/exclusions.ts";
import { PARTIAL } from "./columns/table.ts";

const NAME = /`(?:[^`]|``)*`|"(?:[^"]|"")*"/g;
const REFERENCE = new RegExp(` REFERENCES ((?:${NAME.source})(?:\\.(?:${NAME.source}))?)`, "g");

/** Returns the tables that the options select, in the order in which they are read, and those that cannot be read. */
export async function findTables(
  client: Client,
  options: SourceOptions,
  context: StepContext,
): Promise<Pick<Catalog, "tables" | "skipped">> {
  const { table, excludeColumns = [] } = options;
  const { status } = context;
  const isNarrowed = (sqlName: string): boolean =>
    excludeColumns.some((it) => namesTable(it, sqlName));
  const selection = table === undefined ? options : { tables: [table] };
  const catalog = await readCatalog(client, selection, [], undefined, "rows", isNarrowed);
  // `table` takes no pattern.
  const isMissing = table?.includes("*")
    ? !catalog.tables.some(({ name }) => name.includes("*"))
    : catalog.skipped[0]?.isMissing;
  if (table !== undefined && isMissing) {
    throw new PermanentError(`there is no table ${table}`);
  }
  if (table !== undefined || catalog.tables.length === 0) refuseSkipped(catalog.skipped);
  if (catalog.tables.length === 0) throw new PermanentError("exclude leaves no table; correct it");
  for (const grant of catalog.missingGrants) {
    status.report({
      kind: "warning",
      code: "input_left_out",
      key: grant,
      text: `tables without a privilege are hidden, and not read; run \`${grant}\``,
    });
  }
  const unversioned = catalog.tables.filter((it) => it.lacksSnapshots);
  if (unversioned.length > 0 && catalog.tables.length > 1) {
    const names = listNames(unversioned);
    status.report({
      kind: "warning",
      code: "database_setup",
      key: "engine",
      text: `no transactions in ${names}: rows can be newer than the snapshot`,
    });
  }
  const partial = catalog.tables.filter(({ facts }) => facts.version === PARTIAL);
  const text = partial.length === 0
    ? undefined
    : `columns of ${listNames(partial)} without a privilege are hidden, and not read`;
  status.report({ kind: "warning", code: "input_left_out", key: "hidden columns", text });
  const tables = applyExclusions(
    options,
    { ...catalog, skipped: [...catalog.skipped, ...partial] },
    context,
  );
  return { tables: inOrder(tables, client.link), skipped: catalog.skipped };
}

/** The catalog of foreign keys needs more than `select` in MariaDB, so this reads the definitions. */
function inOrder(tables: readonly Table[], { server }: Link): Table[] {
  const idOf = (schema: string, name: string): string =>
    server.ignoresCase ? foldCase(`${schema}\0${name}`) : `${schema}\0${name}`;
  const oids = new Map(tables.map(({ schema, name, oid }) => [idOf(schema, name), oid]));
  return parentsFirst(tables.map((table) => {
    const parents = Array.from(table.facts.version.matchAll(REFERENCE), ([, target = ""]) => {
      const [name = "", schema = table.schema] = target.match(NAME)?.map(unquote).reverse() ?? [];
      return oids.get(idOf(schema, name)) ?? table.oid;
    });
    return { ...table, parents };
  }));
}

function unquote(name: string): string {
  const quote = name.charAt(0);
  return name.slice(1, -1).replaceAll(quote + quote, quote);
}

function foldCase(name: string): string {
  return name.toLowerCase();
}
