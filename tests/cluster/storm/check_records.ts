// Accounts for every record after the storm.

import assert from "node:assert/strict";
import { PROTOS, type TestCluster } from "../../support/cluster.ts";
import { until } from "../../support/until.ts";
import { countFates, WITH_GAPS } from "./record_numbers.ts";
import type { StormContext, StormPipeline } from "./storm_faults.ts";
import { REFUSAL } from "./storm_sink.ts";

const { GetPipeline, ListDeadRecords } = PROTOS.admin;

/**
 * Every record is in the sink or in the list of dead letters, or was only on a lost disk; the ledger
 * agrees. Returns a summary.
 */
export async function checkRecords(context: StormContext): Promise<string> {
  for (const pipeline of context.pipelines) {
    checkSink(pipeline);
    const deadCount = await checkLedger(pipeline, context);
    // The dead letters of a lost disk are still counted, but cannot be listed.
    const gone = context.losses.reduce(
      (sum, loss) => sum + (loss.finished.get(pipeline.id)?.dead ?? 0),
      0,
    );
    await checkDeadLetters(context.cluster, pipeline.id, deadCount - gone);
  }
  const lost = context.losses.flatMap(({ records }) => [...records.values()]);
  assert.ok(lost.length > 0, "the lost disk had no records that only it had");
  const count = lost.reduce((sum, indexes) => sum + indexes.length, 0);
  return `${count} records of ${lost.length} partitions were lost with a disk`;
}

function checkSink({ sink, partitions }: StormPipeline): void {
  for (const partition of partitions) {
    const missing = sink.missing(partition);
    assert.deepEqual(missing.slice(0, 10), [], `${missing.length} missing of ${partition}`);
  }
  assert.deepEqual(sink.violations.slice(0, 10), [], `${sink.violations.length} out of order`);
}

type Counts = Record<"accepted" | "delivered" | "filtered" | "dead", number>;

/** Returns the number of dead letters. */
async function checkLedger(pipeline: StormPipeline, context: StormContext): Promise<number> {
  const counts = countExpected(pipeline, context);
  const lost = context.losses.flatMap(({ nodeId, records }) =>
    pipeline.partitions.filter((name) => records.has(name)).map((name) => `${name}, node ${nodeId}`)
  );
  const expected = JSON.stringify({ ...counts, waiting: 0, held: [], lost: lost.sort() });
  const uncertain = findUncertainLosses(context).filter((loss) => !lost.includes(loss));
  let found = "";
  // Earlier owners settle in the background.
  await until(`the ledger of ${pipeline.id} agrees`, async () => {
    found = await readLedger(context.cluster, pipeline.id, uncertain);
    return found === expected || undefined;
  }, { everyMs: 500, state: () => `${found}, expected ${expected}` });
  return counts.dead;
}

/**
 * The ledger can list these although nothing was lost. If a source has gaps and does not say where it
 * resumes, no node knows whether a missing number was on the lost disk.
 */
function findUncertainLosses({ sources, losses }: StormContext): string[] {
  return sources
    .filter(({ options: { canReplay, numbering } }) => !canReplay && numbering === WITH_GAPS)
    .flatMap(({ name }) => losses.map(({ nodeId }) => `${name}, node ${nodeId}`));
}

function countExpected(
  { partitions }: StormPipeline,
  { sources, losses }: StormContext,
): Counts {
  const sum = { accepted: 0, delivered: 0, filtered: 0, dead: 0 };
  const add = (counts: Counts) => {
    for (const name of Object.keys(sum) as (keyof Counts)[]) sum[name] += counts[name];
  };
  for (const { name, options: { recordCount } } of sources) {
    if (!partitions.includes(name)) continue;
    const lost = new Set(losses.flatMap(({ records }) => records.get(name) ?? []));
    const indexes = Array.from({ length: recordCount }, (_, index) => index)
      .filter((index) => !lost.has(index));
    add({ accepted: indexes.length, ...countFates(indexes) });
  }
  return sum;
}

async function readLedger(
  cluster: TestCluster,
  pipelineId: string,
  ignoredLosses: readonly string[],
): Promise<string> {
  const [node] = cluster.running;
  const response = await node?.client.call(GetPipeline, { pipeline_id: pipelineId });
  const ledger = response?.status?.ledger;
  if (ledger === null || ledger === undefined) return "none";
  const { accepted, delivered, filtered, dead, waiting, held } = ledger;
  const counts = Object.entries({ accepted, delivered, filtered, dead, waiting })
    .map(([name, count]) => [name, Number(count)]);
  const lost = ledger.lost.map((it) => `${it.source_id}/${it.partition}, node ${it.node_id}`)
    .filter((loss) => !ignoredLosses.includes(loss));
  return JSON.stringify({ ...Object.fromEntries(counts), held, lost: lost.sort() });
}

async function checkDeadLetters(
  cluster: TestCluster,
  pipelineId: string,
  expected: number,
): Promise<void> {
  const [node] = cluster.running;
  const found = new Set<string>();
  let [after, count] = ["", 0];
  do {
    const { records, next } = await node!.client.call(ListDeadRecords, {
      pipeline_id: pipelineId,
      limit: 100,
      after,
    });
    for (const { record, error } of records) {
      assert.ok(error.includes(REFUSAL), `wrong reason of a dead letter: ${error}`);
      const { source_id, partition, sequence_number } = record?.id ?? {};
      found.add(`${source_id}/${partition}/${sequence_number}`);
      count++;
    }
    after = next;
  } while (after !== "");
  assert.deepEqual(
    [count, found.size],
    [expected, expected],
    "dead letters, without repeated ones",
  );
}
