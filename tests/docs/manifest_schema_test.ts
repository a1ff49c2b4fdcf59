// The JSON Schema of manifests agrees with `validate`.

import assert from "node:assert/strict";
import { Ajv } from "ajv";
import { parse, parseAllDocuments } from "yaml";
import { MANIFEST_STEPS } from "../../lib/engine/catalog/mod.ts";
import { loadManifests } from "../../lib/model/manifest/mod.ts";
import { manifestSchema } from "../../lib/api/operations/manifest_schema.ts";
import { PAGES, read } from "./commands.ts";

const ajv = new Ajv({ strict: false, validateFormats: false });
const matchesSchema = ajv.compile(manifestSchema());

/** Steps in other files are not the schema's concern. */
const errorsOf = (manifest: unknown) =>
  loadManifests([{ name: "manifest", content: JSON.stringify(manifest) }], MANIFEST_STEPS, [])
    .errors
    .filter(({ isUnknownStep }) => !isUnknownStep);

const pipeline = (spec: object) => ({
  ...{ apiVersion: "conveyor.etl/v1", kind: "Pipeline", metadata: { name: "orders" } },
  spec: {
    ...("sources" in spec ? {} : { source: { file: "in.jsonl" } }),
    ...("sinks" in spec ? {} : { sink: { stdout: {} } }),
    ...spec,
  },
});

Deno.test("the schema accepts the manifests of the manual, and parts of them", async () => {
  const blocks = [
    await read("config/example/pipeline.yaml"),
    await read("config/example/services.yaml"),
  ];
  for (const page of PAGES) {
    const matches = (await read(page)).matchAll(/^```yaml.*\n([^]*?)^```/gm);
    blocks.push(...matches.map(([, block = ""]) => block));
  }
  const counts = { whole: 0, parts: 0 };
  for (const value of blocks.flatMap((it) => parseAllDocuments(it).map((one) => one.toJS()))) {
    const isWhole = String(value?.apiVersion).startsWith("conveyor.");
    const manifest = isWhole ? value : pipeline(value?.spec ?? value ?? {});
    if (isWhole) assert.deepEqual(errorsOf(manifest), [], JSON.stringify(manifest));
    else if (errorsOf(manifest).length > 0) continue;
    const isValid = matchesSchema(manifest);
    assert.ok(isValid, `${JSON.stringify(manifest)}: ${ajv.errorsText(matchesSchema.errors)}`);
    counts[isWhole ? "whole" : "parts"]++;
  }
  assert.ok(counts.whole > 20 && counts.parts > 20, JSON.stringify(counts));
});

const RIGHT = [
  "sink: { stdout: }",
  "sink: warehouse",
  "sink: { ref: warehouse, parallelism: 2, batch: { maxRecords: 5 } }",
  "steps: [{ service: vat, config: { rate: 19 } }, { service: { name: x, group: eu }, from: vat }]",
  "steps: [{ id: vat, grpc: { endpoint: 'vat:7001', tls: true } }]",
  "sink: { kafka: { brokers: [{ env: BROKER }], topic: orders } }",
  "sink: { http: { url: { env: URL }, headers: { Authorization: { file: token } } } }",
  "dlq: { sink: { file: dead.jsonl }, keep: true }",
  "dlq: { sink: { file: dead.jsonl }, retryBackoffMs: 5 }",
];

const WRONG = [
  "sauce: { file: in.jsonl }",
  "source: { file: { path: in.jsonl, folow: true } }",
  "source: { file: { follow: true } }",
  "source: { file: { path: in.jsonl, format: jsn } }",
  "source: { stdout: {} }",
  "source: { file: in.jsonl, when: 'true' }",
  "{ source: { file: a.jsonl }, sources: [{ file: b.jsonl }] }",
  "sinks: []",
  "sink: { filter: 'true' }",
  "sink: {}",
  "sink: { id: out }",
  "sink: { stdout: {}, file: out.jsonl }",
  "sink: { stdout: {}, service: out }",
  "sink: { stdout: {}, ordering: random }",
  "sink: { stdout: {}, batch: { size: 5 } }",
  "sink: { stdout: {}, id: a/b }",
  "sink: { http: { url: { environment: URL } } }",
  "steps: { filter: 'true' }",
  "steps: [{ fliter: 'true' }]",
  "steps: [{ filter: }]",
  "steps: [{ grpc: {} }]",
  "retry: { maxRetries: -1 }",
  "retry: { backoff: 5 }",
  "retry: { backoff: { env: TIME } }",
  "retry: { backoffMs: 5 }",
  "source: { poll: { url: http://a, intervalMs: 5000 } }",
  "steps: [{ lookup: { into: a, http: { url: 'http://a/${record.json.a}', timeoutMs: 50 } } }]",
  "sink: { kafka: { brokers: [a:1], topic: t, sasl: { username: u, password: { env: P } } } }",
  "sink: { file: { path: a.parquet, schema: { a: string } } }",
  "sink: { file: { path: a.parquet, types: spark } }",
  "sink: { stdout: {}, batch: { maxWaitMs: 5 } }",
  "whenFull: drop",
  "dlq: { keep: true }",
];

Deno.test("the schema and validate accept and refuse the same manifests", () => {
  const right = pipeline({});
  const cases = [
    ...RIGHT.map((spec) => [pipeline(parse(spec)), true] as const),
    [{ ...right, kind: "Source", spec: {} }, true],
    ...WRONG.map((spec) => [pipeline(parse(spec)), false] as const),
    ...[
      ...[{ kind: "Pipe" }, { kind: "Sink" }, { apiVersion: "v1" }, { metadata: {} }],
      ...[{ spec: {} }, { kind: "Sink", spec: {} }, { status: {} }],
    ].map((change) => [{ ...right, ...change }, false] as const),
  ] as const;
  for (const [manifest, isValid] of cases) {
    assert.deepEqual(
      { validate: errorsOf(manifest).length === 0, schema: matchesSchema(manifest) },
      { validate: isValid, schema: isValid },
      JSON.stringify(manifest),
    );
  }
});

Deno.test("every field of a pipeline and of a step has a description", () => {
  type Definition = { properties?: Record<string, { description?: string; $ref?: string }> };
  const definitions = manifestSchema().definitions as Record<string, Definition>;
  for (const name of ["Pipeline", "source", "transform", "sink"]) {
    for (const [key, field] of Object.entries(definitions[name]?.properties ?? assert.fail(name))) {
      assert.ok(field.description ?? field.$ref, `${name}.${key}`);
    }
  }
});
