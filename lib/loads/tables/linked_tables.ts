/** What the foreign keys of a target mean for the tables of a sync. */
import type { TableLink } from "../../steps/mod.ts";

/** Returns the tables that must lose all rows, since those of `shrinking` lose some. */
export function findEmptied<T>(shrinking: readonly T[], links: readonly TableLink<T>[]): Set<T> {
  const emptied = new Set<T>();
  const reached = new Set(shrinking);
  for (const table of reached) {
    for (const { child, parent, isImmediate } of links) {
      if (parent !== table || !isImmediate) continue;
      emptied.add(child);
      reached.add(child);
    }
  }
  return emptied;
}

/** Divides tables into the groups that foreign keys join. Each keeps the order of the tables. */
export function groupLinked<T>(tables: readonly T[], links: readonly TableLink<T>[]): T[][] {
  const groups: T[][] = [];
  let rest = tables;
  while (rest.length > 0) {
    const reached = new Set(rest.slice(0, 1));
    for (const table of reached) {
      for (const { child, parent } of links) {
        if (table === child || table === parent) reached.add(child).add(parent);
      }
    }
    groups.push(rest.filter((it) => reached.has(it)));
    rest = rest.filter((it) => !reached.has(it));
  }
  return groups;
}
