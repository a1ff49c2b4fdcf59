/** A mirror of pgbench's tables beside PostgreSQL's own subscription. */
import { setTimeout as sleep } from "node:timers/promises";
import { type Bench, format, percentile } from "./bench.ts";
import { Databases, type Follower } from "./mirror/databases.ts";
import { usageOf } from "./support/usage.ts";

const [TRANSACTIONS, PROBES, LARGE_ROWS] = [50_000, 100, 5_000_000];
/** Of a transaction of pgbench. */
const CHANGES = 4;
const STEADY_CHANGES_PER_SECOND = 1_000;

export const mirror: Bench = {
  name: "mirror",
  title: "changes of pgbench to a second PostgreSQL; medians of alternating runs",
  async run({ scale, rounds }) {
    await using databases = await Databases.start();
    const { followers } = databases;
    const count = Math.ceil(TRANSACTIONS * scale / 2) * 2;
    const seconds = followers.map((): number[] => []);
    for (let round = 0; round < rounds; round++) {
      const first = await databases.mark();
      await databases.pgbench("-c", "2", "-t", String(count / 2));
      const mark = await databases.mark();
      for (const [i, follower] of followers.entries()) {
        await follower.setEnabled(true);
        await follower.waitFor(first, 10);
        const start = performance.now();
        await follower.waitFor(mark, 10);
        seconds[i]?.push((performance.now() - start) / 1_000);
        await follower.setEnabled(false);
      }
    }
    const rows = [[
      "program",
      "changes/s",
      "our rate is",
      "p50 ms",
      "p99 ms",
      "peak MB, large transaction",
    ]];
    const medians = seconds.map((all) => percentile(all, 0.5));
    for (const [i, follower] of followers.entries()) {
      const delays = await measureDelays(databases, follower, Math.ceil(PROBES * scale));
      const [ours = NaN, own = NaN] = [medians[0], medians[i]];
      rows.push([
        follower.name,
        format(CHANGES * count / own),
        `${format(own / ours, 2)} x`,
        ...[0.5, 0.99].map((quantile) => format(percentile(delays, quantile), 1)),
        i === 0 ? "" : "-",
      ]);
    }
    const pid = await databases.writeLarge(Math.ceil(LARGE_ROWS * scale));
    rows[1]?.splice(-1, 1, format(usageOf(pid).peakBytes / 1e6));
    return rows;
  },
};

/** From a commit in the source until it is visible in the mirror, under a steady load. */
async function measureDelays(
  databases: Databases,
  follower: Follower,
  count: number,
): Promise<number[]> {
  await follower.setEnabled(true);
  await follower.waitFor(await databases.mark(), 10);
  let isLoading = true;
  const rate = String(STEADY_CHANGES_PER_SECOND / CHANGES);
  const load = (async () => {
    while (isLoading) await databases.pgbench("-c", "2", "-R", rate, "-T", "2");
  })();
  const delays: number[] = [];
  while (delays.length < count) {
    await sleep(100);
    const mark = await databases.mark();
    const start = performance.now();
    await follower.waitFor(mark, 1);
    delays.push(performance.now() - start);
  }
  isLoading = false;
  await load;
  await follower.setEnabled(false);
  return delays;
}
