/** Changes the members of JSON objects along a path. */
import { STEP_LIMITS, type Work } from "../../../base/mod.ts";
import { isLarge, membersYielding, rewriteEntries } from "./large_json.ts";
import { type Entry, InvalidJsonError, itemsOf, membersOf, openerOf, quoteString } from "./scan.ts";

/** Returns the new text of a value, or undefined to remove it. */
export type Edit = (value: string) => string | undefined;

export type RenameOutcome = "renamed" | "missing" | "taken";

export function valueOf({ text, valueAt }: Entry): string {
  return text.slice(valueAt);
}

function withValue(entry: Entry, value: string): Entry {
  if (value === valueOf(entry)) return entry;
  const { text, key, valueAt } = entry;
  return { text: text.slice(0, valueAt) + value, key, valueAt };
}

function newMember(key: string, value: string): Entry {
  const prefix = `${quoteString(key)}:`;
  return { text: prefix + value, key, valueAt: prefix.length };
}

/** Changes the members of an object, one of which is `name`. Returns them as they are for no change. */
export type Change = (members: Entry[], name: string) => Entry[];

/** A change, and what it has found so far. */
type Tracked<Outcome> = { readonly change: Change; outcome: Outcome };

/** The outcome is whether there was a value. */
export function editing(edit: Edit): Tracked<boolean> {
  const tracked: Tracked<boolean> = {
    outcome: false,
    change: (members, name) =>
      mapEntries(members, (member) => {
        if (member.key !== name) return member;
        tracked.outcome = true;
        const value = edit(valueOf(member));
        return value === undefined ? undefined : withValue(member, value);
      }),
  };
  return tracked;
}

export function renaming(newName: string): Tracked<RenameOutcome> {
  const tracked: Tracked<RenameOutcome> = {
    outcome: "missing",
    change(members, name) {
      if (members.some(({ key }) => key === newName)) tracked.outcome = "taken";
      else if (tracked.outcome === "missing") tracked.outcome = "renamed";
      return mapEntries(members, (member) => {
        return member.key === name ? newMember(newName, valueOf(member)) : member;
      });
    },
  };
  return tracked;
}

/** Applies `change` to every object that has the last member of `path`. */
export function changeMembers(members: Entry[], path: string, change: Change): Entry[] {
  const changed = members.some(({ key }) => key === path) ? change(members, path) : members;
  if (!path.includes(".")) return changed;
  return mapEntries(changed, (entry) => {
    const { key } = entry;
    if (path[key.length] !== "." || !path.startsWith(key)) return entry;
    return withValue(entry, changeNested(valueOf(entry), path.slice(key.length + 1), change, 0));
  });
}

export function changeNested(
  value: string,
  path: string,
  change: Change,
  listDepth: number,
): string {
  const members = membersOf(value);
  if (members !== undefined) {
    const changed = changeMembers(members, path, change);
    return changed === members ? value : `{${joinTexts(changed)}}`;
  }
  const items = itemsOf(value);
  if (items === undefined) return value;
  checkListDepth(listDepth);
  const changed = mapEntries(items, (item) => {
    return withValue(item, changeNested(valueOf(item), path, change, listDepth + 1));
  });
  return changed === items ? value : `[${joinTexts(changed)}]`;
}

/** The form of `changeMembers` that yields. */
export function* changeMembersYielding(
  members: Entry[],
  path: string,
  change: Change,
): Work<Entry[]> {
  let changed = members.some(({ key }) => key === path) ? change(members, path) : members;
  for (let i = 0; i < changed.length; i++) {
    const entry = changed[i] as Entry;
    const { key } = entry;
    if (path[key.length] !== "." || !path.startsWith(key)) continue;
    yield;
    const value = yield* changeNestedYielding(
      valueOf(entry),
      path.slice(key.length + 1),
      change,
      0,
    );
    if (value === valueOf(entry)) continue;
    if (changed === members) changed = members.slice();
    changed[i] = withValue(entry, value);
  }
  return changed;
}

function* changeNestedYielding(
  value: string,
  path: string,
  change: Change,
  listDepth: number,
): Work<string> {
  if (!isLarge(value)) return changeNested(value, path, change, listDepth);
  const members = yield* membersYielding(value);
  if (members !== undefined) {
    const changed = yield* changeMembersYielding(members, path, change);
    return changed === members ? value : `{${joinTexts(changed)}}`;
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

/** Returns `entries` itself if nothing changes. `map` returns undefined to remove an entry. */
function mapEntries(entries: Entry[], map: (entry: Entry) => Entry | undefined): Entry[] {
  let mapped: Entry[] | undefined;
  for (let i = 0; i < entries.length; i++) {
    const entry = map(entries[i] as Entry);
    if (entry !== entries[i]) mapped ??= entries.slice(0, i);
    if (entry !== undefined) mapped?.push(entry);
  }
  return mapped ?? entries;
}

export function joinTexts(entries: readonly Entry[]): string {
  return entries.map(({ text }) => text).join(",");
}

export function setMember(members: Entry[], path: string, value: string): Entry[] | undefined {
  const dot = path.indexOf(".");
  const isName = dot < 0 || members.some(({ key }) => key === path);
  const name = isName ? path : path.slice(0, dot);
  const index = members.findLastIndex(({ key }) => key === name);
  const member = members[index];
  const text = isName ? value : setNested(member && valueOf(member), path.slice(dot + 1), value);
  if (text === undefined) return undefined;
  if (member === undefined) return [...members, newMember(name, text)];
  return members.with(index, withValue(member, text));
}

/** `object` is undefined for a new object. Returns undefined if it is not an object. */
function setNested(object: string | undefined, path: string, value: string): string | undefined {
  const members = object === undefined ? [] : membersOf(object);
  const changed = members && setMember(members, path, value);
  return changed && `{${joinTexts(changed)}}`;
}
