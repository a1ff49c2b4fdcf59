/** The statements of the source that polls. */
import type { Field, Shape } from "../../../model/record/mod.ts";
import type { Cursor } from "../../../databases/polling/cursor.ts";
import type {
  Facts,
  Inspection,
  Newest,
  Polled,
  PolledRow,
  ReadOptions,
  Relation,
} from "../../../databases/polling/polled.ts";
import { quoteTable } from "../../../databases/sql/column_types.ts";
import { type StepContext, StepUnavailableError } from "../../../steps/step.ts";
import { describe, type Query, quoteText } from "../connection/database.ts";
import { readFields } from "./fields.ts";
import { waitForTransactions } from "../connection/open_transactions.ts";
import { columnOf, compareCursor, readFacts, readFrom } from "./relation.ts";

/** Local times are at most this far ahead of UTC. */
const LARGEST_OFFSET = "interval '14 hours'";
const CLOCK_SKEW = "interval '1 minute'";

export class PostgresPolled implements Polled {
  #known: { readonly columns: string; readonly shape: Shape } | undefined;

  /** Each statement of `query` is a transaction. */
  constructor(
    private readonly options: ReadOptions,
    readonly relation: Relation,
    private readonly query: Query,
    private readonly context: StepContext,
    private readonly signal: AbortSignal,
  ) {}

  readFacts(): Promise<Facts> {
    return readFacts(this.query, this.options, this.relation);
  }

  inspect(last: Cursor | undefined): Promise<Inspection> {
    return inspectRows(this.query, this.options, this.relation, last);
  }

  waitForTransactions(): Promise<void> {
    return waitForTransactions(this.query, this.context, this.signal);
  }

  async findNewest(last: Cursor | undefined): Promise<Newest | undefined> {
    const { from, columns, clock } = this.relation;
    const conditions = [this.#hasCursor()];
    // A query can be much faster with a lower bound.
    if (this.options.table === undefined) conditions.push(this.#compare(">", last));
    // A position in the future would hide all rows until then.
    if (clock !== undefined && this.options.follow) {
      conditions.push(`${columnOf(columns[0])} <= ${latestTime(this.relation)}`);
    }
    const [newest] = await this.query<Newest>(
      `select ${this.#cursorText()} as cursor, ${this.#compare(">", last)} as "isNew",
         ${this.#compare(">=", last)} as "isReached"
       from (select ${columns.map(columnOf).join(", ")} from ${from}
         where ${conditions.join(" and ")}
         order by ${columns.map((column) => `${columnOf(column)} desc`).join(", ")} limit 1) r`,
    );
    return newest;
  }

  async readRows(
    last: Cursor | undefined,
    end: Cursor,
    limit: number,
  ): Promise<readonly PolledRow[]> {
    const { from, columns } = this.relation;
    // The statement must not name a column that is gone.
    const isPlain = this.#known?.shape.fields.every((it) => literalOf(it) === undefined);
    const literals = isPlain
      ? []
      : (await this.readShape()).fields.flatMap((it) => literalOf(it) ?? []);
    const selected = [
      "row_to_json(r.*)::text as json",
      `${this.#cursorText()} as cursor`,
      ...literals.map(({ sql }, i) => `${sql} as literal_${i}`),
    ];
    const rows = await this.query<PolledRow & Record<`literal_${number}`, string | null>>(
      `select ${selected.join(", ")} from ${from}
         where ${this.#hasCursor()} and ${this.#compare(">", last)} and ${
        compareCursor(columns, "<=", end)
      }
         order by ${columns.map(columnOf).join(", ")} limit ${limit}`,
    );
    if (literals.length === 0) return rows;
    return rows.map((row) => {
      const found = literals.map(({ name }, i) => [name, row[`literal_${i}`]]).filter(([, it]) =>
        it
      );
      return found.length === 0 ? row : { ...row, literals: Object.fromEntries(found) };
    });
  }

  async readShape(): Promise<Shape> {
    const { query } = this;
    const { from, key } = this.relation;
    const found = await describe(query, `select r.* from ${from}`);
    const columns = JSON.stringify(found);
    if (this.#known?.columns !== columns) {
      // Numbered names go by position.
      if (await readFrom(query, this.options) !== from) {
        throw new StepUnavailableError("the columns of the query have changed; it is read again");
      }
      this.#known = { columns, shape: { fields: (await readFields(query, found)).fields, key } };
    }
    return this.#known.shape;
  }

  #hasCursor(): string {
    return this.relation.columns.map((column) => `${columnOf(column)} is not null`).join(" and ");
  }

  #compare(operator: ">" | ">=", last: Cursor | undefined): string {
    return last ? compareCursor(this.relation.columns, operator, last) : "true";
  }

  #cursorText(): string {
    const values = this.relation.columns.map((column) => `${columnOf(column)}::text`);
    return `json_build_array(${values.join(", ")})::text`;
  }
}

/** For a column of which `row_to_json` can lose something: an expression with the text of such a value. */
function literalOf({ name, native }: Field): { name: string; sql: string } | undefined {
  const column = columnOf(name);
  const type = native?.name ?? "";
  if (/^jsonb?$/.test(type)) {
    return { name, sql: `case ${type}_typeof(${column}) when 'null' then 'null' end` };
  }
  if (!type.endsWith("[]")) return undefined;
  return { name, sql: `case when array_dims(${column}) ~ '[[](?!1:)' then ${column}::text end` };
}

/** An SQL expression for the latest value that a time cursor can have by now. */
function latestTime({ clock }: Relation): string {
  return clock === "instant" ? "now()" : `now() + ${LARGEST_OFFSET}`;
}

async function inspectRows(
  query: Query,
  options: ReadOptions,
  relation: Relation,
  last: Cursor | undefined,
): Promise<Inspection> {
  const { from, columns, clock } = relation;
  const isHeld = clock !== undefined && options.follow
    ? `exists (select from ${from} where ${columnOf(columns[0])} > ${
      latestTime(relation)
    } + ${CLOCK_SKEW})`
    : "false";
  const now = clock === "instant" ? "now()" : `greatest(localtimestamp,
    now() at time zone (select reset_val from pg_settings where name = 'TimeZone'))`;
  const isAhead = clock !== undefined && last?.[0] !== undefined
    ? `${quoteText(last[0])} > ${now} + ${CLOCK_SKEW}`
    : "false";
  type Found = { readonly nulls: string; readonly held: boolean; readonly ahead: boolean };
  // Without the columns that are `not null`, the usual table needs no scan.
  const nullable = await listNullable(query, options, columns);
  const hasNull = ["false", ...nullable.map((name) => `${columnOf(name)} is null`)].join(" or ");
  const [found] = await query<Found>(
    `select (select count(*) from ${from} where ${hasNull}) as nulls, ${isHeld} as held,
       ${isAhead} as ahead`,
  );
  return {
    nullCount: Number(found?.nulls),
    isHeld: found?.held === true,
    isAhead: found?.ahead === true,
  };
}

async function listNullable(
  query: Query,
  { table }: ReadOptions,
  columns: readonly string[],
): Promise<readonly string[]> {
  if (table === undefined) return columns;
  const required = await query<{ readonly name: string }>(
    "select attname as name from pg_attribute where attrelid = to_regclass($1) and attnotnull",
    [quoteTable(table)],
  );
  return columns.filter((column) => !required.some(({ name }) => name === column));
}
