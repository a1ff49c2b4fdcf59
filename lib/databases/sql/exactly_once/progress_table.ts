/**
 * The statements on `conveyor_progress`. A partition has one head, and a row of ids for each write. Those in
 * its `open` list are deleted behind the committed offset; those in its `kept` list stay, for replays.
 */
import { PermanentError, StepUnavailableError } from "../../../steps/step.ts";
import {
  type Connection,
  type Dialect,
  PROGRESS_TABLE,
  type Session,
  type TextRow,
} from "../dialect.ts";
import { createOwnTable } from "../own_table.ts";
import type { Column } from "../table_shape.ts";
import { HEAD, type Head } from "./head.ts";
import { encodeIds, type Id, type IdRange, rangeOf, WrittenIds } from "./id_list.ts";

export type StoredHead = { readonly head: Head; readonly warning: string | undefined };

const TABLE = PROGRESS_TABLE;
const LISTS_PER_READ = 500;

/** Numbers are text, since not every database has unsigned integers of 64 bits. */
function padded(number: bigint | number | string): string {
  return String(number).padStart(20, "0");
}

export async function createProgressTable<C extends Column>(
  dialect: Dialect<C>,
  connection: Connection<C>,
  signal: AbortSignal,
): Promise<void> {
  const { textType: text, tableOptions } = dialect.progress;
  const create =
    `create table if not exists ${TABLE} (list varchar(32), last_number varchar(20), ` +
    `write_number varchar(20), first_number varchar(20), pipeline ${text}, content ${text}, ` +
    `warning ${text}, primary key (list, last_number, write_number))${tableOptions}`;
  await createOwnTable(dialect, connection, signal, { name: TABLE, create, user: "exactlyOnce" });
}

/** Reads and writes the table within one transaction. An error here never makes a dead letter. */
export class ProgressTable<C extends Column> {
  constructor(
    private readonly dialect: Dialect<C>,
    private readonly session: Session<C>,
    private readonly pipelineId: string,
  ) {}

  /** Other writers of the partition wait until the transaction ends. */
  async lockHead(list: string): Promise<StoredHead | undefined> {
    const { forUpdate } = this.dialect.progress;
    const select = `select content, warning from ${TABLE} where list = ?${forUpdate}`;
    const [row] = await this.#execute(select, [list]);
    return row && this.#toHead(row);
  }

  async readHead(list: string): Promise<StoredHead | undefined> {
    const [row] = await this.#execute(`select content, warning from ${TABLE} where list = ?`, [
      list,
    ]);
    return row && this.#toHead(row);
  }

  /** Those of the lists that exist. */
  async readHeads(lists: readonly string[]): Promise<Map<string, StoredHead>> {
    const heads = new Map<string, StoredHead>();
    for (let at = 0; at < lists.length; at += LISTS_PER_READ) {
      const some = lists.slice(at, at + LISTS_PER_READ);
      const select = `select list, content, warning from ${TABLE} where list in (${
        some.map(() => "?")
      })`;
      for (const row of await this.#execute(select, some)) {
        heads.set(row.list ?? "", this.#toHead(row));
      }
    }
    return heads;
  }

  /** See `Dialect.progress`. `table` is undefined for a name with `${…}`. */
  async findSchema(table = ""): Promise<string> {
    const { selectSchema } = this.dialect.progress;
    if (selectSchema === undefined || table.includes(".")) return "";
    return (await this.#execute(selectSchema, [table]))[0]?.name ?? "";
  }

  async readIds(lists: readonly [string, string], { first, last }: IdRange): Promise<WrittenIds> {
    const rows = await this.#execute(
      `select content from ${TABLE} where list in (?, ?) and last_number >= ? and first_number <= ?`,
      [...lists, padded(first), padded(last)],
    );
    return this.#parse(() => new WrittenIds(rows.map(({ content }) => content ?? "")));
  }

  /** Of two writers that find no head, the second one fails here. */
  writeHead(list: string, { head, warning = "" }: StoredHead, isNew: boolean): Promise<unknown> {
    const statement = isNew
      ? `insert into ${TABLE} (pipeline, content, warning, list, last_number, write_number) ` +
        "values (?, ?, nullif(?, ''), ?, '', '')"
      : `update ${TABLE} set pipeline = ?, content = ?, warning = nullif(?, '') where list = ?`;
    return this.#execute(statement, [this.pipelineId, JSON.stringify(head), warning, list]);
  }

  addIds(list: string, writes: number, ids: readonly Id[]): Promise<unknown> {
    const { first, last } = rangeOf(ids);
    return this.#execute(
      `insert into ${TABLE} (list, last_number, write_number, first_number, pipeline, content) ` +
        "values (?, ?, ?, ?, ?, ?)",
      [list, padded(last), padded(writes), padded(first), this.pipelineId, encodeIds(ids)],
    );
  }

  deleteIds(list: string, after: string, upTo: string): Promise<unknown> {
    const remove = `delete from ${TABLE} where list = ? and last_number > ? and last_number <= ?`;
    return this.#execute(remove, [list, padded(after), padded(upTo)]);
  }

  moveIds(from: string, to: string): Promise<unknown> {
    return this.#execute(`update ${TABLE} set list = ? where list = ?`, [to, from]);
  }

  #toHead({ content, warning }: TextRow): StoredHead {
    return {
      head: this.#parse(() => HEAD.parse(JSON.parse(content ?? ""))),
      warning: warning || undefined,
    };
  }

  #parse<T>(parse: () => T): T {
    try {
      return parse();
    } catch {
      const id = this.pipelineId.replaceAll("'", "''");
      throw new PermanentError(
        `table ${TABLE} has a row that was changed by hand; undo that, or accept repeats with ` +
          `\`delete from ${TABLE} where pipeline = '${id}'\``,
      );
    }
  }

  #execute(statement: string, values: readonly string[]): ReturnType<Session<C>["execute"]> {
    return this.session.execute(statement, values).catch((thrown: unknown) => {
      if (thrown instanceof StepUnavailableError) throw thrown;
      const { message } = this.dialect.toWriteError(thrown);
      throw new StepUnavailableError(`table ${TABLE}: ${message}`);
    });
  }
}
