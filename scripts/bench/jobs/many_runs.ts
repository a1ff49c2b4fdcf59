import { type BenchOptions, format, percentile, type Rows } from "../bench.ts";
import { JobNode, TINY_JOB } from "./job_node.ts";

const RUNS = 1_000;
/** They run at the same time. */
const JOB_IDS = ["a", "b"] as const;

/** Compares the memory in the last tenth of the runs with that in earlier ones. Medians hide single collections. */
export async function measureManyRuns({ scale }: BenchOptions): Promise<Rows> {
  await using node = await JobNode.start();
  await node.apply(Object.fromEntries(JOB_IDS.map((id) => [id, TINY_JOB])));
  const turnsPerTenth = Math.ceil(RUNS * scale / 10 / JOB_IDS.length);
  const tenths: number[] = [];
  while (tenths.length < 10) {
    const samples: number[] = [];
    while (samples.length < turnsPerTenth) {
      await Promise.all(JOB_IDS.map((id) => node.run(id)));
      samples.push(node.residentMib);
    }
    tenths.push(percentile(samples, 0.5));
  }
  const late = tenths[9] ?? NaN;
  const runsPerTenth = turnsPerTenth * JOB_IDS.length;
  return [2, 6].map((tenth) => {
    const early = tenths[tenth - 1] ?? NaN;
    const name = `after ${10 * runsPerTenth} runs and ${tenth * runsPerTenth}, MiB`;
    return [name, format(late), format(early), `${format(late - early)} more`];
  });
}
