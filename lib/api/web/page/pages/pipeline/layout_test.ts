import assert from "node:assert/strict";
import { layOut } from "./layout.ts";

const link = (from: string, to: string) => ({ from, to });

Deno.test("stages are placed from left to right, without overlaps", () => {
  const { stages, edges, height, columns } = layOut(
    ["sink-b", "source", "mask", "sink-a"],
    [link("source", "mask"), link("mask", "sink-a"), link("mask", "sink-b")],
  );
  assert.deepEqual([...stages.keys()].slice(0, 2), ["source", "mask"]);
  assert.deepEqual([columns, edges.length], [3, 3]);
  assert.equal(stages.get("source")?.x, 0);
  assert.equal(stages.get("sink-a")?.x, 81.5);
  const [a, b] = [stages.get("sink-a"), stages.get("sink-b")];
  assert.ok((a?.y ?? 0) - (b?.y ?? 0) >= 84 + 12, "the order of the pipeline is kept");
  assert.equal(height, 180);
});

Deno.test("an edge passes between the stages of the columns that it skips", () => {
  const { stages, edges } = layOut(
    ["source", "mask", "sink"],
    [link("source", "mask"), link("mask", "sink"), link("source", "sink")],
  );
  const skipping = edges[2];
  const mask = stages.get("mask");
  assert.ok(skipping !== undefined && mask !== undefined);
  // The line crosses the column of `mask` on one level, above or below it.
  const levels = skipping.line.split(/[ MLC]+/).filter(Boolean).map((point) => point.split(","))
    .filter(([x]) => Math.abs(Number(x) / 10 - mask.x) < 0.1).map(([, y]) => Number(y));
  assert.ok(levels.length > 0);
  for (const y of levels) assert.ok(y < mask.y || y > mask.y + 84, `${y} crosses ${mask.y}`);
});

Deno.test("more than four columns are narrower", () => {
  const ids = ["a", "b", "c", "d", "e", "f"];
  const { width, stages, columns } = layOut(
    ids,
    ids.slice(1).map((id, i) => link(ids[i] ?? "", id)),
  );
  assert.equal(columns, 6);
  assert.ok(width < 13);
  assert.ok(Math.abs((stages.get("f")?.x ?? 0) + width - 100) < 0.01);
});
