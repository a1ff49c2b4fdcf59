/** Changes the fields of rows along a path. Each function returns its input if nothing changes. */
import { finish, RECORD_LIMITS, STEP_LIMITS, type Work } from "../../../base/mod.ts";
import { unitAt, type Utf8Text } from "../bytes/utf8_text.ts";
import { InvalidJsonError } from "./json_text.ts";
import { addItem, copyList, newList, NONE } from "./lists.ts";
import { Name } from "./name.ts";
import { findItems } from "./parts.ts";
import { type FieldKey, type FieldValue, Row } from "./row.ts";
import { OPEN_BRACKET } from "../bytes/ascii.ts";

/** Returns the new text of a value, or undefined to remove it. */
export type Edit = (value: string) => string | undefined;

/** Removes a value without decoding it. */
export const REMOVE_VALUE: Edit = (): undefined => undefined;

/** Decides on an object that lacks the field `path`. Both methods throw to refuse the record. */
export interface Speller {
  /** For an object that `path` does not lead through either. Returns the paths that stand for it. */
  spell(row: Row, path: string): readonly string[];
  /** For a value that `path` leads into, but that is neither an object nor a list. */
  checkParent(row: Row, index: number, path: string): void;
}

export type RenameOutcome = "renamed" | "missing" | "taken";

/** The path `rest` continues in the value at `index`. */
type Branch = { readonly index: number; readonly rest: Name };

type Replacement = { readonly index: number; readonly value: FieldValue };

export interface Change {
  readonly speller?: Speller | undefined;
  /** Changes the fields at these places, which have one name. There is at least one. */
  apply(row: Row, places: readonly number[]): Row;
}

const NO_FIELDS = Row.ofNames([], []);
/** Bytes of items between two yields. */
const YIELD_BYTES = 4_096;
const JOINED_ITEMS = 1_024;

export class Editing implements Change {
  isFound = false;

  constructor(private readonly edit: Edit, readonly speller?: Speller) {}

  apply(row: Row, places: readonly number[]): Row {
    this.isFound = true;
    if (this.edit === REMOVE_VALUE) return withoutFields(row, places);
    let values: Replacement[] | undefined;
    let removed: number[] | undefined;
    for (const index of places) {
      const old = row.textAt(index);
      const value = this.edit(old);
      if (value === undefined) removed = addItem(removed, index);
      else if (value !== old) values = addItem(values, { index, value: trim(value) });
    }
    const edited = values === undefined ? row : withValues(row, values);
    return removed === undefined ? edited : withoutFields(edited, removed);
  }
}

function withValues(row: Row, values: readonly Replacement[]): Row {
  const fields = copyList(row.fields);
  let addedBytes = 0;
  for (const { index, value } of values) {
    addedBytes += row.sizeOf(value) - row.sizeOf(fields[index] as FieldValue);
    fields[index] = value;
  }
  return row.with(row.keys, fields, addedBytes);
}

function withoutFields(row: Row, places: readonly number[]): Row {
  const keys = newList<FieldKey>(row.keys.length - places.length);
  const fields = newList<FieldValue>(keys.length);
  let skipped = 0;
  let addedBytes = keys.length === 0 ? 1 : 0;
  for (let i = 0; i < row.keys.length; i++) {
    if (skipped < places.length && places[skipped] === i) {
      skipped++;
      addedBytes -= row.sizeAt(i);
    } else {
      keys[i - skipped] = row.keys[i] as FieldKey;
      fields[i - skipped] = row.fields[i] as FieldValue;
    }
  }
  return row.with(keys, fields, addedBytes);
}

export class Renaming implements Change {
  outcome: RenameOutcome = "missing";

  constructor(private readonly newName: Name) {}

  apply(row: Row, places: readonly number[]): Row {
    if (row.indexOf(this.newName) >= 0) {
      this.outcome = "taken";
      return row;
    }
    if (this.outcome === "missing") this.outcome = "renamed";
    const keys = copyList(row.keys);
    let addedBytes = 0;
    for (const i of places) {
      keys[i] = this.newName;
      addedBytes += this.newName.prefix.length + row.sizeOf(row.fields[i]!) + 1 - row.sizeAt(i);
    }
    return row.with(keys, row.fields, addedBytes);
  }
}

/** Applies `change` to every object that has the last field of `path`. */
export function changeRow(row: Row, path: Name, change: Change): Row {
  const hasDots = path.splits.length > 0;
  return hasDots ? finish(changeRowYielding(row, path, change)) : changeField(row, path, change);
}

/** Needs no generator, which costs as much as the change. */
function changeField(given: Row, name: Name, change: Change): Row {
  const places = given.findAll(name);
  if (places.length > 0) return change.apply(given, places);
  let row = given;
  for (const other of change.speller?.spell(row, name.text) ?? NONE) {
    row = changeField(row, Name.of(other), change);
  }
  return row;
}

/** Changes the row like `changeRow`, and yields within long lists. */
export function* changeRowYielding(given: Row, path: Name, change: Change): Work<Row> {
  const places = given.findAll(path);
  const row = places.length === 0 ? given : change.apply(given, places);
  const branches = findBranches(row, path);
  const speller = places.length === 0 ? change.speller : undefined;
  if (speller !== undefined && branches.length === 0) {
    return yield* changeEach(row, speller.spell(row, path.text), change);
  }
  let values: Replacement[] | undefined;
  for (let i = 0; i < branches.length; i++) {
    const { index, rest } = branches[i] as Branch;
    const inner = row.rowAt(index);
    let value: Row | string | undefined;
    if (inner !== undefined && rest.splits.length === 0) value = changeField(inner, rest, change);
    else if (inner !== undefined) value = yield* changeRowYielding(inner, rest, change);
    else if (row.openerAt(index) !== OPEN_BRACKET) speller?.checkParent(row, index, path.text);
    else value = yield* changeItems(row.bytesAt(index), rest, change);
    if (value !== undefined && value !== inner) values = addItem(values, { index, value });
  }
  return values === undefined ? row : withValues(row, values);
}

function* changeEach(given: Row, paths: readonly string[], change: Change): Work<Row> {
  let row = given;
  for (const path of paths) row = yield* changeRowYielding(row, Name.of(path), change);
  return row;
}

/** Returns the fields that `path` leads into, in their order. A name can contain dots, so there can be several. */
function findBranches(row: Row, { splits }: Name): readonly Branch[] {
  let branches: Branch[] | undefined;
  for (const { head, rest } of splits) {
    for (let index = row.keys.length; (index = row.findBefore(index, head)) >= 0;) {
      branches = addItem(branches, { index, rest });
    }
  }
  if (branches === undefined) return NONE;
  return branches.length > 1 ? branches.sort((a, b) => a.index - b.index) : branches;
}

function changeItems(list: Utf8Text, path: Name, change: Change): Work<string | undefined> {
  return rewriteItems(list, (row) => changeRowYielding(row, path, change), "edit");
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
  if (index >= 0) return withValues(row, [{ index, value }]);
  const addedBytes = name.prefix.length + row.sizeOf(value) + Math.min(1, row.keys.length);
  const keys = copyList(row.keys, 1);
  const fields = copyList(row.fields, 1);
  keys[row.keys.length] = name;
  fields[row.keys.length] = value;
  return row.with(keys, fields, addedBytes);
}

/** The readers of a row know the type of a value by its first character. */
function trim(value: string): string {
  const isPadded = unitAt(value, 0) <= 0x20 || unitAt(value, value.length - 1) <= 0x20;
  return isPadded ? value.trim() : value;
}
