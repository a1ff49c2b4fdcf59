/** Whether a column gets a dictionary. The rules are those of the library, which writes the nested columns. */
import { freeBytes } from "../../base/mod.ts";
import type { PlainValues } from "./plain_values.ts";

export type Dictionary = {
  /** Where each entry is among the values, in the order of their first use. */
  readonly entries: readonly number[];
  /** The entry of each value. */
  readonly indexes: Uint32Array;
};

const SAMPLE_ROWS = 1_000;
const FIRST_SLOTS = 4_096;
/** Values can be made to collide. Beyond so many probes per value, the column does without a dictionary. */
const MAX_PROBES = 64;

/** `rows`: the number of the value in each, or -1 for null. Undefined if a dictionary would save little. */
export function findDictionary(
  values: PlainValues,
  rows: Int32Array,
  isText: boolean,
): Dictionary | undefined {
  const sizeAt = (index: number): number => values.lengthAt(index) + values.prefixBytes;
  const sizeOf = (indexes: readonly number[]): number =>
    indexes.reduce((sum, it) => sum + sizeAt(it), 0);
  if (values.count === 0 || (isText && isVaried(values, rows))) return undefined;
  const count = Math.min(rows.length, SAMPLE_ROWS);
  const sample = sampleOf(rows, count, (i) => Math.floor(i * (rows.length - 1) / (count - 1 || 1)));
  const distinct = distinctIn(values, sample)?.entries ?? sample;
  if (sample.length === 0 || sizeOf(distinct) / sizeOf(sample) > 0.9) return undefined;
  const dictionary = distinctIn(values, undefined);
  if (dictionary === undefined) return undefined;
  const { entries, indexes } = dictionary;
  const sizes = entries.map(sizeAt);
  let plainSize = 0;
  for (let i = 0; i < indexes.length; i++) plainSize += sizes[indexes[i]!]!;
  const indexSize = Math.ceil(values.count * Math.ceil(Math.log2(entries.length)) / 8);
  if (2 * (sizeOf(entries) + indexSize) <= plainSize) return dictionary;
  freeBytes(indexes);
  return undefined;
}

function isVaried(values: PlainValues, rows: Int32Array): boolean {
  const stride = Math.ceil(rows.length / SAMPLE_ROWS);
  const sample = sampleOf(rows, Math.ceil(rows.length / stride), (i) => i * stride);
  return (distinctIn(values, sample)?.entries ?? sample).length > 0.8 * sample.length;
}

function sampleOf(rows: Int32Array, count: number, rowOf: (i: number) => number): number[] {
  const sample: number[] = [];
  for (let i = 0; i < count; i++) {
    const index = rows[rowOf(i)] as number;
    if (index >= 0) sample.push(index);
  }
  return sample;
}

/** Of `some` values, or of all. Undefined if too many collide. */
function distinctIn(
  values: PlainValues,
  some: readonly number[] | undefined,
): Dictionary | undefined {
  const count = some?.length ?? values.count;
  // Each slot has the number of an entry plus 1. A table that grows with the entries mostly fits the CPU's cache.
  let slots: Int32Array = new Int32Array(FIRST_SLOTS);
  let mask = FIRST_SLOTS - 1;
  const indexes = new Uint32Array(count);
  const entries: number[] = [];
  let probesLeft = MAX_PROBES * count;
  for (let i = 0; i < count; i++) {
    const index = some === undefined ? i : some[i] as number;
    // Neighbours are often equal.
    if (i > 0 && some === undefined && values.isEqual(index - 1, index)) {
      indexes[i] = indexes[i - 1] as number;
      continue;
    }
    let slot = values.hashAt(index) & mask;
    while (slots[slot] !== 0 && !values.isEqual(entries[slots[slot]! - 1]!, index)) {
      if (--probesLeft < 0) return undefined;
      slot = slot + 1 & mask;
    }
    indexes[i] = (slots[slot] ||= entries.push(index)) - 1;
    if (4 * entries.length <= mask) continue;
    freeBytes(slots);
    slots = toSlots(values, entries, 4 * (mask + 1));
    mask = slots.length - 1;
  }
  freeBytes(slots);
  return { entries, indexes };
}

/** `count` is a power of 2. */
function toSlots(values: PlainValues, entries: readonly number[], count: number): Int32Array {
  const slots = new Int32Array(count);
  for (let i = 0; i < entries.length; i++) {
    let slot = values.hashAt(entries[i] as number) & count - 1;
    while (slots[slot] !== 0) slot = slot + 1 & count - 1;
    slots[slot] = i + 1;
  }
  return slots;
}
