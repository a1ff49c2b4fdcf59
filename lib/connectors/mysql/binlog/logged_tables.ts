/** The tables of a source, and the formats of their rows in the catalog and in the log. */
import type { Buffer } from "node:buffer";
import type { SourceTable } from "../../../model/record/mod.ts";
import type { Relation } from "../../../databases/changes/change_log.ts";
import type { ReaderOptions as SharedOptions } from "../../../databases/changes/change_reader.ts";
import type { TableName } from "../../../databases/changes/selection.ts";
import { MirroredTables } from "../../../databases/changes/mirrored_tables.ts";
import type { Run } from "../../../databases/changes/ports.ts";
import { RowFormat } from "../../../databases/changes/row_format.ts";
import type { Database } from "../connection/database.ts";
import type { Server } from "../connection/link.ts";
import { partsOf } from "../connection/quote.ts";
import { converterOf, ROW_TRAITS } from "../columns/read_values.ts";
import type { NamedColumn } from "../columns/result_columns.ts";
import { toField } from "../columns/types.ts";
import { withZeroDates, type ZeroDates } from "../columns/zero_dates.ts";
import {
  type Catalog,
  foldName,
  readCatalog,
  selectAmong,
  sqlNameOf,
  type Table,
} from "./catalog.ts";
import { type Charset, fitsIn, type LoggedColumn, toLogged } from "./columns.ts";
import type { Layout } from "./rows.ts";
import { readCharsets } from "./server.ts";
import type { Aliases } from "./stable_ids.ts";
import { readTableMap, type Writer } from "./table_map.ts";
import type { ServerOptions } from "../../../steps/login_options.ts";

export type ReaderOptions = SharedOptions & ServerOptions & {
  readonly acceptUnlogged?: readonly string[] | undefined;
};

/** How the rows that follow a table map become records. */
export type LoggedRelation = Layout & Relation<Table>;

/** Columns for indexes of expressions and of long values. */
const HIDDEN = /^(!hidden!|DB_ROW_HASH_\d+$)/;

export class LoggedTables extends MirroredTables<Table, Catalog> {
  server!: Server;
  #charsets: ReadonlyMap<number, Charset> | undefined;

  constructor(
    private readonly options: ReaderOptions & ZeroDates,
    private readonly database: Database,
    run: Run,
    private readonly aliases: () => Aliases,
  ) {
    super({ tables: [], skipped: [], sequences: [], missingGrants: [] }, options.snapshot, run);
  }

  fold(name: TableName): TableName {
    return foldName(name, this.server);
  }

  named(given: TableName): Table | undefined {
    const { schema, name } = this.fold(given);
    return this.catalog.tables.find((it) => it.name === name && it.schema === schema);
  }

  /** Whether the options select a table, which need not exist. */
  selects(given: TableName): boolean {
    const table = this.fold(given);
    const { names, matched, isExcluded } = selectAmong(this.options, [table], this.server);
    const isNamed = names.map(partsOf).some(([name, schema = this.server.database ?? ""]) =>
      sqlNameOf(this.fold({ schema, name })) === sqlNameOf(table)
    );
    return matched.length > 0 || (isNamed && !isExcluded(table));
  }

  /** Whether a statement about this table, or about its database if the name is empty, can matter. */
  isNear(given: TableName): boolean {
    if (given.name !== "") return this.selects(given);
    const { schema } = this.fold(given);
    return this.catalog.tables.some((it) => it.schema === schema);
  }

  /** By the ids of their collations. */
  async charsets(): Promise<ReadonlyMap<number, Charset>> {
    return this.#charsets ??= await this.database.use({ signal: this.run.signal }, readCharsets);
  }

  /** Throws Undecodable. */
  async columnsOf(
    map: Buffer,
    writer: Writer,
    table?: Table,
  ): Promise<{ readonly columns: LoggedColumn[]; readonly key: readonly string[] }> {
    const { columns, key } = readTableMap(map, writer);
    const charsets = await this.charsets();
    const known = (name: string) => table?.facts.columns.find((it) => it.name === name);
    return {
      key,
      columns: columns.map((it) => toLogged(it, charsets.get(it.collation), known(it.name))),
    };
  }

  /** The map can be older than the catalog. Throws Undecodable. */
  async relationOf(table: Table, map: Buffer, writer: Writer): Promise<LoggedRelation> {
    const { columns, key: loggedKey } = await this.columnsOf(map, writer, table);
    const isVirtual = (name: string) =>
      table.facts.columns.some((it) => it.name === name && it.isVirtual);
    const shown = columns.filter(({ name }) => !HIDDEN.test(name) && !isVirtual(name));
    const places = columns.map((it) => shown.indexOf(it));
    const now = shown.map(({ name }) => table.columns.findIndex((it) => it.name === name));
    // Without a primary key, the log has one of the unique indexes, or none.
    const isKeyCurrent = table.facts.primaryKey.length > 0
      ? loggedKey.join() === table.key.join()
      : (loggedKey.length === 0 || table.key.length > 0) &&
        table.key.every((name) => shown.some((it) => it.name === name));
    // The logged table may lack newer columns.
    const fits = isKeyCurrent && shown.every((it, i) => {
      const column = table.columns[now[i] ?? -1];
      return column !== undefined && (now[i] ?? 0) > (now[i - 1] ?? -1) && fitsIn(it, column);
    });
    const outdated = this.isRefilled(table) ? this.describe(table, true) : undefined;
    const key = isKeyCurrent ? table.key : loggedKey;
    const read = withZeroDates(shown, key, this.options);
    const own = formatOf(read, key, outdated);
    const format = fits
      ? new RowFormat(
        shown,
        own.key,
        (await this.formatOf(table)).shape,
        read.map(converterOf),
        ROW_TRAITS,
      )
      : own;
    const all = shown.map((_, i) => i);
    const identity = format.key.length > 0 ? format.key : all;
    const oldColumns = this.options.oldValues ? all : identity;
    return { table, format, columns, places, identity, oldColumns };
  }

  protected readCatalog(names: ReadonlySet<string> | undefined): Promise<Catalog> {
    const { options, run: { signal } } = this;
    return this.database.use(
      { signal },
      (client) =>
        readCatalog(client, options, this.aliases(), { tables: this.catalog.tables, names }),
    );
  }

  protected loadFormat(table: Table, described: SourceTable): Promise<RowFormat> {
    const columns = withZeroDates(table.columns, table.key, this.options);
    return Promise.resolve(formatOf(columns, table.key, described));
  }
}

export function formatOf(
  columns: readonly (NamedColumn & { readonly id?: number })[],
  key: readonly string[],
  table: SourceTable | undefined,
): RowFormat {
  const fields = columns.map((it) => toField(it.name, it, !it.isNotNull, it.id));
  const places = columns.flatMap(({ name }, i) => key.includes(name) ? [i] : []);
  return new RowFormat(
    columns,
    places,
    { fields, key, table },
    columns.map(converterOf),
    ROW_TRAITS,
  );
}
