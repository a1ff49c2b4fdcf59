/** Finds the rows of a copy that its source does not have. */
import { keyViewOf } from "./keys.ts";
import type { Key, MirroredTable, RowDigest, RowReader, TargetTable } from "./ports.ts";

const PAGE_KEYS = 5_000;

export type Sweep = {
  readonly isCancelled?: () => boolean;
  /** The source may have got these rows since. */
  readonly onGone: (keys: readonly Key[]) => Promise<void>;
  /** `found`: the rows of the source for `keys`. */
  readonly onPage?: (
    keys: readonly Key[],
    found: readonly (RowDigest | undefined)[],
  ) => Promise<void>;
};

export function canSweep(table: MirroredTable, copy: TargetTable): boolean {
  return copy.sharedWith === undefined && (keyViewOf(table, copy)?.key.length ?? 0) > 0;
}

/** Returns false if the copy lacks the columns of the key. */
export async function sweep(
  table: MirroredTable,
  copy: TargetTable,
  original: RowReader,
  { isCancelled, onGone, onPage }: Sweep,
): Promise<boolean> {
  const view = keyViewOf(table, copy);
  const own = { table: table.sqlName, key: table.shape.key, columns: [] };
  const columns = await copy.read((reader) => reader.columns(copy.table));
  if (columns.size === 0) return true;
  const names = new Set(columns.keys().map((name) => name.toLowerCase()));
  if (!view?.key.every((name) => names.has(name.toLowerCase()))) return false;
  let after: Key | undefined;
  while (!isCancelled?.()) {
    const page = await copy.read((reader) => reader.list(view, { after }, PAGE_KEYS));
    const keys = page.map(({ key }) => key);
    const found = await original.find(own, keys);
    await onPage?.(keys, found);
    const gone = keys.filter((_, i) => found[i] === undefined);
    if (gone.length > 0) await onGone(gone);
    if (page.length < PAGE_KEYS) break;
    after = keys.at(-1);
  }
  return true;
}

/** False if that cannot be found out: not every column can be sorted. */
export async function hasRows(copies: readonly TargetTable[]): Promise<boolean> {
  const found = await Promise.all(copies.map(({ table, read }) =>
    read(async (reader) => {
      const key = [...(await reader.columns(table)).keys()].slice(0, 1);
      return key.length > 0 ? await reader.list({ table, key, columns: [] }, {}, 1) : [];
    }).catch(() => [])
  ));
  return found.some((rows) => rows.length > 0);
}
