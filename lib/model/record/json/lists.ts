/** Short lists, which each edit makes. */

export const NONE: readonly never[] = [];

/** Most lists get one item. A push to an empty list would reserve 17. */
export function addItem<T>(items: T[] | undefined, item: T): T[] {
  items?.push(item);
  return items ?? [item];
}

/** Returns a longer copy. `concat` and the spread take several times as long. */
export function append<T>(items: readonly T[], item: T): T[] {
  const longer = new Array<T>(items.length + 1);
  for (let i = 0; i < items.length; i++) longer[i] = items[i] as T;
  longer[items.length] = item;
  return longer;
}
