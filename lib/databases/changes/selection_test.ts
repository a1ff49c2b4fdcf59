import assert from "node:assert/strict";
import { checkOwnTables, listNames, select, type Selection } from "./selection.ts";

const ALL = ["a.orders", "a.order_items", "a.x*y", "a.xzy", "b.orders", "a.conveyor_tables"]
  .map((it) => it.split(".")).map(([schema = "", name = ""]) => ({ schema, name }));

function selected(selection: Selection, options = {}): string {
  const { names, matched, unmatched } = select(selection, ALL, options);
  return [
    ...names,
    ...matched.map(({ schema, name }) => `${schema}.${name}`),
    ...unmatched.map(({ sqlName }) => `no ${sqlName}`),
  ].join();
}

Deno.test("patterns select tables, and exclude wins", () => {
  assert.equal(selected({ exclude: ["x*", "b.orders"] }), "a.orders,a.order_items");
  assert.equal(
    selected({ tables: ["order*"], exclude: ["*s*s"] }),
    "a.orders,a.order_items,b.orders",
  );
  assert.equal(selected({ tables: ["*der*it*", "b.*"] }), "a.order_items,b.orders");
  assert.equal(selected({ tables: ["orders*s", "ORD*"] }), "no orders*s,no ORD*");
  assert.equal(selected({ tables: ["ORD*RS"] }, { ignoresCase: true }), "a.orders,b.orders");
});

Deno.test("a pattern without a schema selects only near tables", () => {
  const isNear = ({ schema }: { schema: string }) => schema === "b";
  assert.equal(selected({ tables: ["ord*", "a.xz*"] }, { isNear }), "a.xzy,b.orders");
});

Deno.test("the name of a table with a star is no pattern", () => {
  assert.equal(selected({ tables: ["x*y"] }), "x*y");
});

Deno.test("a source of all tables warns of a sink in its own database", () => {
  const step = (config: Record<string, string>) => ({
    builtin: "",
    config: new Map(Object.entries(config)),
  });
  const count = (source: Record<string, string>) =>
    checkOwnTables(step(source), [step({ url: "a" })]).length;
  assert.deepEqual([{ url: "a" }, { url: "b" }, { url: "a", exclude: "[]" }].map(count), [1, 0, 0]);
});

Deno.test("a message names ten tables", () => {
  const tables = Array.from({ length: 12 }, (_, i) => ({ sqlName: String(i) }));
  assert.equal(listNames(tables), "0, 1, 2, 3, 4, 5, 6, 7, 8, 9 and 2 more");
});
