import assert from "node:assert/strict";
import { nodeId, RETENTION_LIMITS } from "../../base/mod.ts";
import type { ControlPlane } from "../../cluster/node/api.ts";
import { type Command, ReplicatedState } from "../../cluster/state/mod.ts";
import { RecordBuffer } from "../buffer/mod.ts";
import { PartitionRetirement, type PartitionRetirementOptions } from "./partition_retirement.ts";

const DAY_MS = 86_400_000;

/** A source with `count` finished partitions whose input is gone, and a retention of 7 days. */
function setUp(count: number, overrides: Partial<PartitionRetirementOptions> = {}) {
  const state = new ReplicatedState();
  const time = { wall: DAY_MS, monotonic: 0 };
  const apply = (command: Command) => state.apply({ at: time.wall, command }, state.revision + 1);
  apply({ type: "raise_feature_version", version: 6 });
  const partitions = Array.from(
    { length: count },
    (_, partition) => ({ sourceId: "s", partition, epoch: 0 }),
  );
  apply({ type: "claim_partitions", nodeId: nodeId(1), partitions });
  const plane = {
    localState: state,
    propose: (command: Command) => Promise.resolve(apply(command)),
    read: () => Promise.resolve(),
  } as unknown as ControlPlane;
  const buffer = new RecordBuffer({ maxTotalRecords: 1, maxPerStage: 1, backpressureThreshold: 1 });
  const open = () =>
    new PartitionRetirement({
      nodeId: nodeId(1),
      sourceId: "s",
      findGone: (positions) => Promise.resolve(new Set(positions.keys())),
      plane,
      records: { buffer } as PartitionRetirementOptions["records"],
      clock: { wall: () => time.wall, monotonic: () => time.monotonic },
      retentionMs: 7 * DAY_MS,
      isJob: false,
      hasExactlyOnce: () => false,
      ...overrides,
    });
  /** Returns the number of partitions that are left. */
  const sweepAfter = async (retirement: PartitionRetirement, ms: number): Promise<number> => {
    time.wall += ms;
    time.monotonic += ms;
    await retirement.sweep(new Set());
    return state.offsets.size;
  };
  return { time, open, sweepAfter };
}

Deno.test("restarts do not delay the retention of a partition", async () => {
  const { open, sweepAfter } = setUp(1);
  for (let day = 0; day < 7; day++) assert.equal(await sweepAfter(open(), DAY_MS), 1);
  const retirement = open();
  assert.equal(await sweepAfter(retirement, 0), 1);
  assert.equal(await sweepAfter(retirement, DAY_MS), 0);
});

Deno.test("the retention starts again when the input is back", async () => {
  const { open, sweepAfter } = setUp(1);
  const retirement = open();
  await sweepAfter(retirement, 0);
  await sweepAfter(retirement, 6 * DAY_MS);
  await retirement.onListed([0]);
  await sweepAfter(retirement, DAY_MS);
  assert.equal(await sweepAfter(retirement, 6 * DAY_MS), 1);
  assert.equal(await sweepAfter(retirement, DAY_MS), 0);
});

Deno.test("a jump of the clock does not forget an input that has just gone", async () => {
  const { time, open, sweepAfter } = setUp(1);
  const retirement = open();
  await sweepAfter(retirement, 0);
  time.wall += 365 * DAY_MS;
  for (let i = 0; i < 3; i++) assert.equal(await sweepAfter(retirement, 60_000), 1);
});

Deno.test("with exactlyOnce, only the number of gone partitions is limited", async () => {
  const { gonePartitions } = RETENTION_LIMITS;
  const { open, sweepAfter } = setUp(gonePartitions + 5, { hasExactlyOnce: () => true });
  const retirement = open();
  await sweepAfter(retirement, 0);
  for (let i = 0; i < 2; i++) {
    assert.equal(await sweepAfter(retirement, 30 * DAY_MS), gonePartitions);
  }
});
