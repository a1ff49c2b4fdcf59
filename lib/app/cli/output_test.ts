import assert from "node:assert/strict";
import { formatTable } from "./output.ts";

Deno.test("columns are aligned by their width in a terminal", () => {
  const table = formatTable(["NAME", "STATE"], [["注文処理", "ok"], ["a\nb", ""]], "none");
  assert.deepEqual(table.split("\n").slice(0, 2), ["NAME       STATE", "注文処理   ok"]);
  assert.equal(table.split("\n").length, 3);
  assert.equal(formatTable(["NAME"], [], "none"), "none");
});

Deno.test("a table can have more rows than a function can have arguments", () => {
  const rows = Array.from({ length: 200_000 }, (_, i) => [String(i), "ok"]);
  assert.ok(formatTable(["ID", "STATE"], rows, "").endsWith("\n199999   ok"));
});
