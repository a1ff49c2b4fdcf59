/** Finds rows of one file or query that have the same key and other values. A table can keep only one of them. */
import {
  type CellRows,
  LITERAL_CELL,
  PLAIN_CELL,
  type StepRecord,
} from "../../../model/record/mod.ts";
import type { Advice } from "../../../steps/advice.ts";
import { shortValue } from "../../../steps/short_value.ts";
import { DecisionError } from "../../../steps/step.ts";
import type { Row } from "../rows.ts";
import { RepeatedKeys } from "./repeated_keys.ts";

/** Rows of one input for one table. `keys` have one text for equal keys. */
export type KeyedRows = {
  readonly table: string;
  /** Undefined for a stream or a log of changes, in which a later row replaces an earlier one. */
  readonly input: string | undefined;
  readonly keys: readonly string[];
  readonly hashOf: (index: number) => number;
};

/** Keys that are kept as text, to give an example. */
const SAMPLED_KEYS = 10_000;
const QUOTE = 0x22;

export class KeyConflicts {
  readonly #keys: RepeatedKeys;
  /** The keys together with their values. Equal rows repeat in both. */
  readonly #rows: RepeatedKeys;
  /** The hash of the first row of each key. */
  readonly #sample = new Map<string, number>();
  #example: Example | undefined;

  /** `isStated`: the options say which row stays, so repeats are only counted. */
  constructor(folder: string | undefined, private readonly isStated: boolean) {
    this.#keys = new RepeatedKeys(folder);
    this.#rows = new RepeatedKeys(folder);
  }

  async add({ table, input, keys, hashOf }: KeyedRows): Promise<void> {
    const scope = `${table}\0${input}`;
    await this.#keys.add(scope, keys);
    if (this.isStated) return;
    const hashes = keys.map((_, index) => input === undefined ? 0 : hashOf(index));
    for (const [index, key] of keys.entries()) {
      if (this.#example !== undefined || this.#sample.size >= SAMPLED_KEYS) break;
      const hash = hashes[index] as number;
      const first = this.#sample.get(`${scope}\0${key}`) ?? hash;
      this.#sample.set(`${scope}\0${key}`, first);
      if (first !== hash) this.#example = { key, input: input ?? "" };
    }
    await this.#rows.add(scope, keys, hashes);
  }

  /** Call it once, after the last row. Returns the number of rows with an earlier key. Throws DecisionError. */
  async finish(advice: Advice): Promise<number> {
    const count = await this.#keys.count();
    if (count === 0 || this.isStated || count === await this.#rows.count()) return count;
    throw rowsDiffer(this.#example, advice, "the last row, which the table has now");
  }

  close(): void {
    this.#keys.close();
    this.#rows.close();
  }
}

type Example = { readonly key: string; readonly input: string };

/** Returns the file of a record; "" for the rows that a source has declared, and undefined for any other. */
export function inputOf(record: StepRecord, isDeclared: boolean): string | undefined {
  if (record.change.op !== undefined) return undefined;
  const { metadata } = record;
  if (!metadata.has("file")) return isDeclared ? "" : undefined;
  return metadata.get("key") ?? metadata.get("file");
}

/** Finds a conflict within one call, before any of its rows is written. Throws DecisionError. */
export function refuseConflicts(
  rows: readonly (Row | undefined)[],
  isDeclared: boolean,
  advice: Advice,
): void {
  const lastRows = new Map<string | undefined, Row>();
  for (const row of rows) {
    if (row?.key === undefined) continue;
    const last = lastRows.get(row.key);
    lastRows.set(row.key, row);
    if (last?.table !== row.table || hashOfRow(last) === hashOfRow(row)) continue;
    const input = inputOf(row.record, isDeclared);
    if (input === undefined || input !== inputOf(last.record, isDeclared)) continue;
    throw rowsDiffer({ key: row.key, input }, advice, "the last (or first) row");
  }
}

function rowsDiffer(example: Example | undefined, advice: Advice, kept: string): DecisionError {
  const key = example === undefined ? "the same key" : `the key ${shortValue(example.key)}`;
  return new DecisionError(
    `${
      example?.input || "the input"
    } has different rows with ${key}, and the table keeps only one; ` +
      `add columns to the key, or ${advice.setInSink("keepRow", "last")} to keep ${kept}`,
  );
}

/** The order of the fields does not matter. */
export function hashOfRow({ object: { names, values } }: Row): number {
  let sum = 0;
  for (let i = 0; i < names.length; i++) {
    sum = (sum + hashOfJson(values[i] as string, hashOfJson(names[i] as string, 0))) | 0;
  }
  return sum;
}

/** Returns a function that gives `hashOfRow` for a row of the cells. Most cells need no text for it. */
export function cellHasher(rows: CellRows): (index: number) => number {
  const seeds = rows.form.names.map((name) => hashOfJson(name, 0));
  return (index) => {
    let sum = 0;
    for (let i = 0; i < seeds.length; i++) {
      sum = (sum + hashOfCell(rows, index * seeds.length + i, seeds[i] as number)) | 0;
    }
    return sum;
  };
}

function hashOfCell(rows: CellRows, cell: number, seed: number): number {
  const kind = rows.kindAt(cell);
  if (kind !== PLAIN_CELL && kind !== LITERAL_CELL) return hashOfJson(rows.jsonAt(cell), seed);
  const { bytes } = rows;
  let hash = kind === PLAIN_CELL ? step(seed, QUOTE) : seed;
  const end = rows.endAt(cell);
  for (let at = rows.startAt(cell); at < end; at++) {
    const byte = bytes[at] as number;
    if (byte >= 0x80) return hashOfJson(rows.jsonAt(cell), seed);
    hash = step(hash, byte);
  }
  return kind === PLAIN_CELL ? step(hash, QUOTE) : hash;
}

function hashOfJson(json: string, seed: number): number {
  let hash = seed;
  for (let i = 0; i < json.length; i++) hash = step(hash, json.charCodeAt(i));
  return hash;
}

function step(hash: number, unit: number): number {
  const product = Math.imul(hash ^ unit, 0x9e3779b1);
  return product ^ (product >>> 15);
}
