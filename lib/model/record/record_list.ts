/** What waits for a stage: two numbers per record. A record is an object only while something reads it. */
import type { Lines } from "./bytes/utf8_text.ts";
import type { CellRows } from "./cells/cell_rows.ts";
import type { StepRecord } from "./record.ts";
import type { Shape } from "./shape.ts";

/** `index` is that of the source record in the batch that is being delivered. */
export type Listed = { readonly index: number; readonly size: number };

/** Where the records of a list are. */
export interface RecordOrigin<R> {
  /** May return a new object at each call. */
  recordAt(at: number): R;
  /** The payloads from `from` up to and excluding `to` as lines, if that needs no record. */
  linesOf?(from: number, to: number, bulkShape?: Shape): Lines | undefined;
  /** Adds records to `rows`, and returns their number. See `RecordList.readCells`. */
  addCells?(from: number, to: number, rows: CellRows): number;
}

/** Consecutive records of an origin. `start`: the position of the first in the list. */
type Span<R> = {
  readonly origin: RecordOrigin<R>;
  readonly from: number;
  readonly start: number;
  count: number;
};

/** Immutable. */
export class RecordList<R extends Listed = StepRecord> implements Iterable<R> {
  readonly length: number;
  /** The sum of the sizes. */
  readonly bytes: number;
  /** The span that was read last. Most reads are in order. */
  #cursor = 0;

  private constructor(
    private readonly spans: readonly Span<R>[],
    /** The `index` of each record. */
    readonly indexes: readonly number[],
    readonly sizes: readonly number[],
  ) {
    this.length = indexes.length;
    let bytes = 0;
    for (let i = 0; i < sizes.length; i++) bytes += sizes[i] as number;
    this.bytes = bytes;
  }

  /** For records that are objects anyway: outputs of services, and dead letters. */
  static of<R extends Listed = StepRecord>(records: readonly R[]): RecordList<R> {
    const origin = { recordAt: (at: number): R => records[at] as R };
    return RecordList.from(origin, records.map((it) => it.index), records.map((it) => it.size));
  }

  /** The first `indexes.length` records of `origin`. */
  static from<R extends Listed>(
    origin: RecordOrigin<R>,
    indexes: readonly number[],
    sizes: readonly number[],
  ): RecordList<R> {
    return new RecordList([{ origin, from: 0, start: 0, count: indexes.length }], indexes, sizes);
  }

  static concat<R extends Listed>(all: readonly RecordList<R>[]): RecordList<R> {
    const lists = all.filter(({ length }) => length > 0);
    if (lists.length === 1) return lists[0] as RecordList<R>;
    const length = lists.reduce((sum, list) => sum + list.length, 0);
    const [indexes, sizes] = [new Array<number>(length), new Array<number>(length)];
    const spans: Span<R>[] = [];
    let at = 0;
    for (const list of lists) {
      for (const { origin, from, count } of list.spans) addSpan(spans, origin, from, count);
      for (let i = 0; i < list.length; i++, at++) {
        indexes[at] = list.indexes[i] as number;
        sizes[at] = list.sizes[i] as number;
      }
    }
    return new RecordList(spans, indexes, sizes);
  }

  /** Merges lists that are in the order of their source records. Within one, the order of `lists` stays. */
  static interleave<R extends Listed>(lists: readonly RecordList<R>[]): RecordList<R> {
    const all = RecordList.concat(lists);
    const { indexes } = all;
    const isOrdered = lists.includes(all) ||
      indexes.every((index, i) => i === 0 || index >= indexes[i - 1]!);
    if (isOrdered) return all;
    return all.pick([...indexes.keys()].sort((a, b) => indexes[a]! - indexes[b]!));
  }

  /** The caller must not rely on getting the same object again. */
  at(position: number): R {
    const { origin, from, start } = this.#spanAt(position);
    return origin.recordAt(from + position - start);
  }

  *[Symbol.iterator](): Generator<R> {
    for (let i = 0; i < this.length; i++) yield this.at(i);
  }

  /** For a service. */
  encode(this: RecordList): Uint8Array[] {
    return this.indexes.map((_, i) => this.at(i).bytes);
  }

  pick(positions: readonly number[]): RecordList<R> {
    if (positions.length === this.length && positions.every((it, i) => it === i)) return this;
    const spans: Span<R>[] = [];
    for (const position of positions) {
      const { origin, from, start } = this.#spanAt(position);
      addSpan(spans, origin, from + position - start, 1);
    }
    const pickOf = (values: readonly number[]): number[] => positions.map((it) => values[it]!);
    return new RecordList(spans, pickOf(this.indexes), pickOf(this.sizes));
  }

  /** Keeps the records by the `index` of each. */
  filter(keeps: (index: number) => boolean): RecordList<R> {
    return this.pick([...this.indexes.keys()].filter((i) => keeps(this.indexes[i]!)));
  }

  /** `change` runs at each read, and keeps the index and about the size. */
  map(change: (record: R, position: number) => R): RecordList<R> {
    return RecordList.from({ recordAt: (at) => change(this.at(at), at) }, this.indexes, this.sizes);
  }

  /** Undefined unless the payloads are at hand as lines. With `bulkShape`: the rows of that table, as read. */
  lines(bulkShape?: Shape): Lines | undefined {
    const parts: Lines[number][] = [];
    for (const { origin, from, count } of this.spans) {
      const own = origin.linesOf?.(from, from + count, bulkShape);
      if (own === undefined) return undefined;
      for (const part of own) parts.push(part);
    }
    return parts;
  }

  /**
   * Adds the records from `position` up to and excluding `end` to `rows`, and returns their number. It stops before
   * one that has no cells, other fields or another shape: a sink takes that as a record.
   */
  readCells(position: number, end: number, rows: CellRows): number {
    let at = position;
    while (at < end) {
      const { origin, from, start, count } = this.#spanAt(at);
      const last = Math.min(end, start + count);
      at += origin.addCells?.(from + at - start, from + last - start, rows) ?? 0;
      if (at < last) break;
    }
    return at - position;
  }

  #spanAt(position: number): Span<R> {
    const { spans } = this;
    const last = spans[this.#cursor] as Span<R>;
    if (position >= last.start && position < last.start + last.count) return last;
    if (spans[this.#cursor + 1]?.start === position) return spans[++this.#cursor] as Span<R>;
    let [low, high] = [0, spans.length - 1];
    while (low < high) {
      const middle = (low + high + 1) >>> 1;
      if ((spans[middle] as Span<R>).start <= position) low = middle;
      else high = middle - 1;
    }
    return spans[this.#cursor = low] as Span<R>;
  }
}

function addSpan<R>(spans: Span<R>[], origin: RecordOrigin<R>, from: number, count: number): void {
  const last = spans[spans.length - 1];
  if (last?.origin === origin && last.from + last.count === from) last.count += count;
  else spans.push({ origin, from, start: last === undefined ? 0 : last.start + last.count, count });
}
