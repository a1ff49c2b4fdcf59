/** Compares the program under test with the baseline, in pairs of runs. A pair shares the machine's drift. */
import { PROGRAM, type Program } from "../../program.ts";
import { format, percentile, type Rows } from "../bench.ts";

/** A rate or a latency, and the servers' CPU time per operation. */
export type Sample = { readonly value: number; readonly serverMicros: number };

export type Work<Target> = {
  readonly name: string;
  /** Decimals of its value. */
  readonly digits?: number;
  readonly run: (target: Target) => Promise<Sample>;
};

type Pair = { readonly ours: Sample; readonly theirs: Sample };

/** `prepare` makes the target of each version. Ratios are medians of the pairs' ratios. */
export async function compareWithBaseline<Target>(
  baseline: Program,
  rounds: number,
  prepare: (program: Program, stack: AsyncDisposableStack) => Target | Promise<Target>,
  works: readonly Work<Target>[],
): Promise<Rows> {
  await using stack = new AsyncDisposableStack();
  const ourTarget = await prepare(PROGRAM, stack);
  const theirTarget = await prepare(baseline, stack);
  const rows = [["work", "conveyor", "baseline", "ratio", "quartiles", "ratio of CPU"]];
  for (const work of works) {
    const pairs: Pair[] = [];
    // Round 0 measures V8's compiler. The versions take turns in running first.
    for (let round = 0; round <= rounds; round++) {
      const early = round % 2 === 0 ? await work.run(theirTarget) : undefined;
      const ours = await work.run(ourTarget);
      pairs.push({ ours, theirs: early ?? await work.run(theirTarget) });
    }
    rows.push([work.name, ...summarize(pairs.slice(1), work.digits)]);
  }
  return rows;
}

function summarize(pairs: readonly Pair[], digits: number | undefined): string[] {
  const ratios = pairs.map(({ ours, theirs }) => ours.value / theirs.value);
  const cpuRatios = pairs.map(({ ours, theirs }) => ours.serverMicros / theirs.serverMicros);
  return [
    format(percentile(pairs.map(({ ours }) => ours.value), 0.5), digits),
    format(percentile(pairs.map(({ theirs }) => theirs.value), 0.5), digits),
    format(percentile(ratios, 0.5), 2),
    `${format(percentile(ratios, 0.25), 2)} to ${format(percentile(ratios, 0.75), 2)}`,
    format(percentile(cpuRatios, 0.5), 2),
  ];
}
