/** The tables of a source, and the formats of their rows in the catalog and in the log. */
import type { Buffer } from "node:buffer";
import type { SourceTable } from "../../../model/record/mod.ts";
import { MirroredTables } from "../../../steps/database/changes/mirrored_tables.ts";
import type { Run } from "../../../steps/database/changes/ports.ts";
import { RowFormat } from "../../../steps/database/changes/row_format.ts";
import type { Database } from "../database.ts";
import type { Server } from "../link.ts";
import { converterOf, ROW_TRAITS } from "../read_values.ts";
import type { NamedColumn } from "../result_columns.ts";
import { toField } from "../types.ts";
import { type Catalog, readCatalog, type Table } from "./catalog.ts";
import { type Charset, fitsIn, type LoggedColumn, toLogged } from "./columns.ts";
import type { Layout } from "./rows.ts";
import { readCharsets } from "./server.ts";
import type { Aliases } from "./stable_ids.ts";
import type { TableName } from "./statements.ts";
import { readTableMap } from "./table_map.ts";

export type ReaderOptions = {
  readonly url: string;
  readonly tables?: readonly string[] | undefined;
  readonly snapshot: boolean;
  readonly oldValues: boolean;
};

/** How the rows that follow a table map become records. */
export type Relation = Layout & { readonly table: Table; readonly format: RowFormat };

/** Columns for indexes of expressions and of long values. */
const HIDDEN = /^(!hidden!|DB_ROW_HASH_\d+$)/;

export class LoggedTables extends MirroredTables<Table, Catalog> {
  server!: Server;
  aliases: () => Aliases = () => [];
  #charsets: ReadonlyMap<number, Charset> | undefined;

  constructor(
    private readonly options: ReaderOptions,
    private readonly database: Database,
    run: Run,
  ) {
    super({ tables: [] }, options.snapshot, run);
  }

  /** As the catalog has it. */
  fold({ schema, name }: TableName): TableName {
    return this.server.ignoresCase
      ? { schema: schema.toLowerCase(), name: name.toLowerCase() }
      : { schema, name };
  }

  named(given: TableName): Table | undefined {
    const { schema, name } = this.fold(given);
    return this.catalog.tables.find((it) => it.name === name && it.schema === schema);
  }

  /** Throws Undecodable. */
  async columnsOf(
    map: Buffer,
    table?: Table,
  ): Promise<{ readonly columns: LoggedColumn[]; readonly key: readonly string[] }> {
    const { columns, key } = readTableMap(map, this.server.isMariaDb);
    const charsets = this.#charsets ??= await this.database.use(
      { signal: this.run.signal },
      readCharsets,
    );
    const known = (name: string) => table?.facts.columns.find((it) => it.name === name);
    return {
      key,
      columns: columns.map((it) => toLogged(it, charsets.get(it.collation), known(it.name))),
    };
  }

  /** The map can be older than the catalog. Throws Undecodable. */
  async relationOf(table: Table, map: Buffer): Promise<Relation> {
    const { columns, key: loggedKey } = await this.columnsOf(map, table);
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
    // It may lack columns that were added since.
    const fits = isKeyCurrent && shown.every((it, i) => {
      const column = table.columns[now[i] ?? -1];
      return column !== undefined && (now[i] ?? 0) > (now[i - 1] ?? -1) && fitsIn(it, column);
    });
    const outdated = this.isRefilled(table) ? this.describe(table, true) : undefined;
    const own = formatOf(shown, isKeyCurrent ? table.key : loggedKey, outdated);
    const format = fits
      ? new RowFormat(
        shown,
        own.key,
        (await this.formatOf(table)).shape,
        shown.map(converterOf),
        ROW_TRAITS,
      )
      : own;
    return {
      table,
      format,
      columns,
      places,
      identity: format.key.length > 0 ? format.key : shown.map((_, i) => i),
    };
  }

  protected readCatalog(): Promise<Catalog> {
    const { options, run: { signal } } = this;
    return this.database.use(
      { signal },
      (client) => readCatalog(client, options.tables, this.aliases(), this.catalog),
    );
  }

  protected loadFormat(table: Table, described: SourceTable): Promise<RowFormat> {
    return Promise.resolve(formatOf(table.columns, table.key, described));
  }
}

function formatOf(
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
