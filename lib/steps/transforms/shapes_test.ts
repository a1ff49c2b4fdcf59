import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { NO_BYTES } from "../../base/mod.ts";
import {
  ReadBatch,
  RecordList,
  type Shape,
  StepRecord,
  toSourceBatch,
} from "../../model/record/mod.ts";
import { testContext } from "../fixtures_test.ts";
import { openStep } from "../../engine/catalog/open_step.ts";
import { findStep } from "../../engine/catalog/steps.ts";

const SHAPE: Shape = {
  fields: [
    { name: "id", type: { kind: "integer", bits: 64, isSigned: true }, isNullable: false },
    { name: "at", type: { kind: "date" }, isNullable: true },
    { name: "tags", type: { kind: "list", items: { kind: "json" } }, isNullable: true },
  ],
  key: ["id"],
};

async function shapeAfter(...steps: [name: string, options: unknown][]) {
  const payload = Buffer.from('{"id":1,"at":"2026-03-01","tags":[{"a":1}]}');
  const batch = toSourceBatch([{ sequence: 1n, position: NO_BYTES, payload, shape: SHAPE }]);
  let record = new StepRecord(new ReadBatch(batch, { sourceId: "s", partition: 0, wallMs: 0 }));
  for (const [name, options] of steps) {
    const step = openStep(findStep("transform", name)!, options, testContext());
    const [result] = await step.call(RecordList.of([record]), new AbortController().signal);
    assert(result?.kind === "outputs");
    record = result.records[0]!;
  }
  const { shape } = record;
  return shape && `${shape.fields.map((it) => `${it.name}:${it.type.kind}`)} (${shape.key})`;
}

Deno.test("a record keeps the types of the fields that transforms leave alone", async () => {
  assert.equal(await shapeAfter(["filter", "true"]), "id:integer,at:date,tags:list (id)");
  assert.equal(
    await shapeAfter(["rename", { id: "n" }], ["set", { at: "1", x: "2" }]),
    "n:integer,tags:list (n)",
  );
  assert.equal(await shapeAfter(["mask", ["id", "tags.a"]]), "at:date,tags:json ()");
  assert.equal(
    await shapeAfter(["keep", ["id", "at"]], ["remove", ["at"]], ["flatten", {}]),
    "id:integer (id)",
  );
  assert.equal(await shapeAfter(["set", { ".": "{}" }]), undefined);
  assert.equal(await shapeAfter(["split", "tags"]), undefined);
});
