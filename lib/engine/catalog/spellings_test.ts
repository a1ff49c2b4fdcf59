import assert from "node:assert/strict";
import { parse } from "yaml";
import { loadManifests, type Manifests } from "../../model/manifest/mod.ts";
import type { PipelineSpec, StageType } from "../../model/pipeline/mod.ts";
import { transform } from "../../steps/fixtures_test.ts";
import { resolveOptions, toStageConfig, type Written } from "../../steps/mod.ts";
import { checkSteps, findNewerFeature, findStep, MANIFEST_STEPS } from "./mod.ts";

/** `part` replaces or adds fields of a valid `spec`. */
function load(part: string): Manifests {
  const content = JSON.stringify({
    apiVersion: "conveyor.etl/v1",
    kind: "Pipeline",
    metadata: { name: "p" },
    spec: { source: { generate: {} }, sink: { stdout: {} }, ...parse(part) },
  });
  return loadManifests([{ name: "p.yaml", content }], MANIFEST_STEPS);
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

Deno.test("both spellings give the same stored pipeline, which a node of 0.7.0 can run", () => {
  const cases = [
    [POLL, "intervalMs: 300000, timeoutMs: 1100", "interval: 5m, timeout: 1.1s"],
    [
      "source: { mysql: { url: mysql://u@a, table: t, % } }",
      "intervalMs: 90000",
      "interval: 1m30s",
    ],
    [FILE, "path: a.log", "path: [a.log]"],
    [FILE, 'path: a*, exclude: ["[ab].gz"]', 'path: a*, exclude: "[ab].gz"'],
    ["source: { postgres_changes: { url: postgres://a, % } }", "exclude: [a]", "exclude: a"],
    [LOOKUP, "timeoutMs: 5000", "timeout: 5s"],
    [DEDUPE, "key: record.json.id", "key: id"],
    [DEDUPE, "key: record.json.id", "key: [id]"],
    [DEDUPE, "key: [record.json.shop, record.json.id]", "key: [shop, id]"],
    [KAFKA, `sasl: { ${LOGIN} }, key: record.json.id`, `${LOGIN}, key: [id]`],
    [KAFKA, 'key: "[record.json.a, record.json.b]"', "key: [a, b]"],
    [POSTGRES, "key: [id]", "key: id"],
    ["sink: { mongodb: { url: mongodb://a/b, collection: c, % } }", "key: [id]", "key: id"],
    [PARQUET, "schema: { a: string }, types: spark", "types: { a: string }, typeSet: spark"],
    ["sink: { s3: { bucket: b, replace: true, % } }", "key: a.csv", "object: a.csv"],
    ["sink: { stdout: {}, batch: { % } }", "maxWaitMs: 2000", "maxWait: 2s"],
    ["retry: { % }", "backoffMs: 0, maxBackoffMs: 60000", "backoff: 0s, maxBackoff: 1m"],
    ["dlq: { sink: { stdout: {} }, % }", "retryBackoffMs: 20", "retryBackoff: 20ms"],
    [`dlq: { ${HTTP} }`, "timeoutMs: 1000", "timeout: 1s"],
  ] as const;
  for (const [part, old, current] of cases) {
    const spec = compile(part.replace("%", current));
    assert.deepEqual(spec, compile(part.replace("%", old)), current);
    assert.equal(findNewerFeature(spec, 7), undefined, current);
  }
  assert.deepEqual(
    compile(HTTP.replace("%", "timeout: 5s")),
    withSink("http", { url: "http://a", timeoutMs: 5000 }),
  );
});

Deno.test("what a node of 0.7.0 cannot read waits for its upgrade", () => {
  const specs = [
    compile(POLL.replace("%", "interval: { env: EVERY }")),
    compile(FILE.replace("%", "path: [a, b]")),
    compile(`${FILE.replace("%", "path: [a, b]")}\nnode: 1`),
    compile(`${POLL.replace("%", LOGIN)}\nnode: 1`),
    compile(POSTGRES.replace("%", "tls: true")),
    compile(LOOKUP.replace("%", LOGIN)),
    compile("sink: { http: { url: https://a, tls: true } }"),
    withSink("http", { url: "http://a", timeout: "5s" }),
    withSink("sqlite", { path: "a", table: "t", key: "id" }),
  ];
  for (const spec of specs) {
    assert.match(findNewerFeature(spec, 7) ?? "", /upgrade them first/);
    assert.equal(findNewerFeature(spec, 8), undefined);
  }
  const withMap = compile("sink: { http: { url: https://a, tls: { serverName: b } } }");
  assert.equal(findNewerFeature(withMap, 7), undefined);
});

Deno.test("a reference under an old name keeps its meaning, and its value stays secret", async () => {
  const resolve = async (role: StageType, name: string, yaml: string, value: string) =>
    Object(await resolveOptions(findStep(role, name)!, parse(yaml), () => Promise.resolve(value)));
  const poll = "{ url: http://a, intervalMs: { env: A } }";
  assert.equal((await resolve("source", "poll", poll, "2500")).interval, 2_500);
  await assert.rejects(resolve("source", "poll", poll, "3"), /from 10ms to 7d$/);
  const kafka = "{ brokers: [a:1], topic: t, sasl: { env: A } }";
  compile(`sink: { kafka: ${kafka} }`);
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
    [POLL, "intervalMs: 5m", /intervalMs: must be a whole number .* write interval$/],
    [POLL, "intervalMs: 50, interval: 1s", /intervalMs: is the older spelling of interval/],
    ["retry: { % }", "backoffMs: 50, backoff: 1s", /backoffMs: is the older spelling of backoff/],
    ["retry: { % }", "backoff: 100", /backoff: must be a time with its unit/],
    ["retry: { % }", "backoff: 1m", /backoff: must be at most maxBackoff \(10s\), got 1m$/],
    [PARQUET, "typeSet: hive", /typeSet: must be all or spark/],
    [KAFKA, "username: me", /password: is missing; username needs it$/],
    [KAFKA, "sasl: { username: me, password: hunter2 }", /password: contains a secret/],
    [KAFKA, "sasl: { user: me, password: hunter2 }", /sasl: must be a map with only username/],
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
  assert.equal(findNewerFeature(stored, 7), undefined);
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
