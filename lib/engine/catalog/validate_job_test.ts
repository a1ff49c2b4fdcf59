import assert from "node:assert/strict";
import { compileJob } from "../../../tests/support/job_specs.ts";
import { JOB_DEFAULTS } from "../../model/job/mod.ts";
import { formatManifestError, loadManifests } from "../../model/manifest/mod.ts";
import { MANIFEST_STEPS, toJobSpec, withHomeNode } from "./mod.ts";

const FILE = "source: { file: in.csv }";
const BY_PERIOD = 'source: { sqlite: { path: a.db, query: "select * from t where at < :end" } }';
const APPEND = "sink: { sqlite: { path: b.db, table: t } }";
const REPLACE = "sink: { sqlite: { path: b.db, table: t, replace: true } }";
const DAILY = 'schedule: { cron: "@daily" }';

/** The first option is in line 5. */
function errorsOf(...options: string[]): string {
  const head = "apiVersion: conveyor.etl/v1\nkind: Job\nmetadata: { name: job }\nspec:";
  const content = [head, ...options].join("\n  ");
  const { errors } = loadManifests([{ name: "job.yaml", content }], MANIFEST_STEPS, []);
  return errors.map(formatManifestError).join("\n");
}

Deno.test("a job may have what only a node refuses", () => {
  assert.equal(errorsOf(FILE, REPLACE), "");
  assert.equal(errorsOf(DAILY, BY_PERIOD, APPEND), "");
});

Deno.test("a job that uses a period needs a schedule, and cannot continue", () => {
  assert.match(errorsOf(BY_PERIOD, APPEND), /^job.yaml:\d: spec.schedule: is missing/);
  assert.match(
    errorsOf(DAILY, BY_PERIOD, APPEND, "continue: true"),
    /^job.yaml:8: spec.continue: cannot be true, since each run reads its own period/,
  );
});

Deno.test("a job that replaces cannot continue", () => {
  assert.match(errorsOf(FILE, REPLACE, "continue: true"), /:7: .* table t would be replaced/);
  assert.equal(errorsOf(FILE, REPLACE, "continue: false"), "");
});

Deno.test("a job has no standard input, pushed records or registered services", () => {
  assert.match(errorsOf('source: { file: "-" }', APPEND), /:5: spec.source: reads standard input/);
  assert.match(errorsOf("source: { http: {} }", APPEND), /:5: .*; use `kind: Pipeline`$/);
  assert.match(errorsOf(FILE, "sink: { service: store }"), /:6: spec.sink: .* grpc endpoint$/);
});

Deno.test("the option continue overrides the steps, and such a job is repeatable", () => {
  const spec = compileJob(`source: { sqlite: { path: a.db, query: "select 1" } }, ${APPEND}`);
  const traitsOf = (continues: boolean | undefined) =>
    toJobSpec(spec, { ...JOB_DEFAULTS, continues }).traits;
  const others = { usesPeriod: false, replaces: false };
  assert.deepEqual(traitsOf(undefined), { ...others, continues: false, isRepeatable: false });
  assert.deepEqual(traitsOf(true), { ...others, continues: true, isRepeatable: true });
});

Deno.test("a load of files that does not continue is not repeatable", () => {
  const spec = compileJob(`${FILE}, ${APPEND}`);
  assert.equal(toJobSpec(spec, { ...JOB_DEFAULTS, continues: false }).traits.isRepeatable, false);
});

Deno.test("a job with local files stays on its first node when others join", () => {
  const given = toJobSpec(compileJob(`${FILE}, ${APPEND}`), JOB_DEFAULTS);
  const stored = withHomeNode(given, [{ id: 2 }], undefined);
  assert.equal(stored.pipeline.nodeId, 2);
  assert.deepEqual(withHomeNode(given, [{ id: 1 }, { id: 2 }], stored), stored);
  assert.equal(withHomeNode(given, [{ id: 1 }, { id: 2 }], undefined).pipeline.nodeId, 0);
});
