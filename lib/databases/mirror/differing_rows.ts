/** Finds the rows in which a copy differs from a snapshot of its source, while no one else writes to the copy. */
import type { Key, RowReader, Slice } from "../../steps/capabilities/mirror_ports.ts";
import type { ComparedTable } from "./compared_table.ts";
import { findInSource } from "./sweep.ts";
import { both, RANGE_ROWS, rangesOf, SliceSearch, type UnequalSlice } from "./unequal_slices.ts";

/** The copy equals its source once it has lost the rows of `removed`, and got those of `read`. */
export type DifferingRows = {
  /** The keys in the source's notation. */
  readonly read: readonly Key[];
  /** The keys in the copy's notation. */
  readonly removed: readonly Key[];
  /** The rows that are in both lists. */
  readonly changedCount: number;
  readonly keptCount: number;
};

/** A row of the source, and the key of the row that the copy has in its place. */
type Unequal = { readonly key: Key; readonly copied: Key | undefined };

/** So many rows are looked up at once, and so many hashes of each table are held at once. */
const FOUND_ROWS = 1_000;
const LISTED_ROWS = 100_000;
/** Each list of a slice scans all its range, so more of them take longer than a new copy. */
const MAX_LISTS = 10;
const SAMPLED_ROWS = 100;

export class RowComparison {
  constructor(private readonly reader: RowReader, private readonly compared: ComparedTable) {}

  /** Returns undefined if more than `maxKeys` rows differ, or most of a large table. */
  async findDiffering(maxKeys: number): Promise<DifferingRows | undefined> {
    const { reader, compared } = this;
    if (await this.#isMostlyUnequal()) return undefined;
    const search = new SliceSearch(reader, compared);
    const read: Key[] = [];
    const removed = new Set<Key>();
    let changedCount = 0;
    for await (const slice of search.findUnequal(true)) {
      const parts = divide(slice);
      if (parts.length > MAX_LISTS) return undefined;
      for (const part of parts) {
        const { own, other } = await search.listUnmatched(part);
        for (const { key, copied } of await this.#findUnequal(own)) {
          read.push(key);
          if (copied === undefined) continue;
          removed.add(copied);
          changedCount++;
        }
        const gone = await this.#findGone(other.filter((it) => !removed.has(it)));
        for (const key of gone) removed.add(key);
        if (read.length + removed.size - changedCount > maxKeys) return undefined;
      }
    }
    const keptCount = search.copiedCount - removed.size;
    // Two keys of one table can be one for the other, such as a UUID in upper and in lower case.
    if (keptCount + read.length !== search.rowCount) return undefined;
    return { read, removed: [...removed], changedCount, keptCount };
  }

  /** Compares these rows, or else the first ones. Returns undefined if they are equal. */
  async describeUnequal(
    keys: readonly Key[] | undefined,
  ): Promise<{ readonly key: Key; readonly columns: readonly string[] } | undefined> {
    const { reader, compared, compared: { own, other, copy } } = this;
    const [first] = await this.#findUnequal(keys ?? await this.#listKeys(undefined, FOUND_ROWS));
    if (first === undefined) return undefined;
    const [[row], [copied]] = await both(
      reader.find({ ...own, givesValues: true }, [first.key]),
      copy.read((it) => it.find({ ...other, givesValues: true }, [first.key])),
    );
    const pairs = row && copied ? [[row.digest, copied.digest] as const] : [];
    return { key: first.key, columns: await compared.findDifferingColumns(pairs) };
  }

  /** Samples the start of each range. A search would cost a third of the copy that follows anyway. */
  async #isMostlyUnequal(): Promise<boolean> {
    const { reader, compared: { own, copy } } = this;
    const isRandom = copy.sourceTypes.get(own.key[0] ?? "")?.kind === "uuid";
    let balance = 0;
    for await (const { after, upTo } of rangesOf(reader, own, RANGE_ROWS)) {
      if (after === undefined && upTo === undefined) return false;
      const keys = await this.#listKeys(after, SAMPLED_ROWS);
      balance += 2 * (await this.#findUnequal(keys)).length - keys.length;
      // Ending here spares the usual night a walk through the whole index. The first UUIDs are a fair sample.
      if (after === undefined && (balance <= 0 || isRandom)) break;
    }
    return balance > 0;
  }

  async #listKeys(after: Key | undefined, count: number): Promise<Key[]> {
    const rows = await this.reader.list({ ...this.compared.own, columns: [] }, { after }, count);
    return rows.map(({ key }) => key);
  }

  /** Unequal hashes prove nothing, so the rules for values judge. */
  async #findUnequal(all: readonly Key[]): Promise<Unequal[]> {
    const { reader, compared, compared: { own, other, copy } } = this;
    const unequal: Unequal[] = [];
    for (const keys of inPages(all, FOUND_ROWS)) {
      const [rows, copies] = await both(
        reader.find(own, keys),
        copy.read((it) => it.find(other, keys)),
      );
      const digests = await compared.digestsOfSource(rows.map((it) => it?.digest ?? "[]"));
      for (const [i, key] of keys.entries()) {
        const found = copies[i];
        if (found !== undefined && compared.digestOfCopy(found.digest) === digests[i]) continue;
        unequal.push({ key, copied: found?.key });
      }
    }
    return unequal;
  }

  async #findGone(all: readonly Key[]): Promise<Key[]> {
    const { reader, compared: { table, copy } } = this;
    const gone: Key[] = [];
    for (const keys of inPages(all, FOUND_ROWS)) {
      const found = await findInSource(table, copy, reader, keys);
      gone.push(...keys.filter((_, i) => found[i] === undefined));
    }
    return gone;
  }
}

export function* inPages<T>(all: readonly T[], size: number): Generator<readonly T[]> {
  for (let from = 0; from < all.length; from += size) yield all.slice(from, from + size);
}

/** Returns slices whose hashes fit into memory. */
function divide({ buckets: { count, numbers }, rowCounts, ...range }: UnequalSlice): Slice[] {
  const parts: number[][] = [];
  let rows = Infinity;
  for (const [i, number] of numbers.entries()) {
    rows += rowCounts[i]!;
    if (rows > LISTED_ROWS) {
      parts.push([]);
      rows = rowCounts[i]!;
    }
    parts.at(-1)!.push(number);
  }
  return parts.map((numbers) => ({ ...range, buckets: { count, numbers } }));
}
