/** Writes rows to their tables, with the result of writing them one by one. */
import { Buffer } from "node:buffer";
import type { TableCells } from "../../../databases/sql/write/bulk.ts";
import { valueIn } from "../../../databases/sql/write/cells.ts";
import type { Cells, RowCells } from "../../../databases/sql/dialect.ts";
import { netChanges, splitByOperation, withKey } from "../../../databases/sql/changes.ts";
import { isPartial, type Row } from "../../../databases/sql/rows.ts";
import type { TableShape } from "../../../databases/sql/table_shape.ts";
import { TimeLimitError } from "../../../steps/time_limit.ts";
import { TargetError, WriteError } from "../../../steps/write_records.ts";
import type { Client } from "../connection/database.ts";
import { MISFITS } from "../connection/errors.ts";
import { quoteName, quoteTable } from "../connection/quote.ts";
import { literalOf, rowLiterals } from "./row_literals.ts";
import { WriteZone } from "./write_zone.ts";
import type { MysqlColumn, MysqlTable } from "../columns/table.ts";
import { exactly, matches } from "../columns/write_values.ts";

type Shape = TableShape<MysqlColumn>;
type Options = { readonly deletes: boolean };
/** Rows that share a statement. */
type Batch = { readonly head: string; readonly tail: string; values: string };
/** How the rows with the same cells are written. */
type Plan = {
  readonly cells: RowCells<MysqlColumn>;
  readonly target: string;
  readonly columns: readonly MysqlColumn[];
  readonly head: string;
  /** Undefined if each row needs an update first. */
  readonly tail: string | undefined;
  readonly literalsOf: (row: Row, values: readonly string[]) => string;
};

/** Of the first statement. The server runs each while the next one is encoded, so that can be twice as long. */
const FIRST_CHARS = 32 * 1_024;
const STATEMENT_CHARS = 256 * 1_024;
const DELETED_KEYS = 500;
/** MySQL has no statement that raises an error within an insert. */
const FAIL = "(select 1 union all select 2)";

export class RowWriter {
  #running: Promise<unknown> = Promise.resolve();
  #batch: Batch | undefined;
  #batchChars = FIRST_CHARS;
  #zone: WriteZone | undefined;

  /** `nameOf` gives the table that takes the rows. */
  constructor(
    private readonly client: Client,
    private readonly options: Options,
    private readonly cells: Cells<MysqlColumn>,
    private readonly nameOf: (table: string) => string,
  ) {}

  /** `shapes`: by table. */
  write(shapes: ReadonlyMap<string, Shape>, rows: readonly Row[]): Promise<void> {
    return this.#run([...shapes.values()], async () => {
      for (const part of this.#order(shapes, rows).flatMap(splitByOperation)) {
        const [{ table, op }] = part;
        const shape = shapes.get(table) as Shape;
        if (op === "truncate") await this.#send(`delete from ${quoteTable(table)}`);
        else if (op === "delete") await this.#delete(quoteTable(table), shape, part);
        else await this.#upsert(table, shape, part);
      }
    });
  }

  /** Returns false, and writes nothing, if each row needs an update first. */
  async writeCells(shape: Shape, { first, rows }: TableCells<MysqlColumn>): Promise<boolean> {
    checkKey(first.table, shape.table as MysqlTable, shape.keyColumns());
    const { head, tail, literalsOf } = this.#plan(
      first.table,
      shape,
      first,
      this.cells.of(first, shape),
    );
    if (tail === undefined) return false;
    const values = [...rows.form.names];
    await this.#run([shape], async () => {
      for (let cell = 0; cell < rows.cellCount;) {
        for (let i = 0; i < values.length; i++) values[i] = rows.jsonAt(cell++);
        const literals = literalsOf(first, values);
        if (!this.#join(head, literals)) await this.#add({ head, tail, values: literals });
      }
    });
    return true;
  }

  async #run(shapes: readonly Shape[], send: () => Promise<void>): Promise<void> {
    const isInZone = shapes.some(({ columns }) => columns[0]?.isInZone);
    if (isInZone) this.#zone = new WriteZone(this.client, () => this.#settle());
    try {
      await this.#zone?.enter("");
      await send();
      await this.#flush();
    } finally {
      await this.#running.finally(() => this.#zone?.leave());
    }
  }

  async #settle(): Promise<void> {
    await this.#flush();
    await this.#running;
  }

  #order(shapes: ReadonlyMap<string, Shape>, rows: readonly Row[]): (readonly Row[])[] {
    const { deletes } = this.options;
    const shapeOf = (name: string) => shapes.get(name) as Shape;
    // There is nothing to delete in a table that `create` has not made yet.
    const keyed = !deletes ? rows : rows.flatMap((row) => {
      const shape = shapeOf(row.table);
      return shape.columns.length === 0 && row.op !== "upsert" ? [] : withKey(row, shape);
    });
    // Foreign keys and triggers see the order of the tables.
    const isOrdered = shapes.values().map(({ table }) => table as MysqlTable)
      .some((it) => it.hasTriggers || it.hasForeignKeys || it.isView);
    if (isOrdered || (shapes.size === 1 && !deletes)) return [keyed];
    // A database writes each key in one way.
    return Array.from(
      Map.groupBy(keyed, ({ table }) => table),
      ([name, rows]) =>
        shapeOf(name).key.length > 0 && rows.every(({ isChange }) => isChange)
          ? netChanges(rows)
          : rows,
    );
  }

  async #delete(target: string, shape: Shape, rows: readonly Row[]): Promise<void> {
    const hasKey = shape.key.length > 0;
    const step = hasKey ? DELETED_KEYS : 1;
    for (let from = 0; from < rows.length; from += step) {
      const some = rows.slice(from, from + step);
      const columns = hasKey ? shape.keyColumns() : shape.columnsOf(some[0] as Row);
      const literals = some.map((row) => columns.map((it) => this.#literalOf(row, shape, it)));
      await this.#zone?.enter(literals.join());
      await this.#send(
        `delete from ${target} where ${whereOf(columns, literals)}${hasKey ? "" : " limit 1"}`,
      );
    }
  }

  /** The server writes the rows of a statement in order, so a key can occur again. */
  async #upsert(name: string, shape: Shape, rows: readonly Row[]): Promise<void> {
    checkKey(name, shape.table as MysqlTable, shape.keyColumns());
    let plan: Plan | undefined;
    for (const row of rows) {
      const cells = this.cells.of(row, shape);
      if (plan?.cells !== cells) plan = this.#plan(name, shape, row, cells);
      const { head, tail } = plan;
      if (tail === undefined || (isPartial(row) && shape.key.length > 0)) {
        await this.#updateOrInsert(plan, shape, row);
        continue;
      }
      const values = plan.literalsOf(row, row.object.values);
      if (!this.#join(head, values)) await this.#add({ head, tail, values });
    }
  }

  /** Adds a row to the open statement, if that needs no wait. */
  #join(head: string, values: string): boolean {
    const batch = this.#batch;
    const fits = this.#zone === undefined && batch?.head === head &&
      batch.values.length + values.length <= this.#batchChars;
    if (fits) batch.values += `,${values}`;
    return fits;
  }

  async #add(row: Batch): Promise<void> {
    if (this.#zone !== undefined) await this.#zone.enter(row.values);
    if (this.#batch !== undefined && this.#batch.head !== row.head) await this.#flush();
    if ((this.#batch?.values.length ?? 0) + row.values.length > this.#batchChars) {
      await this.#flush();
      this.#batchChars = Math.min(2 * this.#batchChars, STATEMENT_CHARS);
    }
    if (this.#batch === undefined) this.#batch = row;
    else this.#batch.values += `,${row.values}`;
  }

  #plan(name: string, shape: Shape, row: Row, cells: RowCells<MysqlColumn>): Plan {
    const target = quoteTable(this.nameOf(name));
    const table = shape.table as MysqlTable;
    const key = shape.keyColumns();
    const columns = shape.columnsOf(row).filter(({ isGenerated }) => !isGenerated);
    // An insert checks its row before it looks for the key.
    const lacksValues = table.columns.some((it) =>
      !it.isGenerated && !columns.includes(it) &&
      (it.isRequired || table.hasChecks || table.hasTriggers)
    );
    const isUnguarded = table.isView || key.some(({ isGenerated }) => isGenerated);
    const head = `insert into ${target} (${columns.map((it) => quoteName(it.name))}) values `;
    const tail = key.length === 0
      ? ""
      : lacksValues || isUnguarded
      ? undefined
      : this.#onDuplicate(target, table, key, shape.keepsFirst ? [] : columns);
    const literalsOf = rowLiterals(columns, row.names, cells);
    return { cells, target, columns, head, tail, literalsOf };
  }

  async #updateOrInsert({ target, columns, head }: Plan, shape: Shape, row: Row): Promise<void> {
    const key = shape.keyColumns();
    await this.#settle();
    const literals = columns.map((it) => this.#literalOf(row, shape, it));
    await this.#zone?.enter(literals.join());
    const changes = columns.map(({ name }, i) => `${quoteName(name)} = ${literals[i]}`);
    const where = whereOf(key, [key.map((it) => this.#literalOf(row, shape, it))]);
    const found = shape.keepsFirst
      ? (await this.client.rows(`select 1 from ${target} where ${where} limit 1 for update`)).length
      : await this.#execute(`update ${target} set ${changes} where ${where}`);
    if (found === 0 && !isPartial(row)) await this.#execute(`${head}(${literals})`);
  }

  /** The clause applies to a row that any unique index finds, so it fails unless that row has the key. */
  #onDuplicate(
    target: string,
    { indexes }: MysqlTable,
    key: readonly MysqlColumn[],
    columns: readonly MysqlColumn[],
  ): string {
    const { isMariaDb } = this.client.server;
    const oldOf = ({ name }: MysqlColumn) => `${target}.${quoteName(name)}`;
    const newOf = ({ name }: MysqlColumn) =>
      isMariaDb ? `values(${quoteName(name)})` : `conveyor_new.${quoteName(name)}`;
    const unique = indexes.filter(({ isUnique }) => isUnique);
    const isCertain = unique.length === 1 && unique[0]?.columns.length === key.length &&
      key.every(({ family }) => family === "integer");
    const isSame = key.map((it) => `${exactly(oldOf(it), it)} <=> ${exactly(newOf(it), it)}`);
    const first = oldOf(key[0] as MysqlColumn);
    const changes = [
      `${first} = ${isCertain ? first : `if(${isSame.join(" and ")}, ${first}, ${FAIL})`}`,
      ...columns.filter((it) => !key.includes(it)).map((it) => `${oldOf(it)} = ${newOf(it)}`),
    ];
    return `${isMariaDb ? "" : " as conveyor_new"} on duplicate key update ${changes.join(", ")}`;
  }

  #literalOf(row: Row, shape: Shape, column: MysqlColumn): string {
    const cell = this.cells.of(row, shape).get(column);
    return literalOf(valueIn(row.object, cell), row, column, cell);
  }

  async #flush(): Promise<void> {
    const batch = this.#batch;
    this.#batch = undefined;
    if (batch !== undefined) await this.#send(batch.head + batch.values + batch.tail);
  }

  /** Does not wait for its result. */
  async #send(statement: string): Promise<void> {
    await this.#settle();
    this.#running = this.#execute(statement);
    this.#running.catch(() => {});
  }

  /** Returns the number of rows that it has found. */
  async #execute(statement: string): Promise<number> {
    const { execute, rows, server: { maxPacketBytes } } = this.client;
    if (3 * statement.length >= maxPacketBytes && Buffer.byteLength(statement) >= maxPacketBytes) {
      throw new WriteError(
        `the row exceeds max_allowed_packet, ${maxPacketBytes} bytes; raise it`,
        "record",
      );
    }
    const { warningStatus, affectedRows } = await execute(statement).catch((error: unknown) => {
      throw error instanceof TimeLimitError ? new WriteError(error.message, "load") : error;
    });
    // Even in strict mode, a rounded decimal or a space that is cut off is only a note.
    const warnings = warningStatus > 0 && !statement.startsWith("delete")
      ? await rows("show warnings")
      : [];
    const [, , message] = warnings.find(([, code]) => MISFITS.includes(Number(code))) ?? [];
    if (message !== undefined) throw new WriteError(String(message), "record");
    return affectedRows;
  }
}

function whereOf(
  columns: readonly MysqlColumn[],
  literals: readonly (readonly string[])[],
): string {
  return matches(columns.map((it) => [quoteName(it.name), it]), literals);
}

function checkKey(name: string, table: MysqlTable, key: readonly MysqlColumn[]): void {
  if (key.length === 0 && !table.hasTransactions) {
    throw new TargetError({
      text:
        `table ${name} has no transactions, so a refused batch would leave rows behind; set key, or run ` +
        `\`alter table ${quoteTable(name)} engine = InnoDB\``,
      options: [["key"]],
    }, "some");
  }
  const isIndexed = table.indexes.some(({ isUnique, columns }) =>
    isUnique && columns.every((name) => key.some((it) => it.name === name))
  );
  if (key.length === 0 || isIndexed || table.isView) return;
  throw new TargetError(
    `table ${name} has no unique index on its key; run \`alter table ${
      quoteTable(name)
    } add unique ` +
      `(${key.map((it) => quoteName(it.name)).join(", ")})\`, or correct key`,
    "some",
  );
}
