/** Checksums and digests of the rows of a table, for comparing it with another. */
import type {
  BucketSum,
  HashedRow,
  Key,
  KeyRange,
  RowDigest,
  RowReader,
  Slice,
  View,
} from "../../../steps/capabilities/mirror_ports.ts";
import { HASH_DIGITS, KEY_DIGITS } from "../../../databases/mirror/common_texts.ts";
import { quoteName } from "../../../databases/sql/column_types.ts";
import { type Database, quoteText } from "../connection/database.ts";
import { sqlState, unavailable } from "../connection/errors.ts";
import { POSTGRES_LIMITS } from "../limits.ts";
import { hashOf } from "./row_hashes.ts";

/** `filter`: a condition for the rows that count. */
export type RowSet = { readonly sqlName: string; readonly filter?: string | null | undefined };

type Column = { readonly name: string; readonly type: string; readonly plainType: string };
type Facts = { readonly from: string; readonly columns: readonly Column[] };

const SCANNED_ROWS = 1_000;
/** No text of PostgreSQL has a null character, and the server refuses JSON with one. */
const HAS_NUL = /(?<!\\)(\\\\)*\\u0000/;
/** The sums of a large table take long, which must not end a job. */
const PATIENT = {
  limitMs: POSTGRES_LIMITS.readMs,
  slowMs: POSTGRES_LIMITS.readMs,
  isPatient: true,
};

/** A policy is an error, instead of hiding rows. Compiling the expressions of a checksum takes longer than a range. */
const SETTINGS = "select set_config('row_security', 'off', true), set_config('jit', 'off', true)";
/** The planner expects a bucket for each row, and would sort the table. */
const GROUPING =
  `${SETTINGS}, set_config('enable_sort', 'off', true), set_config('work_mem', '32MB', true)`;

const COLUMNS = `
  select attname as name, format_type(atttypid, atttypmod) as type, format_type(atttypid, -1) as "plainType",
    relkind = 'r' and not exists (select from pg_trigger where tgrelid = attrelid and not tgisinternal
      and $2::boolean) as "isOnly"
  from pg_attribute join pg_class on oid = attrelid
  where attrelid = to_regclass($1) and attnum > 0 and not attisdropped order by attnum`;

export class PostgresRows implements RowReader {
  readonly dialect = "postgres";
  readonly #facts = new Map<string, Facts>();

  constructor(
    private readonly database: Pick<Database, "transaction">,
    private readonly signal: AbortSignal,
    private readonly rowsOf: (table: string) => RowSet,
  ) {}

  async columns(table: string): Promise<ReadonlyMap<string, string>> {
    this.#facts.delete(table);
    return new Map((await this.#factsOf(table)).columns.map(({ name, type }) => [name, type]));
  }

  async list(view: View, range: Slice, limit: number): Promise<readonly RowDigest[]> {
    return await this.#query(
      `select ${keyOf(view)} as key, ${digestOf(view)} as digest
       from ${await this.#within(view, range)} order by ${keyColumns(view)} limit ${limit}`,
    );
  }

  async listHashed(view: View, slice: Slice, limit?: number): Promise<readonly HashedRow[]> {
    const from = await this.#within(view, slice);
    const order = `order by ${keyColumns(view)}`;
    const names = new Set([
      ...view.key,
      ...view.texts?.keys() ?? [],
      ...view.columns.map((it) => it.name),
    ]);
    const digest = view.texts?.size ? digestOf(view) : "''";
    const rows = limit === undefined
      ? from
      : `(select ${[...names].map(columnOf)} from ${from} ${order} limit ${limit}) t ${order}`;
    return await this.#query(
      `select ${keyOf(view)} as key, ${digest} as digest,
         ${rowHashOf(view)}::text as hash, ${await this.#keyHashOf(
        view,
      )} as "keyHash" from ${rows}`,
    );
  }

  async sumHashes(view: View, range: KeyRange, bucketCount: number): Promise<readonly BucketSum[]> {
    const isGrouped = bucketCount > 1;
    return await this.#query(
      `select ${
        isGrouped ? `${await this.#keyHashOf(view)} % ${bucketCount}` : 0
      } as bucket, count(*)::float8 as count,
         coalesce(sum(${rowHashOf(view)}), 0)::text as sum
       from ${await this.#within(view, range)} ${isGrouped ? "group by 1" : ""}`,
      [],
      GROUPING,
    );
  }

  async whereKeys(view: View, keys: readonly Key[]): Promise<string> {
    const values = valuesOf(view, await this.#factsOf(view.table), "wanted.key");
    const list = quoteText(`[${keys.join()}]`);
    return `(${
      view.key.map(quoteName)
    }) in (select ${values} from json_array_elements(${list}) wanted (key))`;
  }

  find(view: View, keys: readonly Key[]): Promise<(RowDigest | undefined)[]> {
    const list = `${keyOf(view)} as key, ${digestOf(view)} as digest, t.xmin::text as version`;
    return this.select<RowDigest>(view, list, keys);
  }

  /** `list` is a select list over the table `t`. A key that its columns cannot hold finds no row. */
  async select<Row>(view: View, list: string, keys: readonly Key[]): Promise<(Row | undefined)[]> {
    if (keys.length === 0) return [];
    const facts = await this.#factsOf(view.table);
    const values = valuesOf(view, facts, "wanted.key");
    const found: (Row | undefined)[] = keys.map(() => undefined);
    try {
      const rows = await this.#run<Row & { at: number }>(
        `select wanted.at::int - 1 as at, found.*
         from json_array_elements($1) with ordinality wanted (key, at), lateral (
           select ${list} from ${facts.from} and (${
          keyColumns(view)
        }) = (${values}) limit 1) found`,
        [`[${keys.map((it) => HAS_NUL.test(it) ? "[]" : it).join()}]`],
      );
      for (const row of rows) found[row.at] = row;
      return found;
    } catch (error) {
      if (!/^(22(?!021|P05)|23)/.test(sqlState(error) ?? "")) throw unavailable(error);
      if (keys.length === 1) return found;
      const half = keys.length >> 1;
      const first = await this.select<Row>(view, list, keys.slice(0, half));
      return [...first, ...await this.select<Row>(view, list, keys.slice(half))];
    }
  }

  async endOfRange(view: View, range: KeyRange, count: number): Promise<Key | undefined> {
    const [last] = await this.#query<{ key: Key }>(
      `select ${keyOf(view)} as key from (select ${keyColumns(view)}
       from ${await this.#within(view, range)}
       order by ${keyColumns(view)} offset ${count - 1} limit 1) t`,
    );
    return last?.key;
  }

  async scan(view: View, take: (digests: readonly string[]) => Promise<void>): Promise<void> {
    const from = await this.#within(view, {});
    await this.database.transaction(this.signal, async (query) => {
      await query("set local row_security = off");
      await query(
        `declare rows no scroll cursor for select ${digestOf(view)} as digest from ${from}`,
      );
      for (;;) {
        const rows = await query<{ digest: string }>(`fetch ${SCANNED_ROWS} from rows`);
        if (rows.length === 0) return;
        await take(rows.map(({ digest }) => digest));
      }
    }, PATIENT).catch((error: unknown) => {
      throw unavailable(error);
    });
  }

  async parse(
    table: string,
    column: string,
    values: readonly string[],
  ): Promise<readonly string[]> {
    const { columns } = await this.#factsOf(table);
    const { plainType = "text" } = columns.find(({ name }) => name === column) ?? {};
    // A type without a zone would ignore an offset.
    const type = plainType.replace(/^timestamp without time zone$/, "timestamptz::timestamp");
    try {
      const found = await this.#run<{ json: string | null }>(
        `select to_json(value::${type})::text as json
         from json_array_elements_text($1) with ordinality given (value, at) order by at`,
        [`[${values.join()}]`],
      );
      return found.map(({ json }) => json ?? "null");
    } catch (error) {
      if (!/^(2[23]|42601)/.test(sqlState(error) ?? "")) throw unavailable(error);
      if (values.length === 1) return values;
      const half = values.length >> 1;
      const first = await this.parse(table, column, values.slice(0, half));
      return [...first, ...await this.parse(table, column, values.slice(half))];
    }
  }

  async #within(view: View, { after, upTo, buckets }: Slice): Promise<string> {
    const facts = await this.#factsOf(view.table);
    const bound = (operator: string, key: Key | undefined) =>
      key === undefined
        ? ""
        : ` and (${keyColumns(view)}) ${operator} (${
          valuesOf(view, facts, `${quoteText(key)}::json`)
        })`;
    const inBuckets = buckets === undefined
      ? ""
      : ` and ${await this.#keyHashOf(view)} % ${buckets.count} in (${buckets.numbers})`;
    return facts.from + bound(">", after) + bound("<=", upTo) + inBuckets;
  }

  async #keyHashOf(view: View): Promise<string> {
    if (view.texts?.size) {
      return `${hashOfColumns(view, (name) => view.key.includes(name), KEY_DIGITS)}::int`;
    }
    const { columns } = await this.#factsOf(view.table);
    const hash = view.key.reduce((seed, name) => {
      // The text of a UUID takes longer than the scan.
      const isUuid = columns.some((it) => it.name === name && it.type === "uuid") &&
        view.columns.some((it) => it.name === name && !it.isConverted);
      return isUuid
        ? `uuid_hash_extended(${columnOf(name)}, ${seed})`
        : `hashtextextended(${columnOf(name)}::text collate "C", ${seed})`;
    }, "0");
    return `(${hash} & ${16 ** KEY_DIGITS - 1})::int`;
  }

  async #factsOf(table: string): Promise<Facts> {
    const known = this.#facts.get(table);
    if (known !== undefined) return known;
    const { sqlName, filter } = this.rowsOf(table);
    // The trigger of a sink may pass its rows on to the tables that inherit from it.
    const columns = await this.#query<Column & { isOnly: boolean }>(COLUMNS, [
      sqlName,
      String(filter === undefined),
    ]);
    const from = `${columns[0]?.isOnly ? "only " : ""}${sqlName} t where (${filter ?? "true"})`;
    this.#facts.set(table, { from, columns });
    return { from, columns };
  }

  #query<Row>(
    statement: string,
    parameters: readonly string[] = [],
    settings: string = SETTINGS,
  ): Promise<readonly Row[]> {
    return this.#run<Row>(statement, parameters, settings).catch((error: unknown) => {
      throw unavailable(error);
    });
  }

  #run<Row>(
    statement: string,
    parameters: readonly string[],
    settings: string = SETTINGS,
  ): Promise<readonly Row[]> {
    return this.database.transaction(this.signal, (query) => {
      query(settings).catch(() => {});
      return query<Row>(statement, parameters);
    }, PATIENT);
  }
}

function columnOf(name: string): string {
  return `t.${quoteName(name)}`;
}

function keyColumns({ key }: View): string {
  return key.map(columnOf).join(", ");
}

function keyOf({ key, conversions }: View): string {
  return jsonListOf(
    key.map((name) => conversions?.get(name)?.toSource(columnOf(name)) ?? columnOf(name)),
  );
}

function jsonListOf(values: readonly string[]): string {
  return `array_to_json(array[${values.map((it) => `to_json(${it})`)}]::json[])::text`;
}

/** `json` is the expression of a key. */
function valuesOf({ key, conversions }: View, { columns }: Facts, json: string): string {
  return key.map((name, i) => {
    const type = columns.find((column) => column.name === name)?.plainType ?? "text";
    const text = `(${json}->>${i})`;
    return `${conversions?.get(name)?.toTarget(text) ?? text}::${type}`;
  }).join(", ");
}

/** An expression for the value of a column in the terms of the source. */
function readBack({ conversions }: View, name: string): string {
  const conversion = conversions?.get(name);
  const isKept = conversion === undefined || conversion.compares?.startsWith("bytes");
  return isKept ? columnOf(name) : conversion.toSource(columnOf(name));
}

function rowHashOf(view: View): string {
  return view.texts?.size ? hashOfColumns(view, () => true, HASH_DIGITS) : hashOfValues(view);
}

/** An array is hashed faster than the text of a row. Its hash is linear, so it is only the seed of another. */
function hashOfValues(view: View): string {
  const texts = comparedValues(view).map((it) => `(${it})::text collate "C"`);
  return `hashint4extended(0, hash_array_extended(array[${texts}]::text[], 0))`;
}

function hashOfColumns(view: View, isHashed: (name: string) => boolean, digits: number): string {
  const texts = [...view.texts ?? []].filter(([name]) => isHashed(name));
  return hashOf(texts.map(([name, text]) => ({ sql: readBack(view, name), text })), digits);
}

function wrap({ wrapped }: View, name: string, value: string): string {
  if (!wrapped?.has(name)) return value;
  return `case when num_nulls(${value}) = 0 then json_build_array(${value}) end`;
}

function comparedValues(view: View): string[] {
  // Without quotes and the offset of UTC, a value is the same in most columns that can hold it.
  return view.columns.map(({ name, isConverted }) =>
    isConverted
      ? `regexp_replace(to_jsonb(${
        wrap(view, name, columnOf(name))
      }) #>> '{}', '(?<=:\\d\\d|\\.\\d{1,6})\\+00:00$', '')`
      : columnOf(name)
  );
}

function digestOf(view: View): string {
  if (view.givesValues) {
    return jsonListOf(view.columns.map(({ name }) => wrap(view, name, readBack(view, name))));
  }
  return view.columns.length === 0
    ? "''"
    : `encode(sha256(convert_to(row(${comparedValues(view)})::text, 'UTF8')), 'base64')`;
}
