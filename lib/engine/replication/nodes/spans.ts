/** Nodes compare their records by spans of numbers, and by how many records each span has. */
import { COPY_LIMITS } from "../../../base/mod.ts";
import type { Partition } from "../../buffer/mod.ts";
import type { Span } from "../core/mod.ts";
import type { StoredCopy } from "../../store/recovery.ts";

export type CountedSpan = Span & { readonly count: number };

export type PackedSpan = readonly [first: string, last: string, count: number];

export function packSpan({ first, last, count = 0 }: Span & { count?: number }): PackedSpan {
  return [`${first}`, `${last}`, count];
}

export function unpackSpan([first, last, count]: PackedSpan): CountedSpan {
  return { first: BigInt(first), last: BigInt(last), count };
}

export type CopyGroup = { first: bigint; last: bigint; count: number; copies: StoredCopy[] };

/** Joins copies that follow each other. `copies` are in the order of their first numbers. */
export function groupCopies(copies: readonly StoredCopy[]): CopyGroup[] {
  const groups: CopyGroup[] = [];
  let bytes = 0;
  for (const copy of copies) {
    const { first, last, count } = copy;
    const group = groups.at(-1);
    // A copy that another node has breaks the numbers, and would make the counts differ.
    const follows = group !== undefined &&
      (isDense(group) && isDense(copy) && group.count > 1
        ? first === group.last + 1n
        : first > group.last);
    if (follows && group.count < COPY_LIMITS.copyRecords && bytes < COPY_LIMITS.spanBytes) {
      [group.last, group.count, bytes] = [last, group.count + count, bytes + copy.bytes];
      group.copies.push(copy);
    } else {
      groups.push({ first, last, count, copies: [copy] });
      bytes = copy.bytes;
    }
  }
  return groups;
}

/** Whether the partition has on disk the same records as another node in this span, or needs none of them. */
export function hasAll(partition: Partition, span: CountedSpan): boolean {
  const { committedOffset, numbered } = partition;
  if (span.last <= committedOffset) return true;
  let count = 0;
  for (const { run, from, to } of numbered.partsIn(span.first, span.last)) {
    if (!run.isStored) return false;
    count += to - from;
  }
  if (span.first > committedOffset) return count === span.count;
  // Otherwise the count does not say how many are above the offset.
  return isDense(span) && BigInt(count) === span.last - committedOffset;
}

function isDense({ first, last, count }: CountedSpan): boolean {
  return BigInt(count) === last - first + 1n;
}
