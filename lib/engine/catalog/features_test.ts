import assert from "node:assert/strict";
import { pipelineOf } from "../../../tests/support/pipelines.ts";
import { findNewerFeature } from "./features.ts";

Deno.test("templates and new functions in conditions are what older nodes would misread", () => {
  const spec = pipelineOf("orders", [["source", "sink"]]);
  const featureOf = (path: string, expression: string) => {
    const sink = { builtin: "file", config: new Map([["path", path]]) };
    const condition = { type: "not", condition: { type: "expression", expression } } as const;
    return findNewerFeature({
      ...spec,
      stages: spec.stages.map((stage) => stage.id === "sink" ? { ...stage, ...sink } : stage),
      edges: spec.edges.map((edge) => ({ ...edge, condition })),
    }, 2) ?? "";
  };
  assert.equal(featureOf("${HOME}", 'round(record.json.a * 2) > 1 && "a".substring(1) == ""'), "");
  assert.match(featureOf("${record.type}", "true"), /^\$\{…\} in path of file needs this version/);
  for (
    const expression of [
      'record.type.lower() == ""',
      "record.json.?a.hasValue()",
      "math.abs(1) > 0",
    ]
  ) {
    assert.match(featureOf("a", expression), /^the expression .* upgrade them first/);
  }
});

Deno.test("so are steps, options and formats that they lack", () => {
  const spec = pipelineOf("orders", [["source", "step"], ["step", "sink"]]);
  const featureOf = (id: string, builtin: string, config: Record<string, string>) => {
    const step = { builtin, config: new Map(Object.entries(config)) };
    const stages = spec.stages.map((stage) => stage.id === id ? { ...stage, ...step } : stage);
    return findNewerFeature({ ...spec, stages }, 2)?.replace(/ needs .*/, "");
  };
  assert.deepEqual([
    featureOf("step", "flatten", {}),
    featureOf("sink", "file", { path: "a", format: "csv" }),
    featureOf("step", "parse", { a: "number", b: "logfmt" }),
    featureOf("step", "split", { field: "a", set: '{"b":"uuid()"}' }),
    featureOf("step", "set", { a: '{"env":"REGION"}', b: "1.5" }),
  ], [
    "the step flatten",
    "the option format of file",
    "the option b: logfmt of parse",
    "the expression uuid()",
    undefined,
  ]);
});

Deno.test("a source that older nodes lack needs all nodes upgraded, or a node of its own", () => {
  const spec = pipelineOf("orders", [["source", "sink"]]);
  const featureOf = (builtin: string, config: Record<string, string>, nodeId = 0) => {
    const source = { ...spec.stages[0]!, builtin, config: new Map(Object.entries(config)) };
    return findNewerFeature({ ...spec, stages: spec.stages.with(0, source), nodeId }, 2);
  };
  assert.match(featureOf("postgres_changes", {}) ?? "", /^the source postgres_changes needs/);
  assert.match(featureOf("kafka", { since: "latest" }) ?? "", /^the option since: latest of kafka/);
  assert.match(featureOf("http", { form: "true" }) ?? "", /^the option form of http/);
  assert.match(featureOf("postgres_changes", {}, 2) ?? "", /without tables or publication/);
  assert.match(featureOf("postgres_changes", { tables: '["a*"]' }, 2) ?? "", /with a pattern/);
  assert.equal(
    featureOf("postgres_changes", { tables: '["a"]' }, 2) ?? featureOf("kafka", { topic: "a" }),
    undefined,
  );
});

Deno.test("what an older node would misread needs all nodes upgraded, also on a node of its own", () => {
  const spec = { ...pipelineOf("orders", [["source", "sink"]]), nodeId: 2 };
  const featureOf = (at: number, builtin: string, config: Record<string, string>) => {
    const stage = { ...spec.stages[at]!, builtin, config: new Map(Object.entries(config)) };
    return findNewerFeature({ ...spec, stages: spec.stages.with(at, stage) }, 3) ?? "";
  };
  assert.match(featureOf(0, "poll", { url: "http://a/?d=${string(1)}" }), /^the option url with/);
  for (const path of ["a.parquet", "a.jsonl.gz", "a.zst"]) {
    assert.match(featureOf(1, "file", { path }), /^the option path with the ending \.\w+ of file/);
  }
  assert.equal(featureOf(1, "file", { path: "a.parquet", format: "jsonl" }), "");
});

Deno.test("nested options and the dead-letter sink count, and nothing in a cluster that has them", () => {
  const spec = pipelineOf("orders", [["source", "step"], ["step", "sink"]]);
  const parse = { builtin: "parse", config: new Map([["a", '{"timestamp":"%F","zone":"UTC"}']]) };
  const parsing = { ...spec, stages: spec.stages.with(1, { ...spec.stages[1]!, ...parse }) };
  assert.match(findNewerFeature(parsing, 2) ?? "", /^the option a.zone of parse needs/);
  assert.equal(findNewerFeature(parsing, 3), undefined);
  const builtIn = { builtin: "file", config: new Map([["path", "${uuid()}"]]) };
  const deadLetter = { ...spec.deadLetter!, builtIn };
  assert.match(findNewerFeature({ ...spec, deadLetter }, 2) ?? "", /in path of file/);
});

Deno.test("dates and null words in parse need feature version 4", () => {
  const spec = pipelineOf("orders", [["source", "step"], ["step", "sink"]]);
  const featureOf = (format: string) => {
    const parse = { ...spec.stages[1]!, builtin: "parse", config: new Map([["a", format]]) };
    return findNewerFeature({ ...spec, stages: spec.stages.with(1, parse) }, 3);
  };
  for (
    const it of ["date", '{"date":"%F"}', '{"decimal":",","nulls":["-"]}', '{"format":"json"}']
  ) {
    assert.match(featureOf(it) ?? "", /of parse needs/, it);
  }
  assert.equal(featureOf('{"decimal":","}') ?? featureOf("logfmt"), undefined);
});

Deno.test("nested JSON, workbooks, lists and the byte order mark need more than 0.5.0", () => {
  const spec = pipelineOf("orders", [["source", "sink"]]);
  const uses = [
    [0, "s3", "items", "data"],
    [0, "s3", "flatten", "true"],
    [0, "s3", "fileColumn", "file"],
    [1, "file", "format", "json"],
    [1, "s3", "format", "xlsx"],
    [1, "stdout", "format", "json"],
    [1, "file", "byteOrderMark", "true"],
  ] as const;
  for (const [at, builtin, option, value] of uses) {
    const stage = { ...spec.stages[at]!, builtin, config: new Map([[option, value]]) };
    const changed = { ...spec, stages: spec.stages.with(at, stage) };
    assert.match(findNewerFeature(changed, 5) ?? "", new RegExp(`${option}.* upgrade them first`));
    assert.equal(findNewerFeature(changed, 6), undefined);
  }
});

Deno.test("the option tls and its new fields need feature version 7", () => {
  const spec = pipelineOf("p", [["source", "step"], ["step", "sink"]]);
  const featureOf = (builtin: string, option: string, value: object, version = 6) => {
    const config = new Map([[option, JSON.stringify(value)]]);
    const id = builtin === "lookup" ? "step" : "sink";
    const stages = spec.stages.map((it) => it.id === id ? { ...it, builtin, config } : it);
    return findNewerFeature({ ...spec, stages }, version)?.replace(/^the option | of .*/g, "");
  };
  const tls = { ca: { file: "ca.pem" } };
  assert.equal(featureOf("http", "tls", tls), "tls");
  assert.equal(featureOf("http", "tls", tls, 7), undefined);
  assert.equal(featureOf("http", "oauth2", { tls }), "oauth2.tls");
  assert.equal(featureOf("lookup", "http", { tls }), "http.tls");
  assert.equal(featureOf("s3", "tls", tls), "tls");
  assert.equal(featureOf("kafka", "tls", tls), undefined);
  assert.equal(featureOf("kafka", "tls", { insecure: true }), "tls.insecure");
  assert.equal(
    featureOf("kafka", "registry", { tls: { serverName: "a" } }),
    "registry.tls.serverName",
  );
});

Deno.test("the steps of feature version 7 need all nodes upgraded, also with a node of their own", () => {
  const spec = pipelineOf("p", [["source", "step"], ["step", "sink"]]);
  const uses = {
    source: ["nats", "redis", "socket"],
    step: ["text", "lookup"],
    sink: ["nats", "redis", "mongodb"],
  };
  for (const [id, names] of Object.entries(uses)) {
    for (const builtin of names) {
      const config = new Map(builtin === "lookup" ? [["http", '{"body":"record.json"}']] : []);
      const stages = spec.stages.map((it) => it.id === id ? { ...it, builtin, config } : it);
      for (const nodeId of [0, 2]) {
        const changed = { ...spec, stages, nodeId };
        assert.match(
          findNewerFeature(changed, 6) ?? "",
          new RegExp(`${builtin} needs this version`),
        );
        assert.equal(findNewerFeature(changed, 7), undefined);
      }
    }
  }
});
