/** What the lookups in databases share: the form of a key, and the messages about its rows. */
import { formatValue } from "../../base/config/mod.ts";
import type { EvaluationContext } from "../../model/expressions/mod.ts";
import { type Field, type FieldType, itemsOf, RecordError } from "../../model/record/mod.ts";
import { MAX_DIGITS, plainDecimal } from "../../model/values/mod.ts";
import { evaluateParts, type RecordKey } from "../../steps/options/record_key.ts";
import { PermanentError } from "../../steps/step.ts";
import { type Answer, ANSWER_BYTES, type Finder, type Match, MISSING } from "./system.ts";
import type { TableOptions } from "./table_options.ts";

/** The JSON of a string, number or boolean for each column. A number has no exponent or needless zeros. */
export type TableKey = readonly string[];

/** The rows that match one key. */
export type Rows =
  | { readonly kind: "one"; readonly json: string; readonly type: FieldType }
  | { readonly kind: "several"; readonly count: number }
  | { readonly kind: "too_large" };

/** The statements of one kind of database. */
export interface RowFinder {
  /** See `Finder.rowType`. */
  readonly rowType: FieldType | undefined;
  /** Returns the rows by the index of their key; keys without a row have no entry. Throws StepUnavailableError. */
  find(keys: readonly TableKey[], signal: AbortSignal): Promise<ReadonlyMap<number, Rows>>;
  close(): Promise<void>;
}

export const ONLY_READS = "a lookup only reads; remove what writes from the query or view";
export const NO_PARAMETERS = "the query of a lookup has no parameters; select the key's column " +
  "without a condition on it, and name it in column";

const PLAIN_INTEGER = /^-?[1-9]\d*$/;

export class TableFinder implements Finder {
  readonly #subject: string;

  constructor(
    options: TableOptions,
    private readonly match: Match,
    private readonly rows: RowFinder,
  ) {
    this.#subject = subjectOf(options);
  }

  get rowType(): FieldType | undefined {
    return this.rows.rowType;
  }

  keyOf(values: EvaluationContext): string | undefined {
    const { key, columns } = this.match;
    const parts = evaluateParts(key as RecordKey, columns.length, values);
    if (parts.includes("null")) return undefined;
    return parts.length === 1 ? normalize(parts[0] as string) : parts.map(normalize).join();
  }

  describeMiss(key: string | undefined): string {
    if (key === undefined) return "the key is null, so it has no row; set missing to null";
    return `${this.#subject} has no row whose ${
      this.#describe(key)
    }; add one, or set missing to null`;
  }

  async find(
    keys: readonly string[],
    take: (key: string, answer: Answer) => void,
    signal: AbortSignal,
  ): Promise<void> {
    const found = await this.rows.find(keys.map((key) => this.#split(key)), signal);
    for (const [i, key] of keys.entries()) take(key, this.#toAnswer(key, found.get(i)));
  }

  async probe(signal: AbortSignal): Promise<void> {
    await this.rows.find([], signal);
  }

  close(): Promise<void> {
    return this.rows.close();
  }

  #toAnswer(key: string, rows: Rows | undefined): Answer {
    switch (rows?.kind) {
      case undefined:
        return MISSING;
      case "one":
        return { kind: "found", json: rows.json, type: rows.type };
      case "several":
        return {
          kind: "failed",
          error: `${this.#subject} has ${rows.count} rows whose ${this.#describe(key)}, and a ` +
            "lookup needs one; add columns to the key, or give a query with one row for each key",
        };
      case "too_large":
        return {
          kind: "failed",
          error: `the row of ${this.#subject} whose ${this.#describe(key)} is larger than ` +
            `${ANSWER_BYTES} bytes; give a query without its large columns`,
        };
    }
  }

  #split(key: string): TableKey {
    if (this.match.columns.length === 1) return [key];
    return itemsOf(`[${key}]`)?.map(({ text }) => text) ?? [];
  }

  #describe(key: string): string {
    return this.#split(key).map((json, i) =>
      `${this.match.columns[i]} is ${json[0] === '"' ? formatValue(textOfKey(json)) : json}`
    ).join(" and ");
  }
}

/** Returns the content of a string, and the JSON of other values. */
export function textOfKey(json: string): string {
  return json[0] === '"' ? JSON.parse(json) : json;
}

/** Returns the type of a row with these columns. A miss can make each of them null. */
export function rowTypeOf(fields: readonly Field[]): FieldType {
  return {
    kind: "object",
    fields: fields.map(({ name, type, native }) => ({ name, type, native, isNullable: true })),
  };
}

/** Returns the columns that `names` mean. An exact name goes before one in another case. Throws PermanentError. */
export function findColumns<Column extends { readonly name: string }>(
  names: readonly string[],
  columns: readonly Column[],
  options: TableOptions,
): Column[] {
  return names.map((name) => {
    const column = columns.find((it) => it.name === name) ??
      columns.find((it) => it.name.toLowerCase() === name.toLowerCase());
    if (column !== undefined) return column;
    const all = columns.map((it) => it.name).join(", ");
    throw new PermanentError(
      `${subjectOf(options)} has no column ${formatValue(name)}; set column to one of ${all}`,
    );
  });
}

/** Returns the keys that the database can compare with its columns. `areValid` asks it about some, without reading rows. */
export async function keepValid<Key>(
  keys: readonly Key[],
  areValid: (some: readonly Key[]) => Promise<boolean>,
): Promise<readonly Key[]> {
  if (keys.length === 0 || await areValid(keys)) return keys;
  if (keys.length === 1) return [];
  const half = keys.length >> 1;
  const first = await keepValid(keys.slice(0, half), areValid);
  return [...first, ...await keepValid(keys.slice(half), areValid)];
}

function subjectOf({ table }: TableOptions): string {
  return table === undefined ? "the query" : `table ${table}`;
}

/** Gives 7.0 and 7e0 the text of 7, so that they are one key. */
function normalize(json: string): string {
  if (json[0] === '"' || PLAIN_INTEGER.test(json)) return json;
  if (json[0] !== "[" && json[0] !== "{") return plainDecimal(json, MAX_DIGITS, MAX_DIGITS) ?? json;
  throw new RecordError(
    `the key is ${json[0] === "[" ? "a list" : "an object"}; return a string, a number or a bool`,
  );
}
