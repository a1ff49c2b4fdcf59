/** A node has no list of loads, so the entry of its table lives in the position. */
import { hash } from "node:crypto";
import type { TableLoad } from "../../steps/loads.ts";
import { inObjectOrder, type Position, type Seen } from "./cursor.ts";
import type { SnapshotColumn } from "./snapshot.ts";

type Columns = NonNullable<TableLoad["columns"]>;

const HASH_CHARS = 5;
/** More columns share their hashes, so that a position has room for them. */
const MAX_HASHES = 96;

export function toSeen({ columns = [], ties, recent }: TableLoad): Seen {
  return { columns: groupsOf(columns).map(hashOf).join(""), ties: ties?.count, recent };
}

/** The entry has those of the current columns that the position knows. */
export function toEntry(
  { cursor: position, origin, seen }: Position,
  cursor: readonly string[],
  current: readonly SnapshotColumn[] = [],
): TableLoad {
  const entry: TableLoad = {
    kind: "table",
    id: "",
    name: origin?.name ?? "",
    rows: 0,
    cursor,
    position,
    origin,
  };
  if (seen === undefined) return entry;
  const groups = groupsOf(current.map(({ name, type }) => [name, type]));
  return {
    ...entry,
    columns: groups.filter((it) => seen.columns.includes(hashOf(it))).flat(),
    ties: seen.ties === undefined ? undefined : { position, count: seen.ties },
    recent: seen.recent,
  };
}

/** A converted position can have columns that the primary key only includes, and has names that are numbers first. */
export function alignEntry(
  entry: TableLoad,
  cursor: readonly SnapshotColumn[],
  included: readonly string[] = [],
): TableLoad {
  const names = cursor.map(({ name }) => name);
  const stored = entry.cursor.filter((it) => names.includes(it) || !included.includes(it));
  if (entry.columns !== undefined || `${stored}` !== `${inObjectOrder(names)}`) return entry;
  const position = entry.position &&
    names.flatMap((it) => entry.position?.[entry.cursor.indexOf(it)] ?? []);
  return { ...entry, cursor: names, position };
}

function groupsOf(columns: Columns): Columns[] {
  const size = Math.ceil(columns.length / MAX_HASHES);
  return [...Map.groupBy(columns, (_, i) => Math.floor(i / size)).values()];
}

function hashOf(columns: Columns): string {
  return hash("sha256", JSON.stringify(columns), "base64url").slice(0, HASH_CHARS);
}
