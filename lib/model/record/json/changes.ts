/** Changes the fields of rows along a path. Each function returns its input if nothing changes. */
import { STEP_LIMITS, type Work } from "../../../base/mod.ts";
import { cutNested, cutRow, cutRowYielding } from "./cut_row.ts";
import { removeItem, replaceItem } from "./items.ts";
import { isLarge, rewriteEntries } from "./large_json.ts";
import { Layout, toPrefix } from "./layout.ts";
import { ExtendedRow, joinRow, type Row } from "./row.ts";
import { InvalidJsonError, itemsOf, openerOf, unitAt } from "./scan.ts";

/** Returns the new text of a value, or undefined to remove it. */
export type Edit = (value: string) => string | undefined;

/** Returns the paths that stand for `path` in an object; undefined if that is `path` itself. */
export type Spell = (row: Row, path: string) => readonly string[] | undefined;

export type RenameOutcome = "renamed" | "missing" | "taken";

export interface Change {
  readonly spell?: Spell | undefined;
  /** Changes the field at `index`, and the earlier ones with its name. */
  apply(row: Row, index: number): Row;
}

export class Editing implements Change {
  isFound = false;

  constructor(private readonly edit: Edit, readonly spell?: Spell) {}

  apply(row: Row, index: number): Row {
    this.isFound = true;
    const { layout, values } = row;
    if (layout.isRepeat(index)) return this.#editAll(row, layout.names[index] as string);
    const value = this.edit(values[index] as string);
    if (value === values[index]) return row;
    if (value !== undefined) return { layout, values: replaceItem(values, index, trim(value)) };
    return { layout: layout.without(index), values: removeItem(values, index) };
  }

  #editAll(row: Row, name: string): Row {
    const { layout: { names, prefixes }, values } = row;
    const edited = values.map((value, i) => names[i] === name ? this.edit(value)?.trim() : value);
    if (edited.every((value, i) => value === values[i])) return row;
    const isKept = (_: unknown, i: number): boolean => edited[i] !== undefined;
    return {
      layout: new Layout(names.filter(isKept), prefixes.filter(isKept), "unshared"),
      values: edited.filter((value) => value !== undefined),
    };
  }
}

export class Renaming implements Change {
  outcome: RenameOutcome = "missing";

  constructor(private readonly newName: string) {}

  apply(row: Row, index: number): Row {
    const { layout, values } = row;
    if (layout.indexOf(this.newName) !== undefined) {
      this.outcome = "taken";
      return row;
    }
    if (this.outcome === "missing") this.outcome = "renamed";
    if (layout.isRepeat(index)) return { layout: this.#renameAll(layout, index), values };
    return { layout: layout.renamed(index, this.newName), values };
  }

  #renameAll({ names, prefixes }: Layout, index: number): Layout {
    return new Layout(
      names.map((name) => name === names[index] ? this.newName : name),
      prefixes.map((prefix, i) => names[i] === names[index] ? toPrefix(this.newName) : prefix),
      "unshared",
    );
  }
}

/** Applies `change` to every object that has the last field of `path`. */
export function changeRow(given: Row, path: string, change: Change): Row {
  const spellings = change.spell?.(given, path);
  if (spellings !== undefined) {
    return spellings.reduce((row, spelling) => changeRow(row, spelling, change), given);
  }
  const row = changeField(given, path, change);
  if (!path.includes(".")) return row;
  let values: string[] | undefined;
  for (const { index, rest } of row.layout.findBranches(path)) {
    const old = row.values[index] as string;
    const value = changeNested(old, cutNested(row, index), rest, change, 0);
    if (value !== old) (values ??= row.values.slice())[index] = value;
  }
  return values === undefined ? row : { layout: row.layout, values };
}

function changeField(row: Row, name: string, change: Change): Row {
  const index = row.layout.indexOf(name);
  return index === undefined ? row : change.apply(row, index);
}

/** `row` has the fields of `value`, if that is an object. */
function changeNested(
  value: string,
  row: Row | undefined,
  path: string,
  change: Change,
  listDepth: number,
): string {
  if (row === undefined) return changeItems(value, path, change, listDepth);
  const changed = changeRow(row, path, change);
  return changed === row ? value : joinRow(changed);
}

function changeItems(value: string, path: string, change: Change, listDepth: number): string {
  const items = itemsOf(value);
  if (items === undefined) return value;
  checkListDepth(listDepth);
  const changed = items.map(({ text }) =>
    changeNested(text, cutRow(text), path, change, listDepth + 1)
  );
  return items.every(({ text }, i) => text === changed[i]) ? value : `[${changed.join()}]`;
}

/** The form of `changeRow` that yields. */
export function* changeRowYielding(given: Row, path: string, change: Change): Work<Row> {
  const spellings = change.spell?.(given, path);
  if (spellings !== undefined) {
    let changed = given;
    for (const spelling of spellings) changed = yield* changeRowYielding(changed, spelling, change);
    return changed;
  }
  const row = changeField(given, path, change);
  let values: string[] | undefined;
  for (const { index, rest } of row.layout.findBranches(path)) {
    yield;
    const old = row.values[index] as string;
    const value = yield* changeNestedYielding(old, rest, change, 0);
    if (value !== old) (values ??= row.values.slice())[index] = value;
  }
  return values === undefined ? row : { layout: row.layout, values };
}

function* changeNestedYielding(
  value: string,
  path: string,
  change: Change,
  listDepth: number,
): Work<string> {
  if (!isLarge(value)) return changeNested(value, cutRow(value), path, change, listDepth);
  const row = yield* cutRowYielding(value);
  if (row !== undefined) {
    const changed = yield* changeRowYielding(row, path, change);
    return changed === row ? value : joinRow(changed);
  }
  if (openerOf(value) !== "[") return value;
  checkListDepth(listDepth);
  const list = yield* rewriteEntries(
    value,
    (item) => changeNestedYielding(item, path, change, listDepth + 1),
  );
  return list.isChanged ? list.text : value;
}

export function checkListDepth(listDepth: number): void {
  if (listDepth < STEP_LIMITS.nestedLists) return;
  throw new InvalidJsonError(
    `the payload is nested too deeply: the limit is ${STEP_LIMITS.nestedLists} lists in a list`,
  );
}

/** Returns a new row, or undefined if a part of the path is not an object. */
export function setInRow(row: Row, path: string, value: string): Row | undefined {
  const { layout } = row;
  const index = layout.indexOf(path);
  if (index !== undefined) return { layout, values: replaceItem(row.values, index, trim(value)) };
  const dot = path.indexOf(".");
  if (dot < 0) return new ExtendedRow(layout.with(path), row, trim(value));
  const name = path.slice(0, dot);
  const outer = layout.indexOf(name);
  const inner = outer === undefined ? cutRow("{}") : cutNested(row, outer);
  const changed = inner && setInRow(inner, path.slice(dot + 1), value);
  return changed && setInRow(row, name, joinRow(changed));
}

/** The readers of a row know the type of a value by its first character. */
function trim(value: string): string {
  const isPadded = unitAt(value, 0) <= 0x20 || unitAt(value, value.length - 1) <= 0x20;
  return isPadded ? value.trim() : value;
}
