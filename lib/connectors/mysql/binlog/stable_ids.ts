/**
 * MySQL has no ids that stay when a table or column is renamed. Here an id is the hash of the first name, and
 * a position lists the names whose id is another. A wrong id costs a rename in the sink, and never a value:
 * the table is read again after each of these statements.
 */
import { hash } from "node:crypto";
import { crc32 } from "node:zlib";
import { STEP_LIMITS } from "../../../base/mod.ts";
import type { TableName } from "../../../databases/changes/selection.ts";

/** The hash of a table's name, that of a column's name or 0, and the id. The oldest come first. */
export type Aliases = readonly (readonly [table: number, column: number, id: number])[];

/** An alias takes up to 30 bytes of a position. */
export const MAX_ALIASES: number = STEP_LIMITS.changePositionBytes / 128;

export function tableHash({ schema, name }: TableName): number {
  return crc32(`${schema}\0${name}`) >>> 8;
}

/** For a table whose hash is that of another one. It is above all of those. */
export function longTableHash({ schema, name }: TableName): number {
  return (hash("sha256", `${schema}\0${name}`, "buffer").readUInt32LE() | 1 << 31) >>> 0;
}

export function columnHash(name: string): number {
  return (crc32(name.toLowerCase()) >>> 8) + 1;
}

export function idOf(aliases: Aliases, table: number, column = 0): number {
  return aliases.find(([a, b]) => a === table && b === column)?.[2] ?? (column || table);
}

/** `seed`: differs from one statement to the next. The old names get new ids, since they can be used again. */
export function withRenamedColumns(
  aliases: Aliases,
  table: number,
  names: readonly (readonly [string, string])[],
  seed: bigint,
): Aliases {
  const pairs = names.map((pair) => pair.map(columnHash) as [number, number]).filter(([from, to]) =>
    from !== to
  );
  const ids = new Map([
    ...pairs.map(([from]) => [from, freshId(from, seed)] as const),
    ...pairs.map(([from, to]) => [to, idOf(aliases, table, from)] as const),
  ]);
  const kept = aliases.filter(([a, b]) => a !== table || !ids.has(b));
  return [...kept, ...Array.from(ids, ([column, id]) => [table, column, id] as const)];
}

export function withRenamedTable(
  aliases: Aliases,
  from: number,
  to: number,
  seed: bigint,
): Aliases {
  const columns = aliases.filter(([a, b]) => a === from && b !== 0).map(([, b, id]) =>
    [to, b, id] as const
  );
  const others = aliases.filter(([a]) => a !== from && a !== to);
  return [...others, [from, 0, freshId(from, seed)], ...columns, [to, 0, idOf(aliases, from)]];
}

/** Drops the aliases of whole tables until the rest fits in a position. Those tables have to be read again. */
export function limit(
  aliases: Aliases,
  maxCount: number,
): { readonly aliases: Aliases; readonly dropped: readonly number[] } {
  const dropped: number[] = [];
  while (aliases.length > maxCount) {
    const table = aliases[0]?.[0] as number;
    dropped.push(table);
    aliases = aliases.filter(([it]) => it !== table);
  }
  return { aliases, dropped };
}

function freshId(hash: number, seed: bigint): number {
  return crc32(`${hash} ${seed}`) >>> 8;
}
