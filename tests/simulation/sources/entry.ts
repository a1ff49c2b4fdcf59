/** The lines, rows and messages of an input. The oracle knows them by their payload. */
import type { Shape } from "../../../lib/model/record/mod.ts";

export type Entry = {
  /** Unique in the run. */
  readonly n: number;
  /** For `dedupe`. */
  readonly key: number;
  /** A byte offset, the value of a cursor column, or the offset of a message. */
  readonly place: number;
};

/** The step `filter` drops the multiples of this number. */
export const FILTERED_EVERY = 9;

export function isFiltered(n: number): boolean {
  return n % FILTERED_EVERY === 0;
}

/** Part 0 is the whole record. At most one part of a record is bad. */
export function isBad(n: number, part: number): boolean {
  return n % 11 === part + 1;
}

const SHAPES: readonly (Shape | undefined)[] = [
  undefined,
  {
    fields: [{ name: "n", type: { kind: "decimal", precision: 9, scale: 0 }, isNullable: false }],
    key: [],
  },
  {
    fields: [{ name: "key", type: { kind: "float", bits: 32 }, isNullable: true, literal: "1e0" }],
    key: ["key"],
    table: { id: "7", name: "t", columns: [1], hasKey: true, isComplete: true, isOutdated: false },
  },
];

/** It changes within a batch. */
export function shapeOf(n: number): Shape | undefined {
  return SHAPES[Math.floor(n / 4) % SHAPES.length];
}
