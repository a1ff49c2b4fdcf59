import assert from "node:assert/strict";
import { parse } from "yaml";
import { loadManifests, type Manifests } from "../../model/manifest/mod.ts";
import type { PipelineSpec, StageType } from "../../model/pipeline/mod.ts";
import { transform } from "../../steps/fixtures_test.ts";
import { resolveOptions, toStageConfig, type Written } from "../../steps/mod.ts";
import {
  checkSteps,
  findStep,
  identitiesOf,
  inCurrentSpelling,
  MANIFEST_STEPS,
  toReplacement,
} from "./mod.ts";

/** `part` replaces or adds fields of a valid `spec`. */
function load(part: string, steps = MANIFEST_STEPS): Manifests {
  const fields = parse(part);
  const content = JSON.stringify({
    apiVersion: "conveyor.etl/v1",
    kind: "Pipeline",
    metadata: { name: "p" },
    spec: { source: { generate: {} }, ...!fields.sinks && { sink: { stdout: {} } }, ...fields },
  });
  return loadManifests([{ name: "p.yaml", content }], steps);
}

function compile(part: string): PipelineSpec {
  const { pipelines, errors } = load(part);
  assert.deepEqual(errors, [], part);
  return pipelines[0]!.spec;
}

/** Returns the pipeline as a gRPC client or an earlier release stores it. */
function withSink(builtin: string, options: Written): PipelineSpec {
  const spec = compile("{}");
  const sink = { ...spec.stages[1]!, builtin, config: toStageConfig(options) };
  return { ...spec, stages: spec.stages.with(1, sink) };
}

const POLL = "source: { poll: { url: http://a, % } }";
const FILE = "source: { file: { % } }";
const HTTP = "sink: { http: { url: http://a, % } }";
const KAFKA = "sink: { kafka: { brokers: [a:1], topic: t, % } }";
const PARQUET = "sink: { file: { path: a.parquet, % } }";
const POSTGRES = "sink: { postgres: { url: postgres://a, table: t, % } }";
const DEDUPE = "steps: [{ dedupe: { %, within: 1m } }]";
const LOOKUP = 'steps: [{ lookup: { into: a, http: { %, url: "http://a/${record.json.id}" } } }]';
const LOGIN = "username: me, password: { env: P }";

const S3 = "sink: { s3: { bucket: b, replace: true, % } }";

/** Parts of a manifest, each with options that 0.8.0 stored, their current spelling, and the suggestion. */
const RENAMED = [
  [POLL, "intervalMs: 300000", "interval: 300s", "interval"],
  [POLL, "timeoutMs: 1100", "timeout: 1.1s", "timeout"],
  [
    "source: { mysql: { url: mysql://u@a, table: t, % } }",
    "intervalMs: 90000",
    "interval: 1.5m",
    "interval",
  ],
  [LOOKUP, "timeoutMs: 5000", "timeout: 5s", "timeout"],
  [KAFKA, `sasl: { ${LOGIN} }`, LOGIN, "username, password, mechanism"],
  [PARQUET, "schema: { a: string }", "types: { a: string }", "types"],
  [PARQUET, "types: spark", "typeSet: spark", "typeSet"],
  [S3, "key: a.csv", "object: a.csv", "object"],
  [`dlq: { ${HTTP} }`, "timeoutMs: 1000", "timeout: 1s", "timeout"],
] as const;

/** Returns the pipeline with its options as they are written. */
function storeAsWritten(part: string): PipelineSpec {
  const toConfig = (_: StageType, __: string, options: unknown) =>
    toStageConfig(options as Written);
  const { pipelines, errors } = load(part, { ...MANIFEST_STEPS, toConfig });
  assert.deepEqual(errors, [], part);
  return pipelines[0]!.spec;
}

Deno.test("a manifest with an old spelling is refused with the current name", () => {
  const cases = [
    ...RENAMED,
    [POLL, "intervalMs: { env: MS }", "", "interval"],
    ["retry: { % }", "backoffMs: 50", "", "backoff"],
    ["retry: { % }", "maxBackoffMs: 50000", "", "maxBackoff"],
    ["sink: { stdout: {}, batch: { % } }", "maxWaitMs: 2000", "", "maxWait"],
  ];
  for (const [part, old, , name] of cases) {
    const errors = load(part.replace("%", old)).errors.map((it) => `${it.path}: ${it.message}`);
    const expected = `\\.${old.split(":")[0]}: unknown (option|key); did you mean ${name}\\?$`;
    assert.equal(errors.length, 1, `${old}: ${errors}`);
    assert.match(errors.join(), new RegExp(expected));
  }
});

Deno.test("a stored step keeps its old spelling and its hashes until it is edited", () => {
  for (const [part, old, current] of RENAMED) {
    const stored = storeAsWritten(part.replace("%", old));
    const [manifest] = load(part.replace("%", current)).pipelines;
    assert.deepEqual(inCurrentSpelling(stored), manifest!.spec, old);
    assert.deepEqual(toReplacement(manifest!, stored), stored, old);
    const [edited] = load(`${part.replace("%", current)}\nmaxBufferedRecords: 5000`).pipelines;
    assert.deepEqual(identitiesOf(toReplacement(edited!, stored)), identitiesOf(stored), old);
  }
  const stored = storeAsWritten(HTTP.replace("%", "timeoutMs: 5000"));
  const [edited] = load(HTTP.replace("%", "timeout: 6s")).pipelines;
  assert.deepEqual(
    toReplacement(edited!, stored),
    withSink("http", { url: "http://a", timeout: "6s" }),
  );
});

Deno.test("stored sinks that differ only in an old option keep their ids in another order", () => {
  const sinks = (...options: string[]) =>
    `sinks: [${options.map((it) => `{ http: { url: "http://a", ${it} } }`)}]`;
  const stored = storeAsWritten(sinks("timeoutMs: 1000", "timeoutMs: 2000"));
  const { stages } = toReplacement(load(sinks("timeout: 2s", "timeout: 1s")).pipelines[0]!, stored);
  assert.deepEqual(stages.slice(1), stored.stages.slice(1).reverse());
});

Deno.test("shorthands and the names of the family give the same stored pipeline", () => {
  const cases = [
    [FILE, "path: a.log", "path: [a.log]"],
    [FILE, 'path: a*, exclude: ["[ab].gz"]', 'path: a*, exclude: "[ab].gz"'],
    ["source: { postgres_changes: { url: postgres://a, % } }", "exclude: [a]", "exclude: a"],
    [POLL, "interval: 5m", "interval: 300s"],
    [DEDUPE, "key: record.json.id", "key: id"],
    [DEDUPE, "key: record.json.id", "key: [id]"],
    [DEDUPE, "key: [record.json.shop, record.json.id]", "key: [shop, id]"],
    [KAFKA, "key: record.json.id", "key: [id]"],
    [KAFKA, 'key: "[record.json.a, record.json.b]"', "key: [a, b]"],
    [POSTGRES, "key: [id]", "key: id"],
    ["sink: { mongodb: { url: mongodb://a/b, collection: c, % } }", "key: [id]", "key: id"],
    ["dlq: { sink: { stdout: {} }, % }", "retryBackoffMs: 20", "retryBackoff: 20ms"],
    ["dlq: { sink: { stdout: {} }, % }", "maxRetryBackoffMs: 60000", "maxRetryBackoff: 1m"],
  ] as const;
  for (const [part, one, other] of cases) {
    assert.deepEqual(compile(part.replace("%", other)), compile(part.replace("%", one)), other);
  }
});

Deno.test("a stored reference under an old name keeps its meaning, and its value stays secret", async () => {
  const resolve = async (role: StageType, name: string, yaml: string, value: string) =>
    Object(await resolveOptions(findStep(role, name)!, parse(yaml), () => Promise.resolve(value)));
  const poll = "{ url: http://a, intervalMs: { env: A } }";
  assert.equal((await resolve("source", "poll", poll, "2500")).interval, 2_500);
  await assert.rejects(resolve("source", "poll", poll, "3"), /from 10ms to 7d$/);
  const kafka = "{ brokers: [a:1], topic: t, sasl: { env: A } }";
  storeAsWritten(`sink: { kafka: ${kafka} }`);
  const login = '{"username":"me","password":"123"}';
  assert.equal((await resolve("sink", "kafka", kafka, login)).password, "123");
  for (const yaml of ["{ types: { env: A } }", "{ types: { env: A }, schema: { a: string } }"]) {
    assert.equal((await resolve("sink", "stdout", yaml, "spark")).typeSet, "spark");
  }
  const map = await resolve("sink", "stdout", "{ schema: { env: A } }", '{"a":"string"}');
  assert.deepEqual([...map.types.keys()], ["a"]);
  const insecure = "{ url: https://a, tls: { insecure: { env: A } } }";
  assert.deepEqual((await resolve("sink", "http", insecure, "true")).tls, { insecure: true });
  const http = '{"url":"http://a","timeoutMs":70}';
  const lookup = await resolve("transform", "lookup", "{ into: a, http: { env: A } }", http);
  assert.equal(lookup.http.timeout, 70);
});

Deno.test("an error names the option and its rule", () => {
  const cases = [
    [POLL, "interval: 5000", /interval: must be a time with its unit, from 10ms to 7d, got 5000$/],
    [POLL, "interval: 9ms", /interval: must be .* got "9ms"$/],
    [POLL, "interval: 0d", /got "0d"$/],
    [POLL, "interval: 720h", /got "720h"$/],
    [POSTGRES, 'key: ""', /key: must not be empty$/],
    [
      "dlq: { sink: { stdout: {} }, % }",
      "retryBackoffMs: 50, retryBackoff: 1s",
      /Ms: means the same as retryBackoff;/,
    ],
    ["retry: { % }", "backoff: 100", /backoff: must be a time with its unit/],
    ["retry: { % }", "backoff: 1m", /backoff: must be at most maxBackoff \(10s\), got 1m$/],
    [PARQUET, "typeSet: hive", /typeSet: must be all or spark/],
    [KAFKA, "username: me", /password: is missing; username needs it$/],
    [KAFKA, "username: me, password: hunter2", /password: contains a secret/],
    [KAFKA, "sasl: { user: me, password: hunter2 }", /sasl: unknown option/],
    [POSTGRES, "password: hunter2", /password: contains a secret/],
    [POSTGRES, "tls: { insecure: maybe }", /tls.insecure: must be true or false/],
    [HTTP, "tls: true", /tls: has no effect, since the URL starts with http:/],
    [HTTP, "tls: { serverName: shop }", /tls: has no effect, since the URL starts with http:/],
    [HTTP, `${LOGIN}, headers: { Authorization: { env: A } }`, /username: cannot be combined/],
    [DEDUPE, "key: Price ($)", /write key: \["Price \(\$\)"\]$/],
    [DEDUPE, "key: 2020", /write key: \["2020"\]$/],
    [KAFKA, "key: a/b", /write key: \["a\/b"\]$/],
    [DEDUPE, "key: json.id", /key: /],
    [FILE, "path: []", /path: must be a path or pattern, or a list/],
    [FILE, 'path: [a, "-"]', /path\[1\]: is the standard input/],
    [FILE, "path: a.xlsx, sheet: [a, b]", /sheet: takes one value, not a list/],
    ["sink: { file: % }", "[a, b]", /path: takes one value/],
    ["steps: [{ rename: { % } }]", "a: [b]", /a: takes one value/],
    [`${FILE}\nsink: { file: b.jsonl }`, 'path: [a, "*.jsonl"]', /path: matches b.jsonl/],
  ] as const;
  for (const [part, options, expected] of cases) {
    const errors = load(part.replace("%", options)).errors.map((it) => `${it.path}: ${it.message}`);
    assert.equal(errors.length, 1, `${options}: ${errors}`);
    assert.match(errors.join(), expected);
    assert.doesNotMatch(errors.join(), /hunter2/);
  }
});

Deno.test("a list stays valid as a value of set, in quotes, and in a stored pipeline", () => {
  compile("steps: [{ set: { tags: [a, b] } }]");
  compile(FILE.replace("%", `path: "[12]", sheet: '["a"]'`));
  assert.deepEqual(checkSteps(withSink("file", { path: ["a"] })), []);
  const stored = withSink("kafka", { brokers: ["a:1"], topic: "t", key: ["id"] });
  assert.match(checkSteps(stored)[0]?.message ?? "", /^is the same list for every message/);
});

Deno.test("a key can name a field that is no identifier in CEL", async () => {
  const dedupe = findStep("transform", "dedupe")!;
  for (
    const name of [
      "type",
      "in",
      "namespace",
      "Order ID",
      "order-id",
      "größe",
      "@timestamp",
      "record",
      "Sepal.Length",
    ]
  ) {
    const rows = [1, 1, 2].map((value) => ({ [name]: value }));
    const run = (key: unknown) => transform(dedupe, { key, within: "1m" }, ...rows);
    const expected = await run(`record.json["${name}"]`);
    assert.deepEqual(await run(name), expected, name);
    assert.deepEqual(await run([name]), expected, name);
  }
});

Deno.test("a list as key has names with any characters, and paths", async () => {
  const dedupe = findStep("transform", "dedupe")!;
  for (const name of ["Price ($)", "a/b", "2020", "true", "No.", 'a"\\b', "a.b", "inner.id"]) {
    const rows = [1, 1, 2].map((id) => ({ x: 0, inner: { id }, [name.replace("inner.", "")]: id }));
    const run = (key: unknown) => transform(dedupe, { key, within: "1m" }, ...rows);
    const option = `key: ${JSON.stringify(["x", name])}`;
    const stored = [DEDUPE, KAFKA].map((part) => compile(part.replace("%", () => option)));
    for (const key of [[name], ...stored.map(({ stages }) => stages[1]!.config.get("key"))]) {
      assert.deepEqual(await run(key), await run("record.json.inner.id"), name);
    }
  }
  const released = '["record.json.a","1"]';
  assert.equal(
    compile(DEDUPE.replace("%", `key: ${released}`)).stages[1]!.config.get("key"),
    released,
  );
});
