import assert from "node:assert/strict";
import { parse } from "@std/yaml";
import { formatYaml } from "../../../api/operations/format_yaml.ts";
import { formatTable, GrowingTable } from "./table.ts";

Deno.test("columns are aligned by their width in a terminal", () => {
  const table = formatTable(["NAME", "STATE"], [["注文処理", "ok"], ["a\nb", ""]], "none");
  assert.deepEqual(table.split("\n").slice(0, 2), ["NAME       STATE", "注文処理   ok"]);
  assert.equal(table.split("\n").length, 3);
  assert.equal(formatTable(["NAME"], [], "none"), "none");
});

Deno.test("accents, Hangul in parts and emoji keep the columns aligned", () => {
  for (const text of ["x\u0301→", "한".normalize("NFD"), "👍🏽", "🇫🇷"]) {
    assert.equal(formatTable(["ID", "N"], [[text, "1"]], ""), `ID   N\n${text}   1`);
  }
});

Deno.test("a table can have more rows than a function can have arguments", () => {
  const rows = Array.from({ length: 200_000 }, (_, i) => [String(i), "ok"]);
  assert.ok(formatTable(["ID", "STATE"], rows, "").endsWith("\n199999   ok"));
});

Deno.test("YAML escapes only the strings with characters that control a terminal", () => {
  const data = { items: [{ id: "a\u202eb", "k\u2066": "x\n\u200f\uffff", plain: "\\uFFFF" }] };
  const yaml = formatYaml(data);
  assert.equal(
    yaml,
    String.raw`items:
  - id: "a\u202eb"
    "k\u2066": "x\n\u200f\uFFFF"
    plain: \uFFFF
`,
  );
  assert.deepEqual(parse(yaml), data);
});

Deno.test("a growing table repeats its head when a column gets wider", () => {
  const table = new GrowingTable(["ID", "STATE"]);
  assert.equal(table.format([]), "");
  assert.equal(table.format([["abc", "ok"]]), "ID    STATE\nabc   ok\n");
  assert.equal(table.format([["a", "unhealthy"]]), "a     unhealthy\n");
  assert.equal(table.format([["abcd", "ok"]]), "ID     STATE\nabcd   ok\n");
});
