// Appends entries to the log of a data directory until it is killed. Reports each write before and
// after it on stdout, as one JSON object per line.

import { integerBetween, seededRng } from "../../lib/base/mod.ts";
import type { LogPosition } from "../../lib/cluster/raft/mod.ts";
import { entries, recover } from "../support/storage/entries.ts";
import { openDir } from "../support/storage/data_dirs.ts";

/** Entries `from` to `last` replace all existing entries from `from` on. */
export type Write = { readonly from: number; readonly last: number; readonly term: number };

export type Report =
  | { readonly begin: Write }
  | { readonly done: Write }
  /** The log is compacted up to this position. */
  | { readonly compact: LogPosition };

function report(value: Report): void {
  Deno.stdout.writeSync(new TextEncoder().encode(`${JSON.stringify(value)}\n`));
}

async function run(path: string, seed: number): Promise<void> {
  const rng = seededRng(seed);
  const { log } = await openDir(path);
  const found = await recover(log);
  let { lastIndex: last, hardState: { term } } = found;
  let base = found.base.index;
  for (;;) {
    const replaces = rng.next() < 0.2;
    if (replaces) term++;
    // Some batches need several atomic writes, and some entries several keys.
    const count = rng.next() < 0.1 ? 2_000 : integerBetween(rng, 1, 20);
    const size = count < 20 && rng.next() < 0.1 ? 130_000 : 50;
    const from = replaces ? Math.max(base + 1, last - integerBetween(rng, 0, 30)) : last + 1;
    const write = { from, last: from + count - 1, term };
    report({ begin: write });
    const batch = entries(write.from, write.last, term, size);
    const hardState = replaces ? { term, votedFor: undefined } : undefined;
    await log.append({ hardState, entries: batch, commitIndex: from - 1 });
    report({ done: write });
    last = write.last;
    if (last - base < 3_000) continue;
    const cut = { index: from - 1, term: (await log.read(from - 1, from - 1, 1))[0]!.term };
    report({ compact: cut });
    await log.compact(cut);
    base = cut.index;
  }
}

if (import.meta.main) await run(Deno.args[0]!, Number(Deno.args[1]));
