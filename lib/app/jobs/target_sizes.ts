/** Notices rows that were deleted from the tables of a source that has no list of loads. */
import { createProblem, type Problem, tryParseJson } from "../../base/mod.ts";
import { join } from "../../base/paths/mod.ts";
import { saveFile } from "../../cluster/storage/mod.ts";
import { describeShrunk, isDatabase, readIfPresent, type Sinks } from "../../loads/mod.ts";
import type { Stage } from "../../model/pipeline/mod.ts";
import type { Advice } from "../../steps/mod.ts";
import { listCheckedSinks, planTargets } from "./emptied_targets.ts";
import { listUnkeyedSinks } from "./unkeyed_sinks.ts";

type Counted = {
  readonly id: string;
  readonly sink: Stage;
  readonly name: string;
  readonly size: number | undefined;
};

const FILE = "target-sizes.json";

/** Returns a problem for each table with fewer rows than the last run has left. Throws PermanentError. */
export async function findShrunk(all: Sinks, dataDir: string, advice: Advice): Promise<Problem[]> {
  const sizes = await readSizes(dataDir);
  return (await countRows(all)).flatMap(({ id, sink, name, size }) => {
    const before = sizes[id];
    if (size === undefined || before === undefined || size >= before) return [];
    const hasKey = !listUnkeyedSinks(all.spec).includes(sink);
    const subject = `table ${name}`;
    const text = `${subject} ${describeShrunk(before, size, { hasKey, advice })}`;
    const place = { pipelineId: all.spec.id, stageId: sink.id };
    return createProblem("target_differs", { ...place, subject, text });
  });
}

/** Call it after the last write of a run. */
export async function saveSizes(all: Sinks, dataDir: string): Promise<void> {
  // The run has its own error if a table is unavailable, and the earlier size still holds.
  const counted = await countRows(all).catch(() => []);
  if (counted.length === 0) return;
  const sizes = await readSizes(dataDir);
  for (const { id, size } of counted) sizes[id] = size;
  await saveFile(join(dataDir, FILE), [new TextEncoder().encode(JSON.stringify(sizes))]);
}

async function countRows(all: Sinks): Promise<Counted[]> {
  const counted: Counted[] = [];
  for (const sink of listCheckedSinks(all).filter(isDatabase)) {
    const names = (await planTargets(all, sink)).map(({ name }) => name);
    const sizes = await all.use(
      sink.id,
      (step, signal) => step.withLoads((it) => it.countRows(names), signal),
    );
    for (const [i, name] of names.entries()) {
      counted.push({ id: `${all.spec.id}/${sink.id}/${name}`, sink, name, size: sizes?.[i] });
    }
  }
  return counted;
}

async function readSizes(dataDir: string): Promise<Record<string, number | undefined>> {
  return { ...tryParseJson(await readIfPresent(join(dataDir, FILE)) ?? "") as object };
}
