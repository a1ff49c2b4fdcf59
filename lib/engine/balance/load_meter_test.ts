import assert from "node:assert/strict";
import { LOAD_LIMITS } from "../../base/mod.ts";
import { partitionKey } from "../ownership/partition_queue.ts";
import { LoadMeter, type LoadMeterOptions } from "./load_meter.ts";

Deno.test("the transforms of a batch that has not ended count for its partition", () => {
  let now = 0;
  const runner = {
    takeTransformMs: () => LOAD_LIMITS.windowMs,
    driver: { core: { openLanes: [{ sourceId: "slow", number: 0 }] } },
  };
  const meter = new LoadMeter({
    records: {},
    dispatcher: { runners: new Map([["slow", runner]]) },
    clock: { monotonic: () => now },
    readThreadTimes: () => ({ cpuMs: now }),
  } as unknown as LoadMeterOptions);
  now += LOAD_LIMITS.windowMs;
  meter.sample();
  const key = partitionKey({ sourceId: "slow", partition: 0 });
  assert.deepEqual(meter.current, { total: 1, partitions: { [key]: 1 } });
});
