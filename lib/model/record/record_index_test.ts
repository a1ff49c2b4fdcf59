import assert from "node:assert/strict";
import { StepRecord } from "./record.ts";

Deno.test("a record keeps its content, branch and delivery id at another index", () => {
  const numbering = { sourceId: "orders", partition: 0, input: "", generation: 0 };
  const read = new StepRecord(new StepRecord(new Uint8Array()).withPayload("1").bytes, 2);
  read.delivery = {
    idAt: (index) => ({ numbering, number: BigInt(100 + index), part: "" }),
    splitVersion: undefined,
    owner: undefined,
  };
  const record = read.withEnvelope(read.bytes, ">1").withPayload("2", 3);
  const moved = record.withIndex(7).withIndex(9);
  assert.deepEqual([moved.index, moved.text, moved.branch], [9, "2", ">1"]);
  assert.deepEqual(moved.deliveryId, { numbering, number: 102n, part: ">1/3" });
  assert.deepEqual([...moved.firstPayload], [...read.payload]);
});
