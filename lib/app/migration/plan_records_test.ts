import assert from "node:assert/strict";
import { NO_BYTES } from "../../base/mod.ts";
import type { OldRecord } from "./old_records.ts";
import { planRecords } from "./plan_records.ts";

/** Plans records given as `pipeline/stage/sequence`; those that keep their numbers get a `#`. */
function plan(offset: bigint | undefined, ...records: string[]): string[] {
  const old = records.map((text, position): OldRecord => {
    const [pipelineId = "", stageId = "", number] = text.split("/");
    const id = { sourceId: "shop", partition: 0, sequence: BigInt(number!), key: NO_BYTES };
    return { position, rootPosition: Number(number), epoch: 0, id, bytes: 1, pipelineId, stageId };
  });
  return [...planRecords(old, () => offset).values()].flat()
    .map(({ position, isNumbered }) => `${records[position]}${isNumbered ? "#" : ""}`);
}

Deno.test("outputs that were stored after later records are delivered before them", () => {
  assert.deepEqual(plan(0n, "p/map/3", "p/sink/1", "p/sink/2"), [
    "p/sink/1#",
    "p/sink/2#",
    "p/map/3#",
  ]);
});

Deno.test("a record that the offset has passed loses its number, since it would be deleted", () => {
  assert.deepEqual(plan(1n, "p/sink/1", "p/sink/2"), ["p/sink/1", "p/sink/2#"]);
});

Deno.test("of several outputs of a record, only the last can keep the number", () => {
  assert.deepEqual(plan(0n, "p/sink/1", "p/sink/2", "p/sink/2"), [
    "p/sink/1",
    "p/sink/2",
    "p/sink/2#",
  ]);
});

Deno.test("the offset follows the pipeline with the oldest record", () => {
  assert.deepEqual(plan(0n, "a/sink/1", "a/sink/2", "b/sink/2"), [
    "b/sink/2",
    "a/sink/1#",
    "a/sink/2#",
  ]);
});

Deno.test("in a cluster no record keeps its number", () => {
  assert.deepEqual(plan(undefined, "p/sink/1", "p/sink/2"), ["p/sink/1", "p/sink/2"]);
});
