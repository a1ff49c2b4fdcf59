/** Moves the fields of nested objects to the top, for the transform `flatten` and for the option of sources. */
import { RECORD_LIMITS, STEP_LIMITS, type Work } from "../base/mod.ts";
import {
  cutNested,
  cutRowYielding,
  findLayout,
  isLarge,
  type Layout,
  RecordError,
  type Row,
  toPrefix,
  unitAt,
} from "../model/record/mod.ts";

export const DEFAULT_SEPARATOR = "_";

/** Gets each field of the result: its name, and the names that lead to it. Throws to refuse the name. */
export type OnField = (name: string, parents: readonly string[], key: string) => void;

export function isObjectAt({ nested, values }: Row, index: number): boolean {
  return nested?.[index] !== undefined || unitAt(values[index] as string, 0) === OPEN_BRACE;
}

/** An object whose fields are being moved. */
type Level = {
  readonly row: Row;
  /** The beginning of the new names. */
  readonly start: string;
  /** The new names, if they need not be made one by one. */
  readonly moved: Layout | undefined;
  readonly parents: readonly string[];
  next: number;
};

const OPEN_BRACE = 0x7b;
const FIELDS_PER_YIELD = 256;
/** A long name is repeated for each field below it, so its copies are counted while they are made. */
const MAX_SHARED_START_CHARS = 256;

/** Lists and empty objects stay as they are. Throws RecordError. */
export function* flattenRow(row: Row, separator: string, onField?: OnField): Work<Row> {
  const levels: Level[] = [{ row, start: "", moved: row.layout, parents: [], next: 0 }];
  const names: string[] = [];
  const prefixes: string[] = [];
  const values: string[] = [];
  let chars = 0;
  for (let count = 1; levels.length > 0; count++) {
    if (count % FIELDS_PER_YIELD === 0) yield;
    const level = levels[levels.length - 1] as Level;
    const index = level.next++;
    if (index === level.row.layout.names.length) {
      levels.pop();
      continue;
    }
    const key = level.row.layout.names[index] as string;
    const value = level.row.values[index] as string;
    const name = level.moved?.names[index] ?? level.start + key;
    if (isObjectAt(level.row, index)) {
      const nested = isLarge(value) ? yield* cutRowYielding(value) : cutNested(level.row, index);
      if (nested?.values.length) {
        checkDepth(levels.length);
        levels.push(enter(level, key, nested, name + separator));
        continue;
      }
    }
    onField?.(name, level.parents, key);
    const prefix = level.moved?.prefixes[index] ?? toPrefix(name);
    names.push(name);
    prefixes.push(prefix);
    values.push(value);
    if ((chars += prefix.length + value.length + 1) <= RECORD_LIMITS.recordBytes) continue;
    throw new RecordError(`the result is larger than ${RECORD_LIMITS.recordBytes} bytes`);
  }
  return { layout: findLayout(names, prefixes), values };
}

function enter(outer: Level, key: string, row: Row, start: string): Level {
  const isShared = outer.moved?.isShared && row.layout.isShared &&
    start.length <= MAX_SHARED_START_CHARS;
  const moved = isShared ? row.layout.nestedIn(start) : undefined;
  return { row, start, moved, parents: [...outer.parents, key], next: 0 };
}

function checkDepth(depth: number): void {
  if (depth <= STEP_LIMITS.flattenDepth) return;
  throw new RecordError(
    `the payload is nested too deeply: the limit is ${STEP_LIMITS.flattenDepth} objects`,
  );
}
