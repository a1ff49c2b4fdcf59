/** Whether the rows of a table have to be read again after its definition or its publication has changed. */
import { crc32 } from "node:zlib";
import type { Difference } from "../../../databases/changes/change_log.ts";
import type { Table } from "./tables.ts";

/** Two checksums in hex, of equal length: of how the table is published, and of its definition. */
export type Mark = string;

export function markOf(table: Table): Mark {
  const { sqlName, key, columns, revision, labels, partitions, membership } = table;
  const definition = [sqlName, key, columns.map(identityOf), revision, labels, partitions];
  return [membership, definition]
    .map((it) => (crc32(JSON.stringify(it)) & 0xffff).toString(16).padStart(4, "0")).join("");
}

/** With `bytes` for both parts. */
export function shorten(mark: Mark, bytes: number): Mark {
  return mark.slice(0, bytes) + mark.slice(mark.length / 2).slice(0, bytes);
}

/** `before`: the table in the previous catalog, which `mark` may have been made of. */
export function compare(
  mark: Mark | undefined,
  before: Table | undefined,
  table: Table,
): Difference {
  if (mark === undefined) return { kind: "none" };
  const half = mark.length / 2;
  const now = shorten(markOf(table), half);
  if (before === undefined || shorten(markOf(before), half) !== mark) {
    if (now === mark) return { kind: "none" };
    return { kind: now.startsWith(mark.slice(0, half)) ? "altered" : "missed" };
  }
  if (before.membership !== table.membership) return { kind: "missed" };
  if (isAltered(before, table)) return { kind: "altered" };
  const added = table.columns.slice(before.columns.length).map(({ name }) => name);
  return added.length > 0 ? { kind: "extended", added } : { kind: "none" };
}

function isAltered(before: Table, table: Table): boolean {
  const facts = ({ sqlName, key, labels, columns }: Table) =>
    JSON.stringify([sqlName, key, labels, columns.slice(0, before.columns.length).map(identityOf)]);
  // `alter column … using` leaves only this trace.
  const isRewritten = before.revision !== table.revision && before.file !== table.file;
  const isKept = (id: string) => table.partitions.some((it) => it.id === id);
  const isNew = (id: string) => !before.partitions.some((it) => it.id === id);
  return facts(before) !== facts(table) || isRewritten ||
    table.columns.slice(before.columns.length).some(({ isFilled }) => isFilled) ||
    !before.partitions.every(({ id }) => isKept(id)) ||
    table.partitions.some(({ id, isAttached }) => isAttached && isNew(id));
}

function identityOf({ id, name, type, modifier }: Table["columns"][number]): unknown {
  return [id, name, type, modifier];
}
