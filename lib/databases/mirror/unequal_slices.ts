/**
 * Finds the parts of a table whose checksums differ from those of its copy, for tables with other types. Both servers
 * work at once, and no query covers more than a range of keys.
 */
import { hash } from "node:crypto";
import type {
  BucketSum,
  Key,
  KeyRange,
  RowReader,
  Slice,
  View,
} from "../../steps/capabilities/mirror_ports.ts";
import type { ComparedTable } from "./compared_table.ts";

/** The rows of a range, and those of its parts if its sums differ. */
const RANGE_ROWS = 50_000;
const PART_ROWS = 1_000;
const STREAMED_ROWS = 1_000;

/** One of the two tables. `toDigests` is set if the view has columns that the server does not hash. */
type Side = {
  readonly view: View;
  readonly read: <T>(task: (reader: RowReader) => Promise<T>) => Promise<T>;
  readonly toDigests:
    | ((rows: readonly string[]) => Promise<readonly string[]> | readonly string[])
    | undefined;
};

class Sums {
  count = 0;
  readonly #byBucket = new Map<number, bigint>();

  add(bucket: number, count: number, sum: bigint): void {
    if (count === 0) return;
    this.count += count;
    // The count lies above all bits of the sum, so that it is compared too.
    const before = this.#byBucket.get(bucket) ?? 0n;
    this.#byBucket.set(bucket, before + sum + (BigInt(count) << 128n));
  }

  addAll(sums: readonly BucketSum[] = []): void {
    for (const { bucket, count, sum } of sums) this.add(bucket, count, BigInt(sum));
  }

  findUnequalBuckets(other: Sums): number[] {
    const buckets = new Set([...this.#byBucket.keys(), ...other.#byBucket.keys()]);
    return [...buckets].filter((it) => this.#byBucket.get(it) !== other.#byBucket.get(it));
  }
}

export class SliceSearch {
  /** The rows of the source so far. */
  rowCount = 0;
  readonly #own: Side;
  readonly #other: Side;

  constructor(private readonly reader: RowReader, private readonly compared: ComparedTable) {
    const rest = compared.withoutHashed();
    this.#own = {
      view: { ...compared.own, columns: rest?.own.columns ?? [] },
      read: (task) => task(reader),
      toDigests: rest && ((rows) => rest.digestsOfSource(rows)),
    };
    this.#other = {
      view: { ...compared.other, columns: rest?.other.columns ?? [] },
      read: compared.copy.read,
      toDigests: rest && ((rows) => rows.map((row) => rest.digestOfCopy(row))),
    };
  }

  /** All rows outside of these slices are equal. */
  findUnequal(): AsyncGenerator<Slice> {
    return this.compared.hasSameOrder ? this.#searchRanges() : this.#searchBuckets();
  }

  /** Compares a table without a key, by one query on each side. */
  async isEqualAsWhole(): Promise<boolean> {
    const { count, buckets } = await this.#compare((side) => sumRange(side, {}));
    this.rowCount = count;
    return buckets.length === 0;
  }

  async *#searchRanges(): AsyncGenerator<Slice> {
    const { reader, compared: { own } } = this;
    for await (const range of rangesOf(reader, own, RANGE_ROWS)) {
      const { count, buckets } = await this.#compare((side) => sumRange(side, range));
      this.rowCount += count;
      if (buckets.length === 0) continue;
      for await (const part of rangesOf(reader, own, PART_ROWS, range)) {
        const { buckets } = await this.#compare((side) => sumRange(side, part));
        if (buckets.length > 0) yield part;
      }
    }
  }

  /** Each server follows its own order of the keys, so only a hash of the key tells where the sums differ. */
  async *#searchBuckets(): AsyncGenerator<Slice> {
    let found = await this.#compare((side) => sumTable(side, false));
    // Grouping takes a server longer, so it waits for a difference. Streamed rows have their buckets already.
    if (found.buckets.length > 0 && this.#own.toDigests === undefined) {
      found = await this.#compare((side) => sumTable(side, true));
    }
    this.rowCount = found.count;
    if (found.buckets.length > 0) yield { buckets: found.buckets };
  }

  /** Returns the source's number of rows, and the buckets that differ. */
  async #compare(
    sum: (side: Side) => Promise<Sums>,
  ): Promise<{ count: number; buckets: number[] }> {
    const [own, other] = await Promise.all([sum(this.#own), sum(this.#other)]);
    return { count: own.count, buckets: own.findUnequalBuckets(other) };
  }
}

/** Divides `whole` without a gap, whatever is written meanwhile. */
async function* rangesOf(
  reader: RowReader,
  view: View,
  rows: number,
  whole: KeyRange = {},
): AsyncGenerator<KeyRange> {
  for (let { after } = whole;;) {
    const upTo: Key | undefined = await reader.endOfRange?.(
      view,
      { after, upTo: whole.upTo },
      rows,
    );
    yield { after, upTo: upTo ?? whole.upTo };
    if (upTo === undefined) return;
    after = upTo;
  }
}

function sumTable(side: Side, byBucket: boolean): Promise<Sums> {
  if (side.toDigests !== undefined) return sumRange(side, {});
  return side.read(async (reader) => {
    const sums = new Sums();
    for await (const range of rangesOf(reader, side.view, RANGE_ROWS)) {
      sums.addAll(await reader.sumHashes?.(side.view, range, byBucket));
    }
    return sums;
  });
}

function sumRange({ view, read, toDigests }: Side, range: KeyRange): Promise<Sums> {
  return read(async (reader) => {
    const sums = new Sums();
    if (toDigests === undefined) {
      sums.addAll(await reader.sumHashes?.(view, range, false));
      return sums;
    }
    for (let { after } = range;;) {
      const rows = await reader.listHashed?.(view, { ...range, after }, STREAMED_ROWS) ?? [];
      const digests = await toDigests(rows.map(({ digest }) => digest));
      for (const [i, row] of rows.entries()) {
        sums.add(row.bucket, 1, hash("sha256", row.hash + digests[i], "buffer").readBigUInt64LE());
      }
      if (rows.length < STREAMED_ROWS) return sums;
      after = rows.at(-1)?.key;
    }
  });
}
