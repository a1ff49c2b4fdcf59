import { type BenchOptions, format, percentile, type Rows } from "../bench.ts";
import { JobNode, TINY_JOB, toMillis } from "./job_node.ts";

const SLOTS = 10;

export async function measureDelay({ scale }: BenchOptions): Promise<Rows> {
  await using node = await JobNode.start();
  // The first run fills Deno's cache.
  await node.apply({ tick: TINY_JOB });
  const { number: first } = await node.run("tick");
  await node.apply({ tick: { ...TINY_JOB, schedule: { cron: "*/3 * * * * *" } } });
  const starts: number[] = [];
  const ends: number[] = [];
  for (let i = 1; i <= Math.ceil(SLOTS * scale); i++) {
    const { slot, started_at, ended_at } = await node.awaitRun("tick", first + i);
    starts.push(toMillis(started_at) - toMillis(slot));
    ends.push(toMillis(ended_at) - toMillis(slot));
  }
  return [toRow("slot to start", starts), toRow("slot to end of one record", ends)];
}

function toRow(name: string, delaysMs: readonly number[]): string[] {
  const longest = `longest ${format(Math.max(...delaysMs))}`;
  return [`${name}, ms`, format(percentile(delaysMs, 0.5)), "-", longest];
}
