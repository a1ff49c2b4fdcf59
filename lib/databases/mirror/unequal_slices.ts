/**
 * Finds the parts of a table whose checksums differ from those of its copy. Both servers work at once. While the
 * tables change, no query covers more than a range of keys.
 */
import { hash } from "node:crypto";
import type {
  Buckets,
  BucketSum,
  Key,
  KeyRange,
  RowReader,
  Slice,
  View,
} from "../../steps/capabilities/mirror_ports.ts";
import { KEY_DIGITS } from "./common_texts.ts";
import type { ComparedTable } from "./compared_table.ts";

export const RANGE_ROWS = 50_000;
const STREAMED_ROWS = 1_000;
/** The buckets of a range, of a table that is summed range by range, and of one that is summed at once. */
const RANGE_BUCKETS = 1_024;
const TABLE_BUCKETS = 4_096;
const ALL_BUCKETS = 16 ** KEY_DIGITS;

/** `rowCounts` has the rows of each bucket, in the table that has more. */
export type UnequalSlice = KeyRange & {
  readonly buckets: Buckets;
  readonly rowCounts: readonly number[];
};

/** One of the two tables. `toDigests` is set if the view has columns that the server does not hash. */
type Side = {
  readonly view: View;
  readonly read: <T>(task: (reader: RowReader) => Promise<T>) => Promise<T>;
  readonly toDigests:
    | ((rows: readonly string[]) => Promise<readonly string[]> | readonly string[])
    | undefined;
};

type Hashed = { readonly key: Key; readonly keyHash: number; readonly hash: string };
type Unequal = Omit<UnequalSlice, keyof KeyRange> & {
  readonly ownCount: number;
  readonly otherCount: number;
};

class Sums {
  count = 0;
  readonly #counts: Float64Array;
  /** Modulo 2^64. */
  readonly #sums: BigUint64Array;

  constructor(readonly bucketCount: number) {
    this.#counts = new Float64Array(bucketCount);
    this.#sums = new BigUint64Array(bucketCount);
  }

  add({ bucket, count, sum }: BucketSum): void {
    this.count += count;
    this.#counts[bucket]! += count;
    this.#sums[bucket]! += BigInt(sum);
  }

  compareWith(other: Sums): Unequal {
    const numbers = [...this.#sums.keys()].filter((it) =>
      this.#sums[it] !== other.#sums[it] || this.#counts[it] !== other.#counts[it]
    );
    return {
      buckets: { count: this.bucketCount, numbers },
      rowCounts: numbers.map((it) => Math.max(this.#counts[it]!, other.#counts[it]!)),
      ownCount: this.count,
      otherCount: other.count,
    };
  }
}

export class SliceSearch {
  /** The rows of the source and of the copy so far. */
  rowCount = 0;
  copiedCount = 0;
  readonly #own: Side;
  readonly #other: Side;

  constructor(private readonly reader: RowReader, private readonly compared: ComparedTable) {
    const rest = compared.withoutHashed();
    const narrow = (view: View, columns: View["columns"] = []): View =>
      compared.hasCommonTexts ? { ...view, columns } : view;
    this.#own = {
      view: narrow(compared.own, rest?.own.columns),
      read: (task) => task(reader),
      toDigests: rest && ((rows) => rest.digestsOfSource(rows)),
    };
    this.#other = {
      view: narrow(compared.other, rest?.other.columns),
      read: compared.copy.read,
      toDigests: rest && ((rows) => rows.map((row) => rest.digestOfCopy(row))),
    };
  }

  /** All rows outside of these slices are equal. `isStill`: neither table changes meanwhile. */
  findUnequal(isStill = false): AsyncGenerator<UnequalSlice> {
    const { hasSameOrder, hasCommonTexts } = this.compared;
    // Servers of one dialect usually sort keys alike. If they do not, the ranges still cover the copy, but can count a row twice.
    const usesRanges = hasSameOrder || (!hasCommonTexts && !isStill);
    return usesRanges ? this.#searchRanges() : this.#searchBuckets(isStill);
  }

  /** Compares a table without a key, by one query on each side. */
  async isEqualAsWhole(): Promise<boolean> {
    const found = await this.#compare((side) => sumRange(side, {}, 1));
    this.#count(found);
    return found.rowCounts.length === 0;
  }

  /** Returns the keys of the rows in a slice whose hashes the other table lacks. The slice must fit into memory. */
  async listUnmatched(slice: Slice): Promise<Record<"own" | "other", Key[]>> {
    const list = async (side: Side): Promise<Map<string, Key>> => {
      const keys = new Map<string, Key>();
      await readHashed(side, slice, ({ key, hash }) => void keys.set(hash, key));
      return keys;
    };
    const [own, other] = await both(list(this.#own), list(this.#other));
    for (const hash of own.keys()) if (other.delete(hash)) own.delete(hash);
    return { own: [...own.values()], other: [...other.values()] };
  }

  async *#searchRanges(): AsyncGenerator<UnequalSlice> {
    const { reader, compared: { own } } = this;
    let expectsUnequal = false;
    for await (const range of rangesOf(reader, own, RANGE_ROWS)) {
      const found = await this.#narrow(
        (side, bucketCount) => sumRange(side, range, bucketCount),
        RANGE_BUCKETS,
        expectsUnequal,
      );
      expectsUnequal = found.rowCounts.length > 0;
      if (expectsUnequal) yield { ...range, buckets: found.buckets, rowCounts: found.rowCounts };
    }
  }

  /** Each server follows its own order of the keys, so only a hash of the key tells where the sums differ. */
  async *#searchBuckets(isStill: boolean): AsyncGenerator<UnequalSlice> {
    const { buckets, rowCounts } = isStill
      ? await this.#narrow((side, count) => sumRange(side, {}, count), ALL_BUCKETS, true)
      : await this.#narrow(sumByRanges, TABLE_BUCKETS, false);
    if (rowCounts.length > 0) yield { buckets, rowCounts };
  }

  /** Grouping takes a server longer, so it waits for a difference. Streamed rows have their buckets already. */
  async #narrow(
    sum: (side: Side, bucketCount: number) => Promise<Sums>,
    bucketCount: number,
    expectsUnequal: boolean,
  ): Promise<Unequal> {
    const isGrouped = expectsUnequal || this.#own.toDigests !== undefined;
    let found = await this.#compare((side) => sum(side, isGrouped ? bucketCount : 1));
    if (!isGrouped && found.rowCounts.length > 0) {
      found = await this.#compare((side) => sum(side, bucketCount));
    }
    this.#count(found);
    return found;
  }

  async #compare(sum: (side: Side) => Promise<Sums>): Promise<Unequal> {
    const [own, other] = await both(sum(this.#own), sum(this.#other));
    return own.compareWith(other);
  }

  #count({ ownCount, otherCount }: Unequal): void {
    this.rowCount += ownCount;
    this.copiedCount += otherCount;
  }
}

/** Throws only when both have ended, since the caller can then use their connections again. */
export async function both<T>(own: Promise<T>, other: Promise<T>): Promise<[T, T]> {
  await Promise.allSettled([own, other]);
  return [await own, await other];
}

/** Divides a table without a gap, whatever is written meanwhile. */
export async function* rangesOf(
  reader: RowReader,
  view: View,
  rows: number,
): AsyncGenerator<KeyRange> {
  let after: Key | undefined;
  for (;;) {
    const upTo: Key | undefined = await reader.endOfRange?.(view, { after }, rows);
    yield { after, upTo };
    if (upTo === undefined) return;
    after = upTo;
  }
}

function sumByRanges(side: Side, bucketCount: number): Promise<Sums> {
  if (side.toDigests !== undefined) return sumRange(side, {}, bucketCount);
  return side.read(async (reader) => {
    const sums = new Sums(bucketCount);
    for await (const range of rangesOf(reader, side.view, RANGE_ROWS)) {
      for (const it of await reader.sumHashes?.(side.view, range, bucketCount) ?? []) sums.add(it);
    }
    return sums;
  });
}

async function sumRange(side: Side, range: KeyRange, bucketCount: number): Promise<Sums> {
  const { view, read, toDigests } = side;
  const sums = new Sums(bucketCount);
  if (toDigests === undefined) {
    const found = await read(async (it) => await it.sumHashes?.(view, range, bucketCount));
    for (const it of found ?? []) sums.add(it);
    return sums;
  }
  await readHashed(side, range, ({ keyHash, hash }) => {
    sums.add({ bucket: keyHash % bucketCount, count: 1, sum: hash });
  });
  return sums;
}

/** Values that the server does not hash can be large, so they come in pages. */
async function readHashed(
  { view, read, toDigests }: Side,
  slice: Slice,
  take: (row: Hashed) => void,
): Promise<void> {
  const list = (part: Slice, limit?: number) =>
    read(async (it) => await it.listHashed?.(view, part, limit) ?? []);
  if (toDigests === undefined) return (await list(slice)).forEach(take);
  for (let { after } = slice;;) {
    const rows = await list({ ...slice, after }, STREAMED_ROWS);
    const digests = await toDigests(rows.map(({ digest }) => digest));
    for (const [i, { key, keyHash, hash: own }] of rows.entries()) {
      const whole = hash("sha256", own + digests[i], "buffer").readBigUInt64LE();
      take({ key, keyHash, hash: String(whole) });
    }
    if (rows.length < STREAMED_ROWS) return;
    after = rows.at(-1)?.key;
  }
}
