import { JsonObject } from "../json/json_object.ts";
import { InvalidJsonError } from "../json/scan.ts";
import { RecordError, type StepRecord } from "../record.ts";
import type { StepResult } from "../step.ts";
import { rejected } from "../step.ts";

/** A record that is to be a row. */
export type Row = {
  /** Position of the record in the call. */
  readonly index: number;
  /** The whole payload. */
  readonly json: string;
  readonly object: JsonObject;
  /** Text of the values of the key; rows with the same key replace each other. Undefined without one. */
  readonly key: string | undefined;
};

/** Makes rows of records. Those that cannot be one get their result at once. */
export function toRows(
  records: readonly StepRecord[],
  key: readonly string[],
  checkNames: (names: readonly string[]) => string | undefined,
  results: StepResult[],
): Row[] {
  return records.flatMap((record, index) => {
    try {
      const { object } = record;
      const error = checkNames(object.names);
      if (error !== undefined) throw new RecordError(error);
      return [{ index, json: record.text, object, key: keyOf(object, key) }];
    } catch (error) {
      if (!(error instanceof RecordError || error instanceof InvalidJsonError)) throw error;
      results[index] = rejected(error.message);
      return [];
    }
  });
}

function keyOf(object: JsonObject, key: readonly string[]): string | undefined {
  if (key.length === 0) return undefined;
  const values = key.map((name) => {
    const value = object.get(name) ?? "null";
    // Rows without a key would be added again whenever their record is repeated.
    if (value === "null") throw new RecordError(`the record has no "${name}", which is in the key`);
    return value;
  });
  return values.join();
}

/** Splits rows where a key occurs again, so that the rows of a part do not depend on their order. */
export function splitByKey(rows: readonly Row[]): Row[][] {
  const parts: Row[][] = [];
  let keys = new Set<string>();
  for (const row of rows) {
    const isRepeated = row.key !== undefined && keys.has(row.key);
    if (parts.length === 0 || isRepeated) {
      parts.push([]);
      keys = new Set();
    }
    parts.at(-1)?.push(row);
    if (row.key !== undefined) keys.add(row.key);
  }
  return parts;
}

/** Groups rows that have the same columns. Rows without any get their result at once. */
export function groupByColumns(
  rows: readonly Row[],
  shape: { columnsOf(row: Row): readonly string[] },
  results: StepResult[],
): Map<readonly string[], Row[]> {
  const groups = new Map<string, { readonly columns: readonly string[]; readonly rows: Row[] }>();
  for (const row of rows) {
    const columns = shape.columnsOf(row);
    if (columns.length === 0) results[row.index] = rejected("the record has no values");
    else {
      const key = JSON.stringify(columns);
      const group = groups.get(key) ?? { columns, rows: [] };
      group.rows.push(row);
      groups.set(key, group);
    }
  }
  return new Map([...groups.values()].map(({ columns, rows }) => [columns, rows]));
}
