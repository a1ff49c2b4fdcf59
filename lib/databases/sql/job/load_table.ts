/** The statements of a continuing job in its target: those on `conveyor_loads`, and counts of rows. */
import { messageOf, STEP_LIMITS } from "../../../base/mod.ts";
import {
  type LoadRow,
  type LoadSession,
  type LoadTable,
  PermanentError,
  StepUnavailableError,
} from "../../../steps/step.ts";
import {
  type Dialect,
  LOADS_TABLE,
  PROGRESS_TABLE,
  type Replacement,
  type Session,
  type TextRow,
} from "../dialect.ts";
import { createOwnTable } from "../own_table.ts";
import type { Column } from "../table_shape.ts";
import type { SqlTarget } from "../target.ts";

const ROWS_PER_STATEMENT = 200;

export class SqlLoadTable<C extends Column> implements LoadTable {
  constructor(private readonly target: SqlTarget<C>, private readonly signal: AbortSignal) {}

  read(list: string): Promise<ReadonlyMap<string, string>> {
    return this.#readPairs(LOADS_TABLE, `select id, content from ${LOADS_TABLE} where list = ?`, [
      list,
    ]);
  }

  readProgress(pipelineId: string): Promise<ReadonlyMap<string, string>> {
    const select = `select list as id, content from ${PROGRESS_TABLE} ` +
      "where pipeline in (?, 'copy runs') and last_number = ''";
    return this.#readPairs(PROGRESS_TABLE, select, [pipelineId]);
  }

  async create(): Promise<void> {
    const { dialect, connection } = this.target;
    const { textType: text, tableOptions } = dialect.progress;
    const create = `create table if not exists ${LOADS_TABLE} (list varchar(32), id varchar(32), ` +
      `target ${text}, kind varchar(10), name ${text}, sha256 varchar(64), last_cursor ${text}, ` +
      `row_count bigint, loaded_at varchar(24), content ${text}, primary key (list, id))${tableOptions}`;
    await createOwnTable(dialect, connection, this.signal, {
      name: LOADS_TABLE,
      create,
      user: "the copy",
    });
  }

  transaction(body: (session: LoadSession) => Promise<void>): Promise<void> {
    const { dialect, connection } = this.target;
    return this.#explain(
      connection.transaction(this.signal, (it) => body(toLoadSession(dialect, it))),
    );
  }

  readColumns(name: string): Promise<readonly string[]> {
    return this.#inspect((session) => columnsOf(session, name));
  }

  /** The first attempt is one transaction, which fails if a table is missing or locked. */
  async countRows(
    names: readonly string[],
    limit: number = STEP_LIMITS.countedRows,
  ): Promise<readonly (number | undefined)[]> {
    const countEach = <T>(count: (name: string) => Promise<T>): Promise<T[]> =>
      Array.fromAsync(names, count);
    const countAlone = () => countEach((name) => this.#countAlone(name, limit));
    if (names.length < 2 || this.#partial !== undefined) return await countAlone();
    return await this.#inspect((session) => countEach((name) => session.countRows(name, limit)))
      .catch(countAlone);
  }

  /** With `replaceWhere`, only the rows that match are those of the job. */
  get #partial(): Replacement<C> | undefined {
    const { options, job } = this.target;
    return options.replaceWhere === undefined ? undefined : job?.replacement;
  }

  /** Returns undefined, with a warning, after any error: a `statement_timeout` must not stop the load. */
  async #countAlone(name: string, limit: number): Promise<number | undefined> {
    try {
      return await this.#partial?.countPart(name) ??
        await this.#inspect((session) => session.countRows(name, limit));
    } catch (error) {
      this.signal.throwIfAborted();
      if ((await this.readColumns(name).catch(() => undefined))?.length === 0) return 0;
      const text = `rows that table ${name} loses would not be noticed: ${messageOf(error)}`;
      this.target.context.status.report({
        kind: "warning",
        code: "check_unavailable",
        key: `row count ${name}`,
        text,
      });
      return undefined;
    }
  }

  #readPairs(
    table: string,
    select: string,
    values: readonly string[],
  ): Promise<Map<string, string>> {
    return this.#inspect(async (session) => {
      const exists = (await columnsOf(session, table)).length > 0;
      const rows = exists ? await session.execute(select, values) : [];
      return new Map(rows.map(({ id, content }) => [id ?? "", content ?? ""]));
    });
  }

  /** Changes nothing, as a dry run requires. */
  #inspect<T>(body: (session: Session<C>) => Promise<T>): Promise<T> {
    const { signal, target: { connection } } = this;
    return this.#explain(
      connection.inspect?.(signal, body) ?? connection.transaction(signal, body),
    );
  }

  #explain<T>(result: Promise<T>): Promise<T> {
    return result.catch((error: unknown) => {
      throw this.target.dialect.toTableError(error);
    });
  }
}

/** An error of these statements never makes a dead letter. */
export function toLoadSession<C extends Column>(
  dialect: Dialect<C>,
  session: Session<C>,
): LoadSession {
  const execute = (statement: string, values: readonly string[]): Promise<readonly TextRow[]> =>
    session.execute(statement, values).catch((thrown: unknown) => {
      const error = dialect.toTableError(thrown);
      const Kind = error instanceof PermanentError ? PermanentError : StepUnavailableError;
      throw new Kind(`table ${LOADS_TABLE}: ${messageOf(error)}`);
    });
  return {
    async lock(list, id) {
      const select = `select content from ${LOADS_TABLE} where list = ? and id = ?`;
      const [row] = await execute(select + dialect.progress.forUpdate, [list, id]);
      return row?.content ?? undefined;
    },
    async clear(list) {
      await execute(`delete from ${LOADS_TABLE} where list = ?`, [list]);
    },
    async write(list, all) {
      for (let at = 0; at < all.length; at += ROWS_PER_STATEMENT) {
        const rows = all.slice(at, at + ROWS_PER_STATEMENT);
        const ids = rows.map(({ id }) => id);
        await execute(
          `delete from ${LOADS_TABLE} where list = ? and id in (${ids.map(() => "?")})`,
          [list, ...ids],
        );
        await execute(
          `insert into ${LOADS_TABLE} (list, id, target, kind, name, sha256, last_cursor, loaded_at, ` +
            `content, row_count) values ${rows.map(placesOf)}`,
          rows.flatMap((row) => [list, ...valuesOf(row)]),
        );
      }
    },
    async update(list, id, content) {
      await execute(`update ${LOADS_TABLE} set content = ? where list = ? and id = ?`, [
        content,
        list,
        id,
      ]);
    },
  };
}

function placesOf({ rowCount }: LoadRow): string {
  return `(?, ?, ?, ?, ?, nullif(?, ''), nullif(?, ''), ?, ?, ${Math.trunc(rowCount)})`;
}

function valuesOf({ id, target, kind, name, sha256, cursor, time, content }: LoadRow): string[] {
  return [id, target, kind, name, sha256, cursor, time, content];
}

async function columnsOf<C extends Column>(session: Session<C>, table: string): Promise<string[]> {
  return (await session.readTable(table, undefined, false)).columns.map(({ name }) => name);
}
