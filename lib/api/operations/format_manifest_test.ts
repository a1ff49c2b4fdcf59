import assert from "node:assert/strict";
import { loadProtos } from "../grpc/rpc/protos.ts";
import { formatManifest } from "./format_manifest.ts";
import { MANIFEST_STEPS } from "../../engine/catalog/mod.ts";
import { loadManifests } from "../../model/manifest/mod.ts";
import { toStoredPipeline } from "./proto_pipeline.ts";

function store(content: string) {
  const { pipelines: [compiled], errors } = loadManifests(
    [{ name: "test", content }],
    MANIFEST_STEPS,
    [],
  );
  assert.deepEqual(errors, []);
  assert.ok(compiled !== undefined);
  return toStoredPipeline(loadProtos().admin, compiled.spec);
}

Deno.test("the manifest of a stored pipeline has only what isn't the default", () => {
  const manifest = `apiVersion: conveyor.etl/v1
kind: Pipeline
metadata:
  name: orders
spec:
  source:
    generate:
      rate: 10
  steps:
    - filter: record.json.id % 2 == 0
    - set:
        gross: record.json.total * 1.19
  sink:
    sqlite:
      path: first.db
      table: orders
      create: true
`;
  assert.equal(formatManifest(store(manifest)), manifest);
});

Deno.test("the manifest of a stored pipeline compiles to the same pipeline", () => {
  const config = store(`apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: orders, namespace: shop, labels: { team: a }, annotations: { description: d } }
spec:
  enabled: false
  maxBufferedRecords: 5000
  whenFull: dead_letter
  retry: { maxRetries: 3 }
  dlq: { sink: letters, keep: true }
  sources:
    - { id: web, http: { token: { env: TOKEN } } }
    - { id: made, generate: { rate: 1 } }
  steps:
    - { id: paid, filter: record.json.paid, batch: { maxRecords: 10 } }
    - { id: other, from: [web, made], filter: "true" }
    - { from: [paid, other], service: { name: mask, labels: { zone: a } }, config: { keep: 4 } }
    - slow
  sinks:
    - { id: all, stdout: {}, parallelism: 3 }
    - { id: large, when: record.json.total > 1000, http: { url: "http://127.0.0.1:1/" } }
---
apiVersion: conveyor.etl/v1
kind: Transform
metadata: { name: slow, namespace: shop }
spec: { grpc: { endpoint: "10.0.0.1:7001", tls: true }, maxRecordsPerSecond: 5 }
---
apiVersion: conveyor.etl/v1
kind: Sink
metadata: { name: letters, namespace: shop }
spec: { service: letters }
`);
  const manifest = formatManifest(config);
  assert.ok(manifest !== undefined);
  assert.deepEqual(store(manifest), config);
});

Deno.test("a pipeline that only the gRPC interface can express has no manifest", () => {
  const config = store(`apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: p }
spec: { source: { http: {} }, sink: { stdout: {} } }
`);
  assert.ok(formatManifest(config) !== undefined);
  const rule = { name: "r", condition: null, target_stages: ["sink"], priority: 0 };
  const [source, sink] = config.stages;
  assert.ok(source !== undefined && sink !== undefined);
  const stages = [{ ...source, routing_rules: [rule] }, sink];
  assert.equal(formatManifest({ ...config, stages }), undefined);
});

Deno.test("the manifest of a stored pipeline has the current spellings", () => {
  const config = store(`apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: old }
spec:
  source: { poll: { url: "http://a" } }
  sink: { file: a.parquet, batch: { maxWait: 1500ms } }
  retry: { backoff: 2s }
`);
  // A node of 0.8.0 shows these options in their old spelling.
  config.stages[0]!.config.intervalMs = "300000";
  config.stages[1]!.config.types = "spark";
  const manifest = formatManifest(config);
  assert.match(manifest ?? "", /interval: 5m.*typeSet: spark.*maxWait: 1500ms.*backoff: 2s/s);
});
