import { createProblem } from "../../base/mod.ts";
import assert from "node:assert/strict";
import { JobWarnings } from "./job_warnings.ts";

const problemOf = (text: string) => createProblem("field_missing", { text });
const NONE = { warnings: [], problems: [] };
const MISSING = {
  ...NONE,
  warnings: ["no email"],
  problems: [{ ...problemOf("no email"), isProvisional: true }],
};

Deno.test("a plain warning is due at once, and a count at the end, with its total", () => {
  const warnings = new JobWarnings();
  const withCount = (text: string) => ({
    ...NONE,
    warnings: ["slow", text],
    problems: [{ ...problemOf(text), isTotal: true }],
  });
  assert.deepEqual(warnings.update("p/a", withCount("1 rounded"), 0), ["p/a: slow"]);
  assert.deepEqual(warnings.update("p/a", withCount("2 rounded"), 60_000), ["p/a: slow"]);
  assert.deepEqual(warnings.standing, ["p/a: slow", "p/a: 2 rounded"]);
});

Deno.test("a provisional warning is due at the end, unless its stage has withdrawn it", () => {
  const warnings = new JobWarnings();
  assert.deepEqual(warnings.update("p/a", MISSING, 0), []);
  assert.deepEqual(warnings.update("p/b", MISSING, 0), []);
  assert.deepEqual(warnings.update("p/a", NONE, 100), []);
  assert.deepEqual(warnings.standing, ["p/b: no email"]);
});

Deno.test("a provisional warning is due when it has stood for 10 seconds", () => {
  const warnings = new JobWarnings();
  assert.deepEqual(warnings.update("p/a", MISSING, 50_000), []);
  assert.deepEqual(warnings.update("p/a", MISSING, 59_999), []);
  assert.deepEqual(warnings.update("p/a", MISSING, 60_000), ["p/a: no email"]);
});
