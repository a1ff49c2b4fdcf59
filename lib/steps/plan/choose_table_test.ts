import assert from "node:assert/strict";
import { chooseTable } from "./choose_table.ts";
import type { ExistingColumn } from "./facts.ts";

/** `tables`: the one column of each. The input has the column `id`. */
function choose(
  name: string,
  tables: Record<string, string>,
  otherName?: string,
  taken = "",
  isLikely = true,
) {
  const fields = [{ name: "id", type: { kind: "string" }, isNullable: true }] as const;
  const { value, refusals } = chooseTable({
    input: { metadata: new Map(), shape: { fields, key: [] }, otherName: { name: "", isLikely } },
    name,
    otherName,
    tables: Object.entries(tables).map(([name, column]) => {
      return { name, columns: [{ name: column } as ExistingColumn] };
    }),
  }, new Set([name, taken]));
  return refusals?.[0]?.text ?? value?.name;
}

Deno.test("a table is found in another letter case, unless that is ambiguous or taken", () => {
  assert.equal(choose("Customers", { customers: "id" }), "customers");
  assert.equal(choose("Customers", { customers: "id", Customers: "id" }), "Customers");
  assert.equal(choose("Customers", { customers: "id" }, undefined, "customers"), undefined);
  assert.match(choose("Ab", { ab: "id", AB: "id" }) ?? "", /but there are ab and AB/);
});

Deno.test("the table of an earlier name gets the rows only if it alone has their columns", () => {
  assert.equal(choose("Returns", { shop: "id" }, "shop"), "shop");
  assert.equal(choose("Returns", { shop: "total" }, "shop"), undefined);
  assert.equal(choose("Returns", { shop: "id", Returns: "id" }, "shop"), "Returns");
  assert.equal(choose("shop", { shop: "total", Returns: "id" }, "Returns"), "Returns");
});

Deno.test("the only sheet of a workbook does not replace the table of a sheet that is gone", () => {
  const lone = (tables: Record<string, string>) => choose("shop", tables, "Returns", "", false);
  assert.match(lone({ Shop: "total", Returns: "id" }) ?? "", /name the one that is meant/);
  assert.equal(lone({ Returns: "id" }), undefined);
  assert.equal(lone({ shop: "id", Returns: "id" }), "shop");
});
