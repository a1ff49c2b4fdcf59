/** Changes the fields of rows along a path. Each function returns its input if nothing changes. */
import { RECORD_LIMITS, STEP_LIMITS, type Work } from "../../../base/mod.ts";
import { unitAt, type Utf8Text } from "../bytes/utf8_text.ts";
import { InvalidJsonError } from "./json_text.ts";
import { Name } from "./name.ts";
import { findItems } from "./parts.ts";
import { type FieldKey, type FieldValue, Row } from "./row.ts";

/** Returns the new text of a value, or undefined to remove it. */
export type Edit = (value: string) => string | undefined;

/** Removes a value without decoding it. */
export const REMOVE_VALUE: Edit = () => undefined;

/** Returns the paths that stand for `path` in an object; undefined if that is `path` itself. */
export type Spell = (row: Row, path: Name) => readonly string[] | undefined;

export type RenameOutcome = "renamed" | "missing" | "taken";

export interface Change {
  readonly spell?: Spell | undefined;
  /** Changes all fields with this name. There is at least one. */
  apply(row: Row, name: Name): Row;
}

const OPEN_BRACKET = 0x5b;
const NO_FIELDS = Row.ofNames([], []);
/** Bytes of items between two yields. */
const YIELD_BYTES = 4_096;
const JOINED_ITEMS = 1_024;

export class Editing implements Change {
  isFound = false;

  constructor(private readonly edit: Edit, readonly spell?: Spell) {}

  apply(row: Row, name: Name): Row {
    this.isFound = true;
    const fields: (FieldValue | undefined)[] = row.fields.slice();
    let isChanged = false;
    let keptCount = fields.length;
    for (let i = 0; i < fields.length; i++) {
      if (!row.hasName(i, name)) continue;
      const old = this.edit === REMOVE_VALUE ? "" : row.textAt(i);
      const value = this.edit(old);
      if (value === old) continue;
      isChanged = true;
      if (value === undefined) keptCount--;
      fields[i] = value && trim(value);
    }
    if (keptCount < fields.length) return withoutRemoved(row, fields, keptCount);
    return isChanged ? row.with(row.keys, fields as FieldValue[]) : row;
  }
}

function withoutRemoved(row: Row, edited: readonly (FieldValue | undefined)[], count: number): Row {
  const keys = new Array<FieldKey>(count);
  const fields = new Array<FieldValue>(count);
  for (let i = 0, kept = 0; kept < count; i++) {
    const field = edited[i];
    if (field === undefined) continue;
    keys[kept] = row.keys[i] as FieldKey;
    fields[kept++] = field;
  }
  return row.with(keys, fields);
}

export class Renaming implements Change {
  outcome: RenameOutcome = "missing";

  constructor(private readonly newName: Name) {}

  apply(row: Row, name: Name): Row {
    if (row.indexOf(this.newName) >= 0) {
      this.outcome = "taken";
      return row;
    }
    if (this.outcome === "missing") this.outcome = "renamed";
    return row.with(
      row.keys.map((key, i) => row.hasName(i, name) ? this.newName : key),
      row.fields,
    );
  }
}

/** Applies `change` to every object that has the last field of `path`. It yields within long lists. */
export function* changeRow(given: Row, path: Name, change: Change): Work<Row> {
  let row = given;
  const spellings = change.spell?.(row, path);
  if (spellings !== undefined) {
    for (const spelling of spellings) row = yield* changeRow(row, Name.of(spelling), change);
    return row;
  }
  if (row.indexOf(path) >= 0) row = change.apply(row, path);
  const { splits } = path;
  let fields: FieldValue[] | undefined;
  for (let i = 0; i < row.keys.length && splits.length > 0; i++) {
    const rest = findRest(row, i, path);
    if (rest === undefined) continue;
    const inner = row.rowAt(i);
    let changed: Row | string | undefined;
    if (inner !== undefined) changed = yield* changeRow(inner, rest, change);
    else if (row.openerAt(i) === OPEN_BRACKET) {
      changed = yield* changeItems(row.bytesAt(i), rest, change);
    }
    if (changed !== undefined && changed !== inner) (fields ??= row.fields.slice())[i] = changed;
  }
  return fields === undefined ? row : row.with(row.keys, fields);
}

/** Returns the part of `path` that continues in a field; undefined if it does not lead there. */
export function findRest(row: Row, i: number, { splits }: Name): Name | undefined {
  for (let k = 0; k < splits.length; k++) {
    const { head, rest } = splits[k]!;
    if (row.hasName(i, head)) return rest;
  }
  return undefined;
}

function changeItems(list: Utf8Text, path: Name, change: Change): Work<string | undefined> {
  return rewriteItems(list, (row) => changeRow(row, path, change), "edit");
}

/**
 * Rewrites the objects in a list, and in the lists within it. The result has no space between its items. `edit`
 * returns undefined if no object changes. `select` leaves out the items that cannot have fields, apart from null.
 */
export function* rewriteItems(
  list: Utf8Text,
  rewrite: (row: Row) => Work<Row>,
  mode: "edit" | "select",
  depth = 0,
): Work<string | undefined> {
  if (depth === STEP_LIMITS.nestedLists) {
    throw new InvalidJsonError(
      `the payload is nested too deeply: the limit is ${STEP_LIMITS.nestedLists} lists in a list`,
    );
  }
  // Millions of small strings would take many times the memory of their text.
  const joined: string[] = [];
  const recent: string[] = [];
  let chars = 0;
  let yieldAt = list.start + YIELD_BYTES;
  let isChanged = mode === "select";
  for (const item of findItems(list) ?? []) {
    if (item.end > yieldAt) {
      yieldAt = item.end + YIELD_BYTES;
      yield;
    }
    const row = Row.parse(item);
    const isList = item.bytes[item.start] === OPEN_BRACKET;
    const changed = isList
      ? yield* rewriteItems(item, rewrite, mode, depth + 1)
      : row && (yield* rewrite(row));
    isChanged ||= changed !== row;
    const text = `${changed ?? item}`;
    if (mode === "select" && changed === undefined && text !== "null") continue;
    if ((chars += text.length) > RECORD_LIMITS.payloadBytes) {
      throw new InvalidJsonError(`the result is larger than ${RECORD_LIMITS.recordBytes} bytes`);
    }
    if (recent.push(text) === JOINED_ITEMS) joined.push(recent.splice(0).join());
  }
  return isChanged ? `[${joined.concat(recent).join()}]` : undefined;
}

/** Returns a new row, or undefined if a part of the path is not an object. */
export function setInRow(row: Row, path: Name, value: string): Row | undefined {
  const index = row.indexOf(path);
  const split = path.splits[0];
  if (index >= 0 || split === undefined) return withField(row, index, path, trim(value));
  const outer = row.indexOf(split.head);
  const inner = outer < 0 ? NO_FIELDS : row.rowAt(outer);
  const changed = inner && setInRow(inner, split.rest, value);
  return changed && withField(row, outer, split.head, changed);
}

/** Replaces the value at `index`, or for -1 adds a last field. */
function withField(row: Row, index: number, name: Name, value: FieldValue): Row {
  if (index < 0) return row.with(append(row.keys, name), append(row.fields, value));
  const fields = row.fields.slice();
  fields[index] = value;
  return row.with(row.keys, fields);
}

/** `concat` and the spread take several times as long for a short list. */
function append<T>(items: readonly T[], item: T): T[] {
  const longer = new Array<T>(items.length + 1);
  for (let i = 0; i < items.length; i++) longer[i] = items[i] as T;
  longer[items.length] = item;
  return longer;
}

/** The readers of a row know the type of a value by its first character. */
function trim(value: string): string {
  const isPadded = unitAt(value, 0) <= 0x20 || unitAt(value, value.length - 1) <= 0x20;
  return isPadded ? value.trim() : value;
}
