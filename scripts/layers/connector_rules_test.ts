import assert from "node:assert/strict";
import { checkSource } from "./check.ts";
import { type ConnectorRules, parseRules } from "./connector_rules.ts";
import { parseSource } from "./imports.ts";

const RULES: ConnectorRules = {
  purpose: "A queue",
  packages: ["nats"],
  parts: { ".": ["steps/options"], "log": [], "source.ts": [".", "log"] },
};

function problemOf(file: string, specifier: string): string {
  const source = parseSource(`lib/${file}`, `import "${specifier}";`);
  return checkSource(source, new Map([["connectors/queue", RULES]]))[0]?.problem ?? "";
}

Deno.test("only the list of connectors may import a connector", () => {
  assert.equal(problemOf("connectors/mod.ts", "./queue/source.ts"), "");
  assert.equal(problemOf("engine/catalog/a.ts", "../../connectors/mod.ts"), "");
  const refusal = "only connectors/mod.ts may import connectors/s3";
  assert.equal(problemOf("connectors/queue/a.ts", "../s3/sink.ts"), refusal);
  assert.equal(problemOf("engine/catalog/a.ts", "../../connectors/s3/sink.ts"), refusal);
  assert.equal(problemOf("app/serve.ts", "../connectors/s3/sink.ts"), refusal);
  assert.match(problemOf("connectors/queue/a.ts", "../mod.ts"), /may not import connectors$/);
});

Deno.test("a connector may import only what all may, and what its layer.json lists", () => {
  const file = "connectors/queue/a.ts";
  for (const allowed of ["nats", "zod", "../../steps/step.ts", "../../steps/options/a.ts"]) {
    assert.equal(problemOf(file, allowed), "", allowed);
  }
  for (
    const refused of [
      "pg",
      "../../steps/mod.ts",
      "../../formats/a.ts",
      "../../transforms/set.ts",
      "../../cluster/raft/mod.ts",
    ]
  ) {
    assert.match(problemOf(file, refused), /may not import/, refused);
  }
});

Deno.test("the parts of a connector import each other in one direction", () => {
  assert.equal(problemOf("connectors/queue/source.ts", "./log/a.ts"), "");
  assert.equal(problemOf("connectors/queue/log/a.ts", "../limits.ts"), "");
  assert.match(problemOf("connectors/queue/a.ts", "./log/a.ts"), /^"\." may not import "log"/);
  assert.match(problemOf("connectors/queue/a.ts", "./source.ts"), /may not import "source.ts"/);
  const cyclic = JSON.stringify({ ...RULES, parts: { a: ["b"], b: ["a"] } });
  assert.throws(() => parseRules(cyclic), /cycle of parts: a → b → a/);
});

Deno.test("a connector or a part without valid rules is an error", () => {
  assert.match(problemOf("connectors/other/a.ts", "zod"), /not listed in .*other\/layer.json/);
  assert.match(problemOf("connectors/queue/new/a.ts", "zod"), /new is not listed/);
  assert.throws(() => parseRules("{}"), /packages/);
});

Deno.test("steps, formats, databases and transforms import the listed parts, in one direction", () => {
  assert.equal(problemOf("databases/sql/a.ts", "../../formats/files/a.ts"), "");
  assert.equal(problemOf("formats/a.ts", "../steps/step.ts"), "");
  assert.match(problemOf("databases/mirror/a.ts", "../../formats/files/a.ts"), /may not import/);
  assert.match(problemOf("steps/a.ts", "../formats/input.ts"), /may not import/);
  assert.match(problemOf("transforms/a.ts", "../formats/mod.ts"), /may not import/);
  assert.match(problemOf("engine/a.ts", "../formats/input.ts"), /may import formats\/mod.ts/);
});
