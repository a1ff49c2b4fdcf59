/** Finds the rows of a copy that its source does not have. */
import { keyViewOf, type SourceOfCopy, valuesOf } from "./keys.ts";
import type {
  CopiedTable,
  Key,
  MirroredTable,
  RowDigest,
  RowReader,
  Slice,
  TargetTable,
  View,
} from "../../steps/capabilities/mirror_ports.ts";

const PAGE_KEYS = 5_000;

export type Sweep = {
  /** The part of the copy to search, and the texts by which its buckets are found. */
  readonly slice?: Slice;
  readonly texts?: View["texts"];
  readonly isCancelled?: () => boolean;
  /** The source may have got these rows since. */
  readonly onGone: (keys: readonly Key[]) => Promise<void>;
  /** `found`: the rows of the source for `keys`. */
  readonly onPage?: (
    keys: readonly Key[],
    found: readonly (RowDigest | undefined)[],
  ) => Promise<void>;
};

/** The ways in which text can have the JSON of a UUID, the usual ones first. */
const UUID_SPELLINGS: readonly ((json: string) => string)[] = [
  (json) => json,
  (json) => json.replaceAll("-", ""),
  (json) => json.toUpperCase(),
  (json) => json.replaceAll("-", "").toUpperCase(),
];

export function canSweep({ shape: { key } }: MirroredTable, copy: TargetTable): boolean {
  return copy.sharedWith === undefined && key.length > 0 && key.every((it) => copy.names.has(it));
}

/** Returns false if the copy lacks the columns of the key. */
export async function sweep(
  table: MirroredTable,
  target: { find(): Promise<CopiedTable> },
  original: RowReader,
  { slice, texts, isCancelled, onGone, onPage }: Sweep,
): Promise<boolean> {
  const copy = await target.find();
  const view = keyViewOf(table, copy);
  if (!copy.exists) return true;
  if (view === undefined || !table.shape.key.every((name) => copy.columns.has(name))) return false;
  let after = slice?.after;
  while (!isCancelled?.()) {
    const page = await copy.read((reader) =>
      reader.list({ ...view, texts }, { ...slice, after }, PAGE_KEYS)
    );
    const keys = page.map(({ key }) => key);
    const found = await findInSource(table, copy, original, keys);
    await onPage?.(keys, found);
    const gone = keys.filter((_, i) => found[i] === undefined);
    if (gone.length > 0) await onGone(gone);
    if (page.length < PAGE_KEYS) break;
    after = keys.at(-1);
  }
  return true;
}

/** A `uuid` of the copy does not show how the source has spelled it as text. */
export async function findInSource(
  { sqlName, shape: { key } }: SourceOfCopy,
  copy: CopiedTable,
  original: RowReader,
  keys: readonly Key[],
): Promise<(RowDigest | undefined)[]> {
  const isSpelled = key.map((name) =>
    copy.columns.get(name)?.type?.kind === "uuid" &&
    copy.sourceTypes.get(name)?.kind === "string"
  );
  const view = { table: sqlName, key, columns: [] };
  if (!isSpelled.includes(true)) return [...await original.find(view, keys)];
  const found: (RowDigest | undefined)[] = keys.map(() => undefined);
  for (const spell of UUID_SPELLINGS) {
    const open = keys.flatMap((key, at) => found[at] === undefined ? { at, key } : []);
    const spelled = open.map(({ key }) =>
      `[${valuesOf(key).map((json, i) => isSpelled[i] ? spell(json) : json)}]`
    );
    const rows = await original.find(view, spelled);
    open.forEach(({ at }, i) => found[at] = rows[i]);
  }
  return found;
}
