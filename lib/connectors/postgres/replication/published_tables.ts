/** The tables of a publication, and the formats of their rows. */
import type { SourceTable } from "../../../model/record/mod.ts";
import type { ReaderOptions as SharedOptions } from "../../../databases/changes/change_reader.ts";
import { MirroredTables } from "../../../databases/changes/mirrored_tables.ts";
import type { Run } from "../../../databases/changes/ports.ts";
import { RowFormat } from "../../../databases/changes/row_format.ts";
import type { Query } from "../connection/database.ts";
import { readFields, type TypedColumn } from "../read/fields.ts";
import { type Catalog, readCatalog } from "./catalog.ts";
import { converterOf } from "./json_values.ts";
import type { Names } from "./names.ts";
import type { WireColumn } from "./pgoutput.ts";
import type { Table } from "./tables.ts";
import type { ServerOptions } from "../../../steps/login_options.ts";

export type ReaderOptions = SharedOptions & ServerOptions;

export class PublishedTables extends MirroredTables<Table, Catalog> {
  constructor(
    private readonly options: ReaderOptions,
    private readonly names: Names,
    private readonly query: Query,
    run: Run,
    /** The tables whose rows were read. */
    private readonly read: () => readonly number[],
  ) {
    super({ tables: [], skipped: [], published: undefined, omitted: [] }, options.snapshot, run);
  }

  /** For the changes that follow a description in the stream, which can be older or newer than the catalog. */
  async formatOfChanges(
    table: Table,
    columns: readonly WireColumn[],
    isIdentityFull: boolean,
  ): Promise<RowFormat> {
    const identity = columns.filter(({ isIdentity }) => isIdentity).map(({ name }) => name);
    const isKeyCurrent = table.key.every((name) => identity.includes(name)) &&
      (isIdentityFull || table.hasWiderIdentity || identity.length === table.key.length);
    const fits = (isKeyCurrent || identity.length === 0) && columns.every((it, i) => {
      const column = table.columns[i];
      return it.name === column?.name && it.type === column.type && it.modifier === column.modifier;
    });
    if (!fits || columns.length < table.columns.length) await this.throwIfChanged();
    if (fits && isKeyCurrent) return (await this.formatOf(table)).first(columns.length);
    const key = isKeyCurrent ? table.key : isIdentityFull ? [] : identity;
    const outdated = this.isRefilled(table) && !fits ? this.describe(table, true) : undefined;
    return await loadFormat(this.query, columns, key, outdated);
  }

  protected readCatalog(): Promise<Catalog> {
    const { query, names, options, run } = this;
    const read = new Set(this.read());
    const changes = run.context.mode.kind !== "whole_job";
    const rows = ({ oid }: Table): boolean => options.snapshot && !read.has(oid);
    return readCatalog(query, names, options, { changes, rows });
  }

  protected loadFormat(table: Table, described: SourceTable): Promise<RowFormat> {
    return loadFormat(this.query, table.columns, table.key, described);
  }
}

/** `toUtc`: as for `converterOf`. */
export async function loadFormat(
  query: Query,
  columns: readonly TypedColumn[],
  keyNames: readonly string[],
  table: SourceTable | undefined,
  toUtc = false,
): Promise<RowFormat> {
  const { fields, types } = await readFields(query, columns);
  const key = columns.flatMap(({ name }, i) => keyNames.includes(name) ? [i] : []);
  const shape = { fields, key: key.length === keyNames.length ? keyNames : [], table };
  return new RowFormat(
    columns,
    key,
    shape,
    columns.map(({ type }) => converterOf(type, types, toUtc)),
  );
}
