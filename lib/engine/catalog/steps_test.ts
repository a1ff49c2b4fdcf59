import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import { deliver, encode, SourceRun, testContext, withFolder } from "../../steps/fixtures_test.ts";
import { findStep, openSource, openStep, STEPS } from "./mod.ts";
import type { StepKind } from "../../steps/mod.ts";

function find<Role extends StepKind["role"]>(role: Role, name: string) {
  const kind = findStep(role, name);
  assert.ok(kind, name);
  return kind;
}

Deno.test("a name is unique within a role", () => {
  const names = STEPS.map(({ role, name }) => `${role} ${name}`);
  assert.equal(new Set(names).size, names.length);
  assert.equal(findStep("sink", "filter"), undefined);
});

Deno.test("exactly the sources of changes end with _changes, by which the web page knows them", () => {
  for (const step of STEPS) {
    const hasChanges = step.role === "source" && step.changes === true;
    assert.equal(step.name.endsWith("_changes"), hasChanges, step.name);
  }
});

Deno.test("exactly one source reads samples", () => {
  assert.equal(STEPS.filter((step) => step.role === "source" && step.samples?.options).length, 1);
});

Deno.test("orders from a file get their tax, and are in a database without the cancelled ones", () =>
  withFolder(async (folder) => {
    const context = testContext({ folder });
    const orders = [
      '{"id":12345678901234567,"status":"new","net":10}',
      '{"id":2,"status":"cancelled","net":20}',
      '{"id":3,"status":"paid","net":1.5}',
    ];
    await Deno.writeTextFile(`${folder}/orders.jsonl`, orders.join("\n"));
    const source = openSource(find("source", "file"), `${folder}/orders.jsonl`, context);
    const steps = [
      openStep(find("transform", "filter"), 'record.json.status != "cancelled"', context),
      openStep(find("transform", "set"), { gross: "round(record.json.net * 1.19, 2)" }, context),
      openStep(
        find("sink", "sqlite"),
        { path: `${folder}/orders.db`, table: "orders", key: ["id"], create: true },
        context,
      ),
    ];
    const run = new SourceRun(source);
    await run.finished;
    assert.equal(await deliver(steps, run.records.map(encode)), 2);
    for (const step of steps) await step.close();
    using database = new DatabaseSync(`${folder}/orders.db`);
    const rows = database.prepare("select cast(id as text), status, gross from orders order by id")
      .all();
    assert.deepEqual(rows.map((row) => Object.values(row)), [
      ["3", "paid", 1.79],
      ["12345678901234567", "new", 11.9],
    ]);
  }));
