import assert from "node:assert/strict";
import { run } from "../../tests/support/commands.ts";
import { needs } from "../../tests/support/needs/mod.ts";
import { type AllowedSkips, formatSummary, judge } from "./report.ts";

const LOADED = { file: "lib/a_test.ts", seconds: 0, errors: [], unmetNeeds: [] };
const PASSED = { ...LOADED, name: "a" };

Deno.test("counts the tests, and the files that do not load", () => {
  const results = [LOADED, PASSED, PASSED, { ...LOADED, errors: ["SyntaxError"] }];
  assert.match(
    formatSummary(judge(results, "test", "unit", {})),
    /\n0 skipped\n2 passed, 1 failed$/,
  );
});

Deno.test("a test that reports a skip has not passed", () => {
  const result = { ...PASSED, unmetNeeds: ["kafka", "mount"] };
  const kindWith = (allowed: AllowedSkips) => judge([result], "test", "unit", allowed)[0]?.kind;
  assert.equal(kindWith("all"), "skipped");
  assert.equal(kindWith({ kafka: "a reason", mount: "a reason" }), "skipped");
  assert.equal(kindWith({ kafka: "a reason" }), "failed");
  assert.equal(kindWith({ kafka: "a reason", mount: "" }), "failed");
  assert.equal(judge([{ ...result, errors: ["e"] }], "test", "unit", "all")[0]?.kind, "failed");
});

Deno.test("a skip for the operating system advises no installation", () => {
  const results = [{ ...PASSED, unmetNeeds: ["signals", "signals"] }];
  const [line] = formatSummary(judge(results, "test", "unit", "all")).split("\n");
  assert.equal(line, "SKIPPED: lib/a_test.ts: a: needs signals: POSIX signals");
});

Deno.test("a summary has the first lines of each error", () => {
  const errors = [`first\n${"more\n".repeat(100)}last`, "second"];
  const summary = formatSummary(judge([{ ...PASSED, errors }], "test", "unit", {}));
  assert.match(summary, /^FAILED: lib\/a_test\.ts: a\nfirst\n(more\n)+second\nrepeat: npx /);
});

Deno.test("the command that repeats a test passes its name through a shell", async () => {
  await needs("posix-shell");
  const name = 'a node\'s `id` is "${x}"';
  const [verdict] = judge([{ ...PASSED, name }], "test:full", "unit", {});
  const args = await run("sh", "-c", `printf '%s\\n' ${verdict?.command}`);
  assert.deepEqual(args.split("\n").slice(3, -1), [
    "task",
    "test:full",
    "unit",
    "lib/a_test.ts",
    `--only=${name}`,
  ]);
});
