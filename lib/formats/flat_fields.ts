/** Moves the fields of nested objects to the top, for the transform `flatten` and for the option of sources. */
import { RECORD_LIMITS, STEP_LIMITS, type Work } from "../base/mod.ts";
import { type FieldValue, type Layout, Name, RecordError, type Row } from "../model/record/mod.ts";

export const DEFAULT_SEPARATOR = "_";

/** Gets each field of the result: its name, and the names that lead to it. Throws to refuse the name. */
export type OnField = (name: string, parents: readonly string[], key: string) => void;

export function isObjectAt(row: Row, index: number): boolean {
  return row.openerAt(index) === OPEN_BRACE;
}

/** An object whose fields are being moved. */
type Level = {
  readonly row: Row;
  /** The beginning of the new names. */
  readonly start: string;
  /** The names of the row and its new ones, if they need not be made one by one. */
  readonly layout: Layout | undefined;
  readonly moved: Layout | undefined;
  readonly parents: readonly string[];
  next: number;
};

const OPEN_BRACE = 0x7b;
const FIELDS_PER_YIELD = 256;

/** Lists and empty objects stay as they are. Throws RecordError. */
export function* flattenRow(row: Row, separator: string, onField?: OnField): Work<Row> {
  const layout = findLayout(row);
  const levels: Level[] = [{ row, start: "", layout, moved: layout, parents: [], next: 0 }];
  const names: Name[] = [];
  const values: FieldValue[] = [];
  let chars = 0;
  for (let count = 1; levels.length > 0; count++) {
    if (count % FIELDS_PER_YIELD === 0) yield;
    const level = levels[levels.length - 1] as Level;
    const index = level.next++;
    if (index === level.row.keys.length) {
      levels.pop();
      continue;
    }
    const key = level.layout?.keys[index] ?? level.row.nameAt(index);
    const name = level.moved?.keys[index] ??
      (levels.length === 1 ? key : new Name(level.start + key.text));
    const nested = level.row.rowAt(index);
    if (nested?.keys.length) {
      checkDepth(levels.length);
      levels.push(enter(level, key.text, nested, name.text + separator));
      continue;
    }
    onField?.(name.text, level.parents, key.text);
    names.push(name);
    const isInIndex = level.row.index === row.index;
    values.push(isInIndex ? level.row.fields[index] as FieldValue : level.row.textAt(index));
    // A long name is repeated for each field below it, so its copies are counted while they are made.
    if ((chars += name.prefix.length + 1) > RECORD_LIMITS.recordBytes) break;
  }
  const flat = row.with(names, values);
  if (flat.size <= RECORD_LIMITS.recordBytes + 1) return flat;
  throw new RecordError(`the result is larger than ${RECORD_LIMITS.recordBytes} bytes`);
}

/** The names of a wide object are decoded between pauses. */
function findLayout(row: Row): Layout | undefined {
  return row.keys.length <= FIELDS_PER_YIELD ? row.layout : undefined;
}

function enter(outer: Level, key: string, row: Row, start: string): Level {
  const layout = findLayout(row);
  const moved = outer.moved?.isShared ? layout?.nestedIn(start) : undefined;
  return { row, start, layout, moved, parents: [...outer.parents, key], next: 0 };
}

function checkDepth(depth: number): void {
  if (depth <= STEP_LIMITS.flattenDepth) return;
  throw new RecordError(
    `the payload is nested too deeply: the limit is ${STEP_LIMITS.flattenDepth} objects`,
  );
}
