import assert from "node:assert/strict";
import { createProblem } from "../../base/mod.ts";
import { isDue } from "./problems.ts";

const PROBLEM = createProblem("field_missing", { text: "no email", since: 50_000 });

Deno.test("a plain warning is due at once, and a count only at the end", () => {
  assert.equal(isDue(PROBLEM, 50_000), true);
  assert.equal(isDue({ ...PROBLEM, isTotal: true }, Infinity), false);
});

Deno.test("a provisional warning is due when it has stood for 10 seconds", () => {
  assert.equal(isDue({ ...PROBLEM, isProvisional: true }, 59_999), false);
  assert.equal(isDue({ ...PROBLEM, isProvisional: true }, 60_000), true);
});
