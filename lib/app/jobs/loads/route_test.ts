import assert from "node:assert/strict";
import { pathRules } from "../../../base/paths/rules/mod.ts";
import { isSamePlace } from "./route.ts";

Deno.test("on Windows, a copy continues the route that 0.7.0 has stored with backslashes", () => {
  const windows = pathRules("windows", () => "C:\\work");
  assert.ok(isSamePlace("in\\*.csv", "in/*", windows));
  assert.ok(isSamePlace("table t of C:\\work\\shop.db", "table t of C:/work/shop.db", windows));
  assert.ok(!isSamePlace("in\\a.csv", "in/*", windows));
  assert.ok(!isSamePlace("other\\*.csv", "in/*", windows));
  assert.ok(!isSamePlace("in\\*.csv", "in/*", pathRules("linux", () => "/")));
});
