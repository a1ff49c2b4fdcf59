import assert from "node:assert/strict";
import * as fc from "fast-check";
import { PIPELINE_LIMITS } from "../../base/mod.ts";
import { edge, pipeline, stage } from "./fixtures_test.ts";
import type {
  Condition,
  PipelineSpec,
  RoutingRule,
  ServiceSelector,
  Stage,
  StageType,
} from "./spec.ts";
import { validatePipeline } from "./validate.ts";

function errorsOf(spec: PipelineSpec): string[] {
  return validatePipeline(spec).map(({ path, message }) => `${path}: ${message}`);
}

const NAMELESS: ServiceSelector = {
  serviceName: "",
  groupId: "",
  labels: new Map(),
  loadBalance: "round_robin",
};

function rule(rest: Partial<RoutingRule>): RoutingRule {
  return { name: "", condition: undefined, targetStages: [], priority: 0, ...rest };
}

Deno.test("a valid pipeline has no errors", () => {
  assert.deepEqual(errorsOf(pipeline()), []);
  const endpoint = { host: "10.0.0.1", port: 65_535, useTls: false };
  assert.deepEqual(
    errorsOf(pipeline({
      stages: [
        stage("in", "source", {
          routingRules: [
            rule({ name: "a", targetStages: ["out", "mask"], priority: 2 ** 32 - 1 }),
            rule({ name: "b", targetStages: ["out"] }),
          ],
        }),
        stage("mask", "transform", { endpoint, selector: NAMELESS, parallelism: 4_096 }),
        stage("out", "sink"),
      ],
      edges: [edge("mask", "out", { type: "always" }), edge("mask", "out")],
      deadLetter: {
        serviceName: "dead",
        maxRetries: 0,
        initialBackoff: 0,
        maxBackoff: 0,
        endpoint: undefined,
        keep: true,
      },
    })),
    [],
  );
});

Deno.test("all errors are reported together, each with its path", () => {
  const spec = pipeline({
    id: "",
    stages: [
      stage("in", "source", { parallelism: 4_097 }),
      stage("in", "transform", { endpoint: { host: "a b", port: 0, useTls: false } }),
      stage("out", "sink", {
        routingRules: [rule({ name: "x", targetStages: ["in", "nowhere", "nowhere"] })],
      }),
      stage("", "transform"),
    ],
    edges: [edge("in", "in"), edge("in", "away"), edge("", "out"), edge("in", "out")],
    deadLetter: {
      serviceName: "",
      maxRetries: 10_001,
      initialBackoff: 50,
      maxBackoff: 49,
      endpoint: undefined,
      keep: false,
    },
  });
  assert.deepEqual(errorsOf(spec), [
    "config.id: is missing",
    "config.dead_letter.max_retries: must be 0 to 10000, got 10001",
    "config.dead_letter.max_backoff_ms: must be at least initial_backoff_ms (50), got 49",
    `config.stages[1].id: duplicate stage id "in" (also stages[0])`,
    "config.stages[0].parallelism: must be 0 to 4096, got 4097",
    "config.stages[1].endpoint.host: contains white space or a control character",
    "config.stages[1].endpoint.port: must be 1 to 65535, got 0",
    `config.stages[2].routing_rules[0]: sink "out" cannot have outgoing edges`,
    `config.stages[2].routing_rules[0].target_stages[0]: source "in" cannot have incoming edges`,
    `config.stages[2].routing_rules[0].target_stages[1]: unknown stage "nowhere"`,
    `config.stages[2].routing_rules[0].target_stages[2]: duplicate stage "nowhere"`,
    "config.stages[3].id: is missing",
    `config.edges[0].to_stage: connects "in" to itself`,
    `config.edges[1].to_stage: unknown stage "away"`,
    "config.edges[2].from_stage: is missing",
    `config.edges: form a cycle: "in" → "out" → "in"`,
    `config.stages[1]: "in" is not reachable from a source`,
    `config.stages[1]: "in" has no path to a sink`,
    `config.stages[3]: "" is not reachable from a source`,
    `config.stages[3]: "" has no path to a sink`,
  ]);
});

Deno.test("batches, rates and the buffer have limits", () => {
  const limited = (beyond: number) =>
    pipeline({
      stages: [
        stage("in", "source"),
        stage("out", "sink", {
          batch: { maxRecords: 10_000 + beyond, maxWaitMs: 60_000 + beyond },
          maxRecordsPerSecond: 1_000_000 + beyond,
        }),
      ],
      edges: [edge("in", "out")],
      maxBufferedRecords: 1_000_000_000 + beyond,
    });
  assert.deepEqual(errorsOf(limited(0)), []);
  assert.deepEqual(errorsOf(limited(1)), [
    "config.max_buffered_records: must be 0 to 1000000000, got 1000000001",
    "config.stages[1].batch.max_records: must be 0 to 10000, got 10001",
    "config.stages[1].batch.max_wait_ms: must be 0 to 60000, got 60001",
    "config.stages[1].max_records_per_second: must be 0 to 1000000, got 1000001",
  ]);
});

Deno.test("a built-in step needs no service and has no endpoint", () => {
  const withFilter = (rest: Partial<Stage>) =>
    pipeline({
      stages: [
        stage("in", "source", { builtin: "file", selector: NAMELESS }),
        stage("mask", "transform", { builtin: "filter", selector: NAMELESS, ...rest }),
        stage("out", "sink"),
      ],
    });
  // The service name of a source is the source id of its records.
  const missing = "config.stages[0].service_selector.service_name: is missing";
  assert.deepEqual(errorsOf(withFilter({})), [missing]);
  const endpoint = { host: "localhost", port: 1, useTls: false };
  assert.deepEqual(errorsOf(withFilter({ endpoint, builtin: "a\n" })), [
    missing,
    "config.stages[1].builtin: contains a control character",
    `config.stages[1].endpoint: must not be set for the built-in step "a\\n"`,
  ]);
});

Deno.test("each cycle is reported once", () => {
  const names = ["a", "b", "c", "d", "e"];
  const spec = pipeline({
    stages: [
      stage("in", "source"),
      ...names.map((name) => stage(name, "transform")),
      stage("out", "sink"),
    ],
    edges: [
      ...[edge("in", "a"), edge("a", "b"), edge("b", "c"), edge("c", "a"), edge("c", "d")],
      ...[edge("d", "e"), edge("e", "d"), edge("e", "out")],
    ],
  });
  assert.deepEqual(errorsOf(spec), [
    `config.edges: form a cycle: "a" → "b" → "c" → "a"`,
    `config.edges: form a cycle: "d" → "e" → "d"`,
  ]);
});

Deno.test("a pipeline needs a source, a sink, and a path through every stage", () => {
  assert.deepEqual(errorsOf(pipeline({ stages: [], edges: [] })), ["config.stages: is empty"]);
  assert.deepEqual(errorsOf(pipeline({ stages: [stage("t", "transform")], edges: [] })), [
    "config.stages: must include a source",
    "config.stages: must include a sink",
  ]);
  const stages = [...pipeline().stages, stage("lost", "transform"), stage("end", "transform")];
  assert.deepEqual(
    errorsOf(pipeline({ stages, edges: [...pipeline().edges, edge("in", "end")] })),
    [
      `config.stages[3]: "lost" is not reachable from a source`,
      `config.stages[3]: "lost" has no path to a sink`,
      `config.stages[4]: "end" has no path to a sink`,
    ],
  );
});

Deno.test("errors of selectors, rules and names have their paths", () => {
  const endpoint = { host: "h", port: 1, useTls: false };
  const spec = pipeline({
    stages: [
      stage("in", "source", { selector: NAMELESS, endpoint }),
      stage("mask", "transform", { selector: NAMELESS }),
      stage("out", "sink", { name: "a\nb", config: new Map([["", "x"]]) }),
      stage("rules", "source", {
        routingRules: [
          rule({ name: "r", targetStages: ["out"] }),
          rule({ name: "r" }),
          rule({ targetStages: ["rules"], priority: -1 }),
        ],
      }),
    ],
  });
  assert.deepEqual(errorsOf(spec), [
    "config.stages[0].service_selector.service_name: is missing",
    "config.stages[1].service_selector.service_name: is missing",
    "config.stages[2].name: contains a control character",
    `config.stages[2].config[""]: is missing`,
    `config.stages[3].routing_rules[1].name: duplicate rule name "r"`,
    "config.stages[3].routing_rules[1].target_stages: is empty",
    "config.stages[3].routing_rules[2].priority: must be 0 to 4294967295, got -1",
    `config.stages[3].routing_rules[2].target_stages[0]: connects "rules" to itself`,
  ]);
});

Deno.test("nested conditions are checked", () => {
  const bad: Condition = { type: "expression", expression: "record.type" };
  const pattern: Condition = { type: "metadata_match", key: "", pattern: "(" };
  const spec = pipeline({
    edges: [
      edge("in", "mask", { type: "and", conditions: [{ type: "always" }, bad] }),
      edge("mask", "out", { type: "not", condition: pattern }),
    ],
  });
  assert.deepEqual(errorsOf(spec), [
    "config.edges[0].condition.and.conditions[1].expression: must return bool, returns string",
    "config.edges[1].condition.not.condition.metadata_match.key: is missing",
    "config.edges[1].condition.not.condition.metadata_match.pattern: does not compile: " +
    "error parsing regexp: missing closing ): `(`",
  ]);
});

function chain(length: number): PipelineSpec {
  const ids = Array.from({ length }, (_, i) => `s${i}`);
  const type = (i: number): StageType => {
    return i === 0 ? "source" : i === length - 1 ? "sink" : "transform";
  };
  return pipeline({
    stages: ids.map((id, i) => stage(id, type(i))),
    edges: ids.slice(1).map((id, i) => edge(`s${i}`, id)),
  });
}

Deno.test("the number of stages, edges and rules is limited", () => {
  const { stages, edges, rules } = PIPELINE_LIMITS;
  assert.deepEqual(errorsOf(chain(stages)), []);
  assert.deepEqual(
    errorsOf(chain(10_000)),
    ["config.stages: has 10000 entries, the limit is 1000"],
  );
  const many = (count: number) => Array.from({ length: count }, () => edge("in", "out"));
  const two = [stage("in", "source"), stage("out", "sink")];
  assert.deepEqual(errorsOf(pipeline({ stages: two, edges: many(edges) })), []);
  assert.equal(errorsOf(pipeline({ stages: two, edges: many(edges + 1) })).length, 1);
  const ruled = (count: number) => {
    const routingRules = Array.from({ length: count }, () => rule({ targetStages: ["out"] }));
    return pipeline({ stages: [stage("in", "source", { routingRules }), two[1]!], edges: [] });
  };
  assert.deepEqual(errorsOf(ruled(rules)), []);
  assert.deepEqual(errorsOf(ruled(rules + 1)), [
    "config.stages: have 10001 routing rules, the limit is 10000",
  ]);
});

Deno.test("the total length of all expressions is limited", () => {
  const { expressionLength, expressionsLength } = PIPELINE_LIMITS;
  const long = (length: number): Condition => {
    const expression = `record.type == "`;
    return { type: "expression", expression: `${expression.padEnd(length - 1, "x")}"` };
  };
  const conditions = Array.from(
    { length: expressionsLength / expressionLength },
    () => long(expressionLength),
  );
  const errorsWith = (conditions: Condition[]) =>
    errorsOf(
      pipeline({ edges: [edge("in", "mask", { type: "or", conditions }), edge("mask", "out")] }),
    );
  assert.deepEqual(errorsWith(conditions), []);
  assert.deepEqual(errorsWith([...conditions, { type: "expression", expression: "1" }]), [
    "config.edges[0].condition.or.conditions[16].expression: exceeds the limit of 65536 " +
    "characters for all expressions",
  ]);
});

Deno.test("the depth and number of conditions are limited", () => {
  const { conditionDepth, conditions } = PIPELINE_LIMITS;
  const nested = (depth: number): Condition => {
    let condition: Condition = { type: "always" };
    for (let i = 1; i < depth; i++) condition = { type: "not", condition };
    return condition;
  };
  const errorsWith = (condition: Condition) => {
    return errorsOf(pipeline({ edges: [edge("in", "mask", condition), edge("mask", "out")] }));
  };
  assert.deepEqual(errorsWith(nested(conditionDepth)), []);
  assert.match(
    errorsWith(nested(conditionDepth + 1))[0] ?? "",
    /: is nested more than 32 levels deep$/,
  );
  assert.equal(errorsWith(nested(100_000)).length, 1);
  const wide = (count: number): Condition => {
    return { type: "or", conditions: Array.from({ length: count }, () => ({ type: "always" })) };
  };
  assert.deepEqual(errorsWith(wide(conditions - 1)), []);
  assert.deepEqual(errorsWith(wide(conditions)), ["config: has more than 1000 conditions"]);
  assert.deepEqual(errorsWith(wide(100_000)), ["config: has more than 1000 conditions"]);
});

Deno.test("the number of listed errors is limited, and the others are counted", () => {
  const spec = pipeline({ edges: Array.from({ length: 5_000 }, () => edge("x", "y")) });
  const found = errorsOf(spec);
  assert.equal(found.length, PIPELINE_LIMITS.errors + 1);
  assert.match(found.at(-1) ?? "", /^config: has \d+ more errors$/);
});

const ids = fc.constantFrom(
  "",
  "a",
  "b",
  "c",
  "d",
  "\u0000",
  "\ud800",
  "x".repeat(300),
  "__proto__",
);
const { condition } = fc.letrec<{ condition: Condition }>((tie) => ({
  condition: fc.oneof(
    { depthSize: "small" },
    fc.constant<Condition>({ type: "always" }),
    fc.record({ type: fc.constant("record_type" as const), recordType: fc.string() }),
    fc.record({
      type: fc.constant("metadata_match" as const),
      key: ids,
      pattern: fc.oneof(fc.string(), fc.constantFrom("(a+)+$", "(", "a{999}", "\\")),
    }),
    fc.record({
      type: fc.constant("expression" as const),
      expression: fc.oneof(
        fc.string(),
        fc.constantFrom("record.type == 'a'", "record.", "record.json.all(x, x)", "((("),
      ),
    }),
    fc.record({
      type: fc.constantFrom("and" as const, "or" as const),
      conditions: fc.array(tie("condition"), { maxLength: 3 }),
    }),
    fc.record({ type: fc.constant("not" as const), condition: tie("condition") }),
  ),
}));

const texts = fc.dictionary(ids, fc.string()).map((object) => new Map(Object.entries(object)));
const optional = <T>(value: fc.Arbitrary<T>) => fc.option(value, { nil: undefined });
const endpoints = fc.record({ host: ids, port: fc.integer(), useTls: fc.boolean() });

const specs: fc.Arbitrary<PipelineSpec> = fc.record({
  id: ids,
  name: fc.string(),
  description: fc.string(),
  stages: fc.array(fc.record({
    id: ids,
    name: ids,
    stageType: fc.constantFrom("source" as const, "transform" as const, "sink" as const),
    selector: fc.record({
      serviceName: ids,
      groupId: ids,
      labels: texts,
      loadBalance: fc.constant("round_robin" as const),
    }),
    routingRules: fc.array(
      fc.record({
        name: ids,
        condition: optional(condition),
        targetStages: fc.array(ids),
        priority: fc.integer(),
      }),
      { maxLength: 3 },
    ),
    parallelism: fc.double(),
    config: texts,
    endpoint: optional(endpoints),
    builtin: ids,
    ordering: fc.constant("partition" as const),
    batch: fc.record({ maxRecords: fc.double(), maxWaitMs: fc.double() }),
    maxRecordsPerSecond: fc.double(),
  })),
  edges: fc.array(fc.record({ fromStage: ids, toStage: ids, condition: optional(condition) })),
  enabled: fc.boolean(),
  metadata: texts,
  deadLetter: optional(fc.record({
    serviceName: ids,
    maxRetries: fc.double(),
    initialBackoff: fc.double(),
    maxBackoff: fc.double(),
    endpoint: optional(endpoints),
    keep: fc.boolean(),
  })),
  maxBufferedRecords: fc.double(),
  nodeId: fc.double(),
  whenFull: fc.constant("pause" as const),
});

Deno.test("validation never throws", async () => {
  await fc.assert(
    fc.property(specs, (spec) => {
      for (const { path, message } of validatePipeline(spec)) {
        assert.match(path, /^config\b/);
        assert.notEqual(message, "");
      }
    }),
    { numRuns: 300 },
  );
});
