/** The rows of a table, for comparing it with another. */
import { createHash } from "node:crypto";
import { HASH_DIGITS, KEY_DIGITS } from "../../../databases/mirror/common_texts.ts";
import { valuesOf } from "../../../databases/mirror/keys.ts";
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
import { canonicalJson } from "../../../databases/mirror/value_forms.ts";
import { PermanentError } from "../../../steps/step.ts";
import { WriteError } from "../../../steps/write_records.ts";
import type { Database } from "../connection/database.ts";
import { errorNumber, MISFITS, unavailable } from "../connection/errors.ts";
import { compareKey } from "../columns/key_order.ts";
import type { TextRow } from "../connection/link.ts";
import { quoteName, quoteTable } from "../connection/quote.ts";
import { converterOf, textOf, utcOf } from "../columns/read_values.ts";
import type { NamedColumn } from "../columns/result_columns.ts";
import { type MysqlColumn, type MysqlTable, readTable } from "../columns/table.ts";
import { isNegativeZero, matches, toLiteral, toText } from "../columns/write_values.ts";
import { withZeroDates, type ZeroDates } from "../columns/zero_dates.ts";
import { MYSQL_LIMITS } from "../limits.ts";
import { hashOf } from "./row_hashes.ts";

const FOUND_KEYS = 500;
/** The sums of a large table take long, which must not end a job. */
const PATIENT = { limitMs: MYSQL_LIMITS.readMs, slowMs: MYSQL_LIMITS.readMs };
/** Longer digests are hashed. */
const DIGEST_CHARS = 64;

export class MysqlRows implements RowReader {
  readonly dialect = "mysql";
  readonly #columns = new Map<string, readonly MysqlColumn[]>();
  #isFixed = false;

  constructor(
    private readonly database: Pick<Database, "use">,
    private readonly signal: AbortSignal,
    private readonly options: ZeroDates = {},
  ) {}

  /** For a snapshot, whose tables keep their definition. */
  knowing(table: string, { columns }: MysqlTable): this {
    this.#columns.set(table, columns);
    this.#isFixed = true;
    return this;
  }

  async columns(table: string): Promise<ReadonlyMap<string, string>> {
    if (!this.#isFixed) this.#columns.delete(table);
    return new Map((await this.#columnsOf(table)).map(({ name, type }) => [name, type]));
  }

  async list(view: View, slice: Slice, limit: number): Promise<readonly RowDigest[]> {
    const { key, compared } = await this.#resolve(view);
    const rows = await this.#query(
      `select ${listOf([...key, ...compared])} from ${await this.#inSlice(view, key, slice)}
       order by ${key.map(columnOf)} limit ${limit}`,
    );
    return rows.map(digester(view, key, compared));
  }

  async listHashed(view: View, slice: Slice, limit?: number): Promise<readonly HashedRow[]> {
    const { key, compared } = await this.#resolve(
      view.texts?.size ? view : { ...view, columns: [] },
    );
    const { hash, keyHash } = await this.#hashesOf(view);
    const hashes = `concat(${hash}) __conveyor_hash, ${keyHash} __conveyor_key`;
    const rows = await this.#query(
      `select ${listOf([...key, ...compared])}, ${hashes}
       from ${await this.#inSlice(view, key, slice)}
       ${limit === undefined ? "" : `order by ${key.map(columnOf)} limit ${limit}`}`,
    );
    const digest = digester(view, key, compared);
    return rows.map((row) => ({
      ...digest(row),
      hash: String(row.at(-2)),
      keyHash: Number(row.at(-1)),
    }));
  }

  async sumHashes(view: View, range: KeyRange, bucketCount: number): Promise<readonly BucketSum[]> {
    const { key } = await this.#resolve(view);
    const { hash, keyHash } = await this.#hashesOf(view);
    const isGrouped = bucketCount > 1;
    const rows = await this.#query(
      `select ${isGrouped ? `${keyHash} % ${bucketCount}` : 0}, count(*), sum(${hash})
       from ${within(view, key, range)} ${isGrouped ? "group by 1" : ""}`,
    );
    return rows.map(([bucket, count, sum]) => ({
      bucket: Number(bucket),
      count: Number(count),
      sum: sum ?? "0",
    }));
  }

  async whereKeys(view: View, keys: readonly Key[]): Promise<string> {
    const { key } = await this.#resolve(view);
    const literals = keys.map((it) =>
      literalsOf(textsOf(valuesOf(it), key) ?? key.map(() => null), key)
    );
    return matches(key.map((it) => [quoteName(it.name), it]), literals);
  }

  async find(view: View, keys: readonly Key[]): Promise<(RowDigest | undefined)[]> {
    const { key, compared } = await this.#resolve(view);
    const digest = digester(view, key, compared);
    return (await this.select(view.table, key, [...key, ...compared], keys)).map((it) =>
      it && digest(it)
    );
  }

  /** The texts of `columns` for each of the keys. A key that its columns cannot hold finds no row. */
  async select(
    table: string,
    key: readonly MysqlColumn[],
    columns: readonly MysqlColumn[],
    keys: readonly Key[],
  ): Promise<(TextRow | undefined)[]> {
    const wanted = keys.map((it) => textsOf(valuesOf(it), key));
    const found = new Map<string, TextRow>();
    const converters = key.map(converterOf);
    const read = async (some: readonly (readonly (string | null)[])[]): Promise<void> => {
      const literals = some.map((texts) => literalsOf(texts, key));
      try {
        const where = matches(key.map((it) => [columnOf(it), it]), literals);
        const select = `select ${listOf([...key, ...columns])} from ${
          quoteTable(table)
        } where ${where}`;
        for (const row of await this.#run(select)) {
          const json = converters.map((convert, i) => convert(row[i] ?? ""));
          found.set(JSON.stringify(textsOf(json, key)), row.slice(key.length));
        }
      } catch (error) {
        if (!MISFITS.includes(errorNumber(error))) throw unavailable(error);
        if (some.length === 1) return;
        await read(some.slice(0, some.length >> 1));
        await read(some.slice(some.length >> 1));
      }
    };
    const valid = wanted.filter((it) => it !== undefined);
    for (let from = 0; from < valid.length; from += FOUND_KEYS) {
      await read(valid.slice(from, from + FOUND_KEYS));
    }
    return wanted.map((texts) => texts && found.get(JSON.stringify(texts)));
  }

  async endOfRange(view: View, range: KeyRange, count: number): Promise<Key | undefined> {
    const { key } = await this.#resolve(view);
    const [last] = await this.#query(
      `select ${listOf(key)} from ${within(view, key, range)}
       order by ${key.map(columnOf)} limit 1 offset ${count - 1}`,
    );
    return last && digester(view, key, [])(last).key;
  }

  async scan(view: View, take: (digests: readonly string[]) => Promise<void>): Promise<void> {
    const { compared } = await this.#resolve(view);
    const [select, digest] = [
      `select ${listOf(compared)} from ${quoteTable(view.table)}`,
      digester(view, [], compared),
    ];
    await this.database.use(
      { signal: this.signal, ...PATIENT },
      async ({ link, wait }) => {
        for await (const rows of link.stream(select, wait)) {
          await take(
            rows.map((row) => digest(row).digest),
          );
        }
      },
    ).catch(rethrow);
  }

  async #inSlice(view: View, key: readonly MysqlColumn[], slice: Slice): Promise<string> {
    const { buckets } = slice;
    if (buckets === undefined) return within(view, key, slice);
    const { keyHash } = await this.#hashesOf(view);
    return `${within(view, key, slice)} and ${keyHash} % ${buckets.count} in (${buckets.numbers})`;
  }

  /** Returns the expressions for the hashes of a row and of its key. */
  async #hashesOf(view: View): Promise<Record<"hash" | "keyHash", string>> {
    if (!view.texts?.size) {
      const { key, compared } = await this.#resolve(view);
      const checksums = key.map((it) => `crc32(${textOf(columnOf(it), it)})`);
      const keyHash = `crc32(concat_ws(',', ${["''", ...checksums]})) % ${16 ** KEY_DIGITS}`;
      return { hash: hashOfValues(compared), keyHash };
    }
    const columns = Array.from(
      view.texts,
      ([name, text]) => ({ name, text, isConverted: true }),
    );
    const { compared } = await this.#resolve({ ...view, columns });
    const values = columns.map(({ name, text }, i) => {
      const type = compared[i] as MysqlColumn;
      return { name, text, type, sql: columnOf(type) };
    });
    const ofKey = values.filter(({ name }) => view.key.includes(name));
    return { hash: hashOf(values, HASH_DIGITS), keyHash: hashOf(ofKey, KEY_DIGITS) };
  }

  async #resolve(view: View): Promise<Record<"key" | "compared", readonly MysqlColumn[]>> {
    const columns = await this.#columnsOf(view.table);
    const find = (name: string) => {
      const column = columns.find((it) => it.name.toLowerCase() === name.toLowerCase());
      if (column !== undefined) return column;
      throw new PermanentError(`table ${view.table} has no column "${name}"`);
    };
    const compared = view.columns.map(({ name }) => find(name));
    return { key: view.key.map(find), compared: withZeroDates(compared, view.key, this.options) };
  }

  async #columnsOf(table: string): Promise<readonly MysqlColumn[]> {
    const columns = this.#columns.get(table) ??
      (await this.database.use({ signal: this.signal }, (client) => readTable(client, table)).catch(
        rethrow,
      )).columns;
    this.#columns.set(table, columns);
    return columns;
  }

  #query(select: string): Promise<readonly TextRow[]> {
    return this.#run(select).catch(rethrow);
  }

  #run(select: string): Promise<readonly TextRow[]> {
    const wait = { signal: this.signal, ...PATIENT };
    return this.database.use(wait, ({ rows }) => rows(select));
  }
}

function rethrow(error: unknown): never {
  throw unavailable(error);
}

/**
 * A `timestamp` is in UTC. The name is not qualified, since a table must get no alias: if MariaDB has opened
 * it under one, a later `rename column` leaves the old name in its checks and generated columns.
 */
export function columnOf(
  { name, family, isInZone }: Pick<NamedColumn, "name"> & Partial<NamedColumn>,
): string {
  const column = quoteName(name);
  return isInZone && family === "timestamp" ? utcOf(column) : column;
}

/** A select list. `order by` prefers its names to those of the table, so they have a prefix. */
export function listOf(columns: readonly NamedColumn[]): string {
  return columns.map((it, i) => `${textOf(columnOf(it), it)} __conveyor_${i}`).join();
}

/** Each value is hashed alone: a joined string above max_allowed_packet would be null. */
function hashOfValues(columns: readonly MysqlColumn[]): string {
  const hashes = columns.map((it) => `coalesce(sha2(${textOf(columnOf(it), it)}, 224), '-')`);
  return `cast(conv(left(sha2(concat(${["''", ...hashes]}), 224), 15), 16, 10) as unsigned)`;
}

function within({ table }: View, key: readonly MysqlColumn[], { after, upTo }: KeyRange): string {
  const bound = (operator: ">" | "<=", given: Key | undefined) => {
    if (given === undefined) return "";
    const texts = valuesOf(given).map((json, i) => {
      const column = key[i] as MysqlColumn;
      return textsOf([json], [column])?.[0] ?? (json[0] === '"' ? JSON.parse(json) : json);
    });
    return ` and ${compareKey(key.map((it) => [columnOf(it), it]), operator, texts)}`;
  };
  return `${quoteTable(table)} where true${bound(">", after)}${bound("<=", upTo)}`;
}

function digester(
  { givesValues, columns, wrapped }: View,
  key: readonly MysqlColumn[],
  compared: readonly MysqlColumn[],
): (row: TextRow) => RowDigest {
  const converters = [...key, ...compared].map((column, i) => {
    const convert = converterOf(column);
    const isWrapped = wrapped?.has(columns[i - key.length]?.name ?? "");
    return isWrapped ? (text: string) => `[${convert(text)}]` : convert;
  });
  return (row) => {
    const json = converters.map((convert, i) => row[i] === null ? "null" : convert(row[i] ?? ""));
    const values = json.splice(key.length);
    const digest = givesValues ? `[${values.join()}]` : digestOf(values, compared);
    // A row has no version of its own.
    return { key: `[${json.join()}]`, digest, version: digest };
  };
}

/** Undefined if the columns cannot hold the values. */
function textsOf(
  values: readonly string[],
  columns: readonly MysqlColumn[],
): (string | null)[] | undefined {
  try {
    return columns.map((column, i) => {
      const json = values[i] ?? "null";
      // A `char` finds a value of PostgreSQL without its padding.
      const value = column.base === "char" ? json.replace(/ +"$/, '"') : json;
      return json === "null" ? null : toText(value, column);
    });
  } catch (error) {
    if (error instanceof WriteError) return undefined;
    throw error;
  }
}

function literalsOf(texts: readonly (string | null)[], columns: readonly MysqlColumn[]): string[] {
  return columns.map((column, i) => texts[i] === null ? "null" : toLiteral(texts[i] ?? "", column));
}

function digestOf(values: readonly string[], columns: readonly MysqlColumn[]): string {
  const digest = JSON.stringify(columns.map((column, i) => {
    const json = values[i] ?? "null";
    if (isNegativeZero(json, column)) return "-0";
    return column.family === "json" ? canonicalJson(json) : textsOf([json], [column]) ?? json;
  }));
  return digest.length > DIGEST_CHARS
    ? createHash("sha256").update(digest).digest("base64")
    : digest;
}
