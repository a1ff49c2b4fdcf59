/** Short lists, which each edit makes. */

export const NONE: readonly never[] = [];

/** Lists from one place have one kind of elements in V8, so the loops that read them need no dispatch. */
export function newList<T>(length: number): T[] {
  return new Array<T>(length);
}

/** `slice`, `concat` and the spread take several times as long. */
export function copyList<T>(items: readonly T[], addedCount = 0): T[] {
  const copy = newList<T>(items.length + addedCount);
  for (let i = 0; i < items.length; i++) copy[i] = items[i] as T;
  return copy;
}

/** Most lists get one item. A push to an empty list would reserve 17. */
export function addItem<T>(items: T[] | undefined, item: T): T[] {
  items?.push(item);
  return items ?? [item];
}
