import assert from "node:assert/strict";
import { pathRules } from "../../base/paths/rules/mod.ts";
import { findOtherSide } from "./route.ts";

const windows = pathRules("windows", () => "C:\\jobs");

const route = (from: string, to: string) => ({
  from,
  to,
  resolved: { from: windows.resolve(from), to: windows.resolve(to) },
});

Deno.test("on Windows, a path in another letter case is the same route", () => {
  assert.equal(
    findOtherSide(route("in/*", "s.db"), route("c:/jobs/IN/*", "S.db"), windows),
    undefined,
  );
});

Deno.test("on Windows, a copy continues the route that 0.7.0 has stored", () => {
  const stored = { from: "*", to: "o\\2.csv", resolved: { from: "*", to: "C:\\jobs\\o\\2.csv" } };
  assert.equal(findOtherSide(stored, route("in/**/*", "o/2.csv"), windows), undefined);
  assert.equal(findOtherSide(stored, route("in/**/*", "./o/2.csv"), windows), undefined);
  assert.equal(findOtherSide(stored, route("in/**/*", "o/3.csv"), windows), "to");
  assert.equal(findOtherSide(stored, route("in/a.csv", "o/2.csv"), windows), "from");
  assert.equal(findOtherSide(route("*", "o.csv"), route("in/*", "o.csv"), windows), "from");
});
