import assert from "node:assert/strict";
import { loadManifests } from "../../model/manifest/mod.ts";
import { findEditEffects } from "./edit_effects.ts";
import { MANIFEST_STEPS } from "./manifest_steps.ts";

const sinkOf = (options: object) => ({ sink: { sqlite: { path: "db", table: "t", ...options } } });

function specOf(fields: object) {
  const spec = {
    source: { file: "in/a.jsonl" },
    steps: [{ split: "items" }],
    ...sinkOf({ exactlyOnce: true }),
    ...fields,
  };
  const content = JSON.stringify({
    apiVersion: "conveyor.etl/v1",
    kind: "Pipeline",
    metadata: { name: "p" },
    spec,
  });
  return loadManifests([{ name: "", content }], MANIFEST_STEPS).pipelines[0]!.spec;
}

function warningsOf(before: object, after: object, deadCounts = new Map<string, number>()): string {
  return findEditEffects(specOf(before), specOf(after), { waitingCount: 1, deadCounts })
    .filter(({ severity }) => severity === "warning").map(({ message }) => message).join();
}

Deno.test("edits that repeat rows get a warning", () => {
  assert.match(
    warningsOf({}, { source: { file: "in/*.jsonl" } }),
    /the old path.*can be delivered again/,
  );
  assert.match(warningsOf({}, { steps: [] }), /a second time.*removes a split/);
  assert.match(warningsOf({}, sinkOf({ exactlyOnce: true, table: "T" })), /the same table/);
  assert.match(warningsOf(sinkOf({}), {}), /no ids from before/);
  assert.equal(warningsOf({}, { steps: [{ split: "items" }, { set: { a: "1" } }] }), "");
  const source = { file: { path: "in/a.jsonl", format: "jsonl" } };
  const dead = new Map([["source", 1]]);
  assert.match(warningsOf(sinkOf({}), { source, ...sinkOf({}) }, dead), /other lines are repeated/);
  assert.match(warningsOf({}, { source }, dead), /does not read files/);
});

Deno.test("another address of a sink gets a warning, other options and added sinks get none", () => {
  const file = (...paths: string[]) => ({
    sink: undefined,
    sinks: paths.map((file) => ({ file })),
  });
  const repeats = /^sink \S+ counts as a new target.*a second time$/;
  assert.match(warningsOf(file("a.jsonl", "b.jsonl"), file("./a.jsonl", "b.jsonl")), repeats);
  assert.match(warningsOf(sinkOf({}), sinkOf({ table: "main.t" })), repeats);
  assert.equal(warningsOf(sinkOf({}), sinkOf({ create: true })), "");
  assert.equal(warningsOf(file("a.jsonl"), file("a.jsonl", "b.jsonl")), "");
});

const changesOf = (options: object = {}) => ({
  source: { postgres_changes: { url: "postgres://one/shop", ...options } },
  steps: [{ filter: { where: "record.json.n > 1", deletes: true } }],
  ...sinkOf({ deletes: true }),
});

Deno.test("an edit that leaves old rows in a mirror names reread", () => {
  const mirror = changesOf();
  const steps = [{ filter: { where: "record.json.n > 2", deletes: true } }];
  assert.match(warningsOf(mirror, { ...mirror, steps }), /as the old steps.*`reread p TABLE`/);
  assert.match(
    warningsOf({ ...mirror, ...sinkOf({ deletes: false }) }, mirror),
    /only the changes from now on/,
  );
  assert.equal(warningsOf(mirror, { ...mirror, ...sinkOf({ deletes: true, create: true }) }), "");
});

Deno.test("an edit that leaves a slot behind names its statement", () => {
  const drop = /retains WAL until you run `select pg_drop_replication_slot\('conveyor_p_source_/;
  assert.match(warningsOf(changesOf(), changesOf({ url: "postgres://two/shop" })), drop);
  assert.match(warningsOf(changesOf(), changesOf({ slot: "mine" })), drop);
  assert.match(warningsOf(changesOf(), sinkOf({})), drop);
  assert.equal(warningsOf(changesOf(), changesOf({ tables: ["t"] })), "");
  assert.doesNotMatch(warningsOf(changesOf(), changesOf({ publication: "mine" })), drop);
});

Deno.test("a change between a log and a work queue gets a warning, and another queue gets none", () => {
  const redis = (more: object) => ({
    source: { redis: { url: "redis://a", stream: "s", ...more } },
  });
  assert.match(warningsOf(redis({}), redis({ group: "g" })), /between a log and a work queue/);
  assert.match(warningsOf(redis({ group: "g" }), redis({})), /between a log and a work queue/);
  assert.equal(warningsOf(redis({ group: "g" }), redis({ group: "g", stream: "t" })), "");
});
