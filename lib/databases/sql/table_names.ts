/** The tables that a sink has found under another name than its option gives. */
import { isPartOfSourceName } from "../../steps/options/job_target.ts";
import { PermanentError } from "../../steps/step.ts";
import { routeOf } from "./conversions.ts";
import type { Connection, Dialect, Session } from "./dialect.ts";
import type { JobTables } from "./job/job_tables.ts";
import type { SqlOptions } from "./options.ts";
import { type Row, type Rows, tablesOf } from "./rows.ts";
import type { SourceAccess } from "./source_access.ts";
import type { Column, TableShape } from "./table_shape.ts";
import { findInSourceSchema, findTable } from "./table_spellings.ts";

type Target<C extends Column> = {
  readonly dialect: Dialect<C>;
  readonly options: SqlOptions;
  readonly connection: Connection<C>;
  readonly job: JobTables<C> | undefined;
  readonly source: SourceAccess;
  knownShape(name: string): TableShape<C> | undefined;
};

export class TableNames<C extends Column> {
  /** The real names, by those that the option gives. The plan of a job adds its own. */
  readonly others: Map<string, string>;

  constructor(private readonly target: Target<C>) {
    this.others = target.job?.otherNames ?? new Map();
  }

  /** Looks for the tables that the sink has not written to yet. Returns whether the rows need other names. */
  async learn(found: Rows, signal: AbortSignal): Promise<boolean> {
    const { target } = this;
    const { connection, dialect, options, job } = target;
    // A name that is made of a record's values is exact: `a` and `A` can be two customers.
    if (job?.isPlanned || !options.table.expressions.every(isPartOfSourceName)) return false;
    const unknown = tablesOf(found).filter((name) => !target.knownShape(name)?.columns.length);
    if (unknown.length === 0) return false;
    const rows = unknown.map((name) => found.rows.find((it) => it?.table === name) as Row);
    const read = async (session: Session<C>): Promise<(readonly [Row, string])[]> => {
      const others: (readonly [Row, string])[] = [];
      for (const row of rows) {
        const name = await findTable(session, row.table);
        if (name !== undefined && name !== row.table) others.push([row, name]);
        if (name !== undefined) continue;
        const route = routeOf(row.record.metadata, row.table);
        const refusal = await findInSourceSchema(dialect, session, route);
        if (refusal !== undefined) throw new PermanentError(refusal);
      }
      return others;
    };
    const others =
      await (connection.inspect?.(signal, read) ?? connection.transaction(signal, read))
        .catch((error: unknown) => {
          throw dialect.toTableError(error);
        });
    for (const [row, name] of others) await this.#refuseTwin(row, name, signal);
    for (const [row, name] of others) this.others.set(row.table, name);
    return others.length > 0;
  }

  /** The rows of two tables would overwrite each other. */
  async #refuseTwin(row: Row, name: string, signal: AbortSignal): Promise<void> {
    const twin = row.isChange ? await this.target.source.findTwin(row, signal) : undefined;
    if (twin === undefined) return;
    throw new PermanentError(
      `the source's tables ${row.shape?.table?.name} and ${twin} would both be written to table ` +
        `${name}; create a table with the exact name of each, or add one to exclude`,
    );
  }
}
