/** A `postgres_changes` source as `reread` and `verify` see it. Requests reach the running one through the log. */
import { toMirrored } from "../../../databases/changes/mirrored_tables.ts";
import type { Selection, SkippedTable } from "../../../databases/changes/selection.ts";
import type {
  MirroredTable,
  MirrorSource,
  ReadRequest,
} from "../../../steps/capabilities/mirror_ports.ts";
import type { Database, Query } from "../connection/database.ts";
import { PostgresRows } from "../read/row_reader.ts";
import { PermanentError } from "../../../steps/step.ts";
import { readCatalog } from "./catalog.ts";
import { compare } from "./marks.ts";
import type { Names } from "./names.ts";
import { decodePosition, parseLsn } from "./position.ts";
import { loadFormat } from "./published_tables.ts";
import { readServer } from "./slot.ts";
import { checkVisible, type Table } from "./tables.ts";
import { emit } from "./visibility.ts";

/** Reads the rows that are published. */
export function rowsOf(
  database: Database,
  signal: AbortSignal,
  tables: () => readonly Table[],
): PostgresRows {
  return new PostgresRows(database, signal, (sqlName) => {
    const table = tables().find((it) => it.sqlName === sqlName);
    if (table !== undefined) checkVisible(table);
    return { sqlName, filter: table?.filter ?? null };
  });
}

export class PostgresMirrorSource implements MirrorSource {
  readonly reader: PostgresRows;
  skipped: readonly SkippedTable[] = [];
  unusedExcludes: readonly string[] | undefined;
  #tables: readonly Table[] = [];

  constructor(
    database: Database,
    private readonly query: Query,
    private readonly names: Names,
    private readonly selection: Selection,
    signal: AbortSignal,
  ) {
    this.reader = rowsOf(database, signal, () => this.#tables);
  }

  async tables(): Promise<readonly MirroredTable[]> {
    const needs = { changes: true, rows: () => false };
    const catalog = await readCatalog(this.query, this.names, this.selection, needs);
    this.#tables = catalog.tables;
    this.skipped = catalog.skipped;
    this.unusedExcludes = catalog.unusedExcludes;
    return this.#tables.map((it) =>
      toMirrored(it, () => loadFormat(this.query, it.columns, it.key, undefined))
    );
  }

  async request(request: ReadRequest): Promise<void> {
    if ((await readServer(this.query)).version < 140_000) {
      throw new PermanentError(
        `reading rows again needs PostgreSQL 14; upgrade it, or read all with ${this.names.restart}`,
      );
    }
    await emit(this.query, this.names.slot, JSON.stringify(request));
  }

  async barrier({ sqlName }: MirroredTable): Promise<(position: Uint8Array) => boolean> {
    const lsn = parseLsn(await emit(this.query, "conveyor"));
    await this.tables();
    const table = this.#tables.find((it) => it.sqlName === sqlName);
    if (table === undefined) throw new PermanentError(`table ${sqlName} is no longer read`);
    return (bytes) => {
      const position = decodePosition(bytes);
      const mark = position?.marks?.get(table.oid);
      return position !== undefined && position.lsn >= lsn && position.tables.includes(table.oid) &&
        compare(mark, undefined, table).kind === "none";
    };
  }
}
