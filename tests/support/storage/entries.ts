// Log entries for tests.

import { seededRng } from "../../../lib/base/mod.ts";
import type { Entry } from "../../../lib/cluster/raft/mod.ts";
import type { LogStore, RecoveredLog } from "../../../lib/cluster/storage/mod.ts";

/** Returns pseudo-random bytes. */
export function noise(size: number, seed = 1): Uint8Array {
  const rng = seededRng(seed);
  return Uint8Array.from({ length: size }, () => rng.next() * 256);
}

/** Returns an entry whose data contains its index and term. */
export function entry(index: number, term = 1, size = 16): Entry {
  const label = new TextEncoder().encode(`${index}@${term}`);
  const data = size > 1_000 ? new Uint8Array(size).fill(index) : new Uint8Array(size);
  data.set(label.subarray(0, size));
  return { index, term, kind: "command", data };
}

export function entries(first: number, last: number, term = 1, size = 16): Entry[] {
  return Array.from({ length: last - first + 1 }, (_, i) => entry(first + i, term, size));
}

/** Appends entries together with their term. */
export async function append(log: LogStore, list: readonly Entry[], commit = 0): Promise<void> {
  const term = list.at(-1)?.term ?? 0;
  await log.append({
    hardState: { term, votedFor: undefined },
    entries: list,
    commitIndex: commit,
  });
}

export type Contents = RecoveredLog & { readonly entries: Entry[]; readonly committed: number };

/** Recovers a store. `committed` is the number of entries that it reported as committed. */
export async function recover(log: LogStore): Promise<Contents> {
  const list: Entry[] = [];
  let committed = 0;
  const found = await log.recover((entry, isCommitted) => {
    list.push({ ...entry, data: entry.data.slice() });
    if (isCommitted) committed++;
  });
  return { ...found, entries: list, committed };
}
