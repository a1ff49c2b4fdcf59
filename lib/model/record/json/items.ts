/** Changed copies of short lists. `concat`, `with` and `toSpliced` take several times as long. */

export function appendItem(items: readonly string[], item: string): string[] {
  const longer = new Array<string>(items.length + 1);
  for (let i = 0; i < items.length; i++) longer[i] = items[i] as string;
  longer[items.length] = item;
  return longer;
}

export function replaceItem(items: readonly string[], index: number, item: string): string[] {
  const changed = items.slice();
  changed[index] = item;
  return changed;
}

export function removeItem(items: readonly string[], index: number): string[] {
  const shorter = new Array<string>(items.length - 1);
  for (let i = 0; i < shorter.length; i++) shorter[i] = items[i < index ? i : i + 1] as string;
  return shorter;
}
