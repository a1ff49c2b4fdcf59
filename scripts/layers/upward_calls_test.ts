import assert from "node:assert/strict";
import ts from "typescript";
import { upwardCall } from "./upward_calls.ts";
import { findViolations } from "./violation.ts";

function check(file: string, text: string): string[] {
  const source = ts.createSourceFile(file, text, ts.ScriptTarget.Latest, true);
  return findViolations(source, (node) => upwardCall(node, source)).map(({ problem }) => problem);
}

Deno.test("a mode may have facts, but no function", () => {
  assert.deepEqual(check("lib/steps/mode.ts", "type Job = { isDryRun: boolean };"), []);
  assert.equal(
    check("lib/steps/mode.ts", "type Job = { declare: () => void; commit(): void };").length,
    2,
  );
});

Deno.test("a load implements no interface of steps", () => {
  const text = (from: string) =>
    `import type { Increment } from "${from}"; class A implements Increment {}`;
  assert.match(
    check("lib/loads/a.ts", text("../steps/mod.ts")).join(),
    /Increment is an interface of steps/,
  );
  assert.deepEqual(check("lib/loads/a.ts", text("./group.ts")), []);
  assert.deepEqual(check("lib/formats/a.ts", text("../steps/mod.ts")), []);
});
