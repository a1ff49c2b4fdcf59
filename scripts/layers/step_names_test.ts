import assert from "node:assert/strict";
import { join } from "@std/path";
import { STEPS } from "../../lib/engine/catalog/mod.ts";
import { filesBelow } from "../files.ts";
import { ROOT } from "../program.ts";
import { type DeclaredStep, findDeclaredSteps } from "./declared_steps.ts";
import { parseSource } from "./imports.ts";
import { checkStepNames } from "./step_names.ts";

const DECLARED: readonly DeclaredStep[] = [
  parseSource("lib/connectors/queue/sink.ts", 'const A = sink({ name: "queue" });'),
  parseSource("lib/connectors/file/source.ts", 'const A = source({ name: "file" });'),
  parseSource("lib/transforms/set.ts", 'const A = transform({ name: "set" });'),
].flatMap(findDeclaredSteps);

function isRefused(code: string, file: string = "lib/engine/a.ts"): boolean {
  return checkStepNames(parseSource(file, code), DECLARED).length > 0;
}

Deno.test("shared code may not compare, list or look up the names of steps", () => {
  const refused = [
    'f("queue")',
    "x = { queue: 1 }",
    'type T = "queue"',
    'stage?.builtin === "file"',
    '"set" !== kind.name',
    'switch (builtin) { case "file": }',
    'findStep("source", "file")',
    '["file"].includes(builtin)',
    'new Set(["file", "set"])',
    "x = { file: 1, set: 2 }",
    'x = { builtin: "file" }',
    'builtin.startsWith("que")',
  ];
  for (const code of refused) assert.ok(isRefused(code), code);
});

Deno.test("ordinary words, comments and messages are not names of steps", () => {
  const allowed = [
    'flags.get("file")',
    'action === "set"',
    'x = ["file", "output"]',
    "x = { file, line }",
    'builtin === ""',
    'f("use the sink queue") // "queue"',
  ];
  for (const code of allowed) assert.ok(!isRefused(code), code);
});

Deno.test("a connector or transform may name only its own steps", () => {
  assert.ok(!isRefused('f("queue")', "lib/connectors/queue/log/a.ts"));
  assert.ok(isRefused('f("queue")', "lib/connectors/file/a.ts"));
  assert.ok(!isRefused('builtin === "set"', "lib/transforms/set.ts"));
  assert.ok(isRefused('builtin === "set"', "lib/transforms/pass.ts"));
});

Deno.test("the check finds the declaration of every built-in step", () => {
  const declared = ["lib/connectors", "lib/transforms"]
    .flatMap((folder) => filesBelow(join(ROOT, folder), ROOT))
    .filter((file) => file.endsWith(".ts") && !file.endsWith("_test.ts"))
    .map((file) => parseSource(file, Deno.readTextFileSync(join(ROOT, file))))
    .flatMap(findDeclaredSteps);
  assert.deepEqual(declared.map(({ name }) => name).sort(), STEPS.map(({ name }) => name).sort());
});
