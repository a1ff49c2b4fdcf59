/** `verify` of equal tables beside one checksum query over each. */
import { type Bench, format, percentile } from "./bench.ts";
import { Databases } from "./mirror/databases.ts";
import { usageOf } from "./support/usage.ts";

const ROWS = 1_000_000;

export const verify: Bench = {
  name: "verify",
  title: "verify of a mirrored table with equal rows; medians of alternating runs",
  async run({ scale, rounds }) {
    await using databases = await Databases.start();
    const rows = Math.ceil(ROWS * scale);
    await databases.writeLarge(rows);
    const pid = await databases.restartNode();
    const [ours, plain]: [number[], number[]] = [[], []];
    for (let round = 0; round < rounds; round++) {
      plain.push(await secondsOf(() => databases.checksumLarge()));
      ours.push(await secondsOf(() => databases.verifyLarge(rows)));
    }
    const [seconds, query] = [percentile(ours, 0.5), percentile(plain, 0.5)];
    return [
      ["rows", "verify s", "checksum query s", "ratio", "peak MB"],
      [rows, seconds, query, seconds / query, usageOf(pid).peakBytes / 1e6]
        .map((value, i) => format(value, i % 4 === 0 ? 0 : 2)),
    ];
  },
};

async function secondsOf(task: () => Promise<void>): Promise<number> {
  const start = performance.now();
  await task();
  return (performance.now() - start) / 1_000;
}
