import assert from "node:assert/strict";
import { MANIFEST_LIMITS, PIPELINE_LIMITS } from "../../base/mod.ts";
import { MANIFEST_STEPS } from "../../engine/catalog/mod.ts";
import { loadManifests } from "./load.ts";
import { formatManifestError } from "./manifest_error.ts";

const service = (kind: string, name: string, spec = "") =>
  `apiVersion: conveyor.etl/v1
kind: ${kind}
metadata: {name: ${name}}
spec:
  grpc: {endpoint: "${name}:7001"}
${spec}`;

const pipeline = (spec: string, name = "clean") =>
  `apiVersion: conveyor.etl/v1
kind: Pipeline
metadata:
  name: ${name}
spec:
${spec}`;

const SERVICES = [
  service("Source", "orders"),
  service("Transform", "only-paid"),
  service("Transform", "mask"),
  service("Sink", "warehouse"),
  service("Sink", "rejected"),
].join("---\n");

const CHAIN = `  source: orders
  steps: [only-paid, mask]
  sink: warehouse
`;

const load = (...contents: string[]) =>
  loadManifests(
    contents.map((content, i) => ({ name: `${"abc"[i]}.yaml`, content })),
    MANIFEST_STEPS,
  );

const errorsOf = (...contents: string[]) => load(...contents).errors.map(formatManifestError);

Deno.test("apiVersion conveyor.router/v1 means the same as conveyor.etl/v1", () => {
  const older = (manifest: string) => manifest.replaceAll("conveyor.etl/v1", "conveyor.router/v1");
  const mixed = load(older(SERVICES), pipeline(CHAIN));
  assert.deepEqual(mixed.errors, []);
  assert.deepEqual(load(SERVICES, older(pipeline(CHAIN))), mixed);
});

Deno.test("a pipeline is a chain of its source, steps and sink", () => {
  const { pipelines, errors, counts } = load(SERVICES, pipeline(CHAIN));
  assert.deepEqual(errors, []);
  assert.deepEqual(counts, { Source: 1, Transform: 2, Sink: 2, Pipeline: 1, Job: 0 });
  const [{ spec, location } = assert.fail()] = pipelines;
  assert.deepEqual(location, { file: "b.yaml", line: 1 });
  assert.deepEqual([spec.id, spec.name, spec.enabled, spec.deadLetter], [
    "clean",
    "clean",
    true,
    undefined,
  ]);
  assert.deepEqual(
    spec.stages.map(({ id, stageType, selector, endpoint }) =>
      `${stageType} ${id} = ${selector.serviceName} at ${endpoint?.host}:${endpoint?.port}`
    ),
    [
      "source orders = orders at orders:7001",
      "transform only-paid = only-paid at only-paid:7001",
      "transform mask = mask at mask:7001",
      "sink warehouse = warehouse at warehouse:7001",
    ],
  );
  assert.deepEqual(spec.edges.map(({ fromStage, toStage }) => [fromStage, toStage]), [
    ["orders", "only-paid"],
    ["only-paid", "mask"],
    ["mask", "warehouse"],
  ]);
});

Deno.test("a pipeline without steps, and a disabled pipeline", () => {
  const { pipelines } = load(
    SERVICES,
    pipeline("  source: orders\n  sink: warehouse\n  enabled: false"),
  );
  assert.deepEqual(pipelines[0]?.spec.edges.length, 1);
  assert.equal(pipelines[0]?.spec.enabled, false);
});

Deno.test("the dead-letter sink has an address and default retries", () => {
  const { pipelines } = load(SERVICES, pipeline(`${CHAIN}  dlq: {sink: rejected}`));
  assert.deepEqual(pipelines[0]?.spec.deadLetter, {
    serviceName: "rejected",
    maxRetries: 3,
    initialBackoff: 100,
    maxBackoff: 30_000,
    endpoint: { host: "rejected", port: 7001, useTls: false },
    keep: false,
  });
  const off = load(SERVICES, pipeline(`${CHAIN}  dlq: {enabled: false, sink: rejected}`));
  assert.equal(off.pipelines[0]?.spec.deadLetter, undefined);
});

Deno.test("the dead-letter sink can be built in, and its options are checked", () => {
  const ofSink = (sink: string) => load(SERVICES, pipeline(`${CHAIN}  dlq: {sink: ${sink}}`));
  const { serviceName, builtIn } = ofSink("{file: bad.jsonl}").pipelines[0]?.spec.deadLetter ?? {};
  assert.deepEqual([serviceName, builtIn?.builtin], ["file", "file"]);
  assert.deepEqual([...builtIn?.config ?? []], [["path", "bad.jsonl"]]);
  const [error] = ofSink("{file: {path: bad.jsonl, rotat: 1}}").errors;
  assert.equal(error?.path, "spec.dlq.sink.file.rotat");
});

Deno.test("retries can be set without a dead-letter sink", () => {
  const retryOf = (spec: string) => load(SERVICES, pipeline(CHAIN + spec)).pipelines[0]?.spec;
  const stored = { serviceName: "", endpoint: undefined, keep: false };
  assert.deepEqual(retryOf("  retry: {backoff: 5ms}")?.deadLetter, {
    ...stored,
    ...{ maxRetries: 3, initialBackoff: 5, maxBackoff: 10_000 },
  });
  const both = "  retry: {maxRetries: 0, maxBackoff: 200ms}\n  dlq: {sink: rejected, keep: true}";
  assert.deepEqual(retryOf(both)?.deadLetter, {
    serviceName: "rejected",
    endpoint: { host: "rejected", port: 7001, useTls: false },
    keep: true,
    ...{ maxRetries: 0, initialBackoff: 100, maxBackoff: 200 },
  });
});

Deno.test("stages have options for batches, order, parallelism and rate, pipelines for the buffer", () => {
  const options = `  parallelism: 8
  ordering: none
  batch: {maxRecords: 10000, maxWait: 60000ms}
  maxRecordsPerSecond: 1000000
`;
  const yaml = [
    service("Source", "orders", "  parallelism: 4096\n"),
    service("Transform", "mask", options),
    service("Sink", "warehouse", "  batch: {maxWait: 5ms}\n"),
    pipeline(
      "  source: orders\n  steps: [mask]\n  sink: warehouse\n" +
        "  maxBufferedRecords: 1000000000\n  whenFull: dead_letter",
    ),
  ].join("---\n");
  const { pipelines: [{ spec } = assert.fail()] } = load(yaml);
  assert.deepEqual([spec.maxBufferedRecords, spec.whenFull], [1_000_000_000, "dead_letter"]);
  assert.deepEqual(
    spec.stages.map(({ parallelism, ordering, batch, maxRecordsPerSecond }) => {
      return [parallelism, ordering, batch.maxRecords, batch.maxWaitMs, maxRecordsPerSecond];
    }),
    [
      [4_096, "partition", 0, 0, 0],
      [8, "none", 10_000, 60_000, 1_000_000],
      [0, "partition", 0, 5, 0],
    ],
  );
});

Deno.test("a pipeline has several sources, branches with conditions, and options for each step", () => {
  const yaml = pipeline(`  sources:
  - { id: web, file: web.jsonl }
  - service: shop
  steps:
  - filter: record.json.id > 0
    parallelism: 4
    batch: { maxRecords: 100 }
  - service: { name: mask, group: eu, labels: { zone: a }, loadBalance: least_connections }
    config: { fields: [email] }
    ordering: none
  sinks:
  - warehouse
  - { id: all, from: [filter, mask], file: all.jsonl }
  - { id: large, when: record.json.net > 1000, file: large.jsonl, maxRecordsPerSecond: 5 }
`);
  const { pipelines, errors } = load(`${SERVICES}---\n${yaml}`);
  assert.deepEqual(errors, []);
  const [{ spec } = assert.fail()] = pipelines;
  assert.deepEqual(
    spec.stages.map(({ id, selector, builtin }) => [id, selector.serviceName, builtin]),
    [
      ["web", "clean/web", "file"],
      ["shop", "shop", ""],
      ["filter", "", "filter"],
      ["mask", "mask", ""],
      ["warehouse", "warehouse", ""],
      ["all", "", "file"],
      ["large", "", "file"],
    ],
  );
  assert.deepEqual(
    spec.edges.map(({ fromStage, toStage, condition }) => {
      const when = condition?.type === "expression" ? ` if ${condition.expression}` : "";
      return `${fromStage} → ${toStage}${when}`;
    }),
    [
      ...["web → filter", "shop → filter", "filter → mask", "mask → warehouse"],
      ...["filter → all", "mask → all", "mask → large if record.json.net > 1000"],
    ],
  );
  const [, , filter, mask, , , large] = spec.stages;
  assert.deepEqual([filter?.parallelism, filter?.batch.maxRecords], [4, 100]);
  assert.deepEqual([mask?.ordering, mask?.selector.loadBalance], ["none", "least_connections"]);
  assert.deepEqual([mask?.selector.groupId, mask?.config.get("fields")], ["eu", '["email"]']);
  assert.equal(large?.maxRecordsPerSecond, 5);
});

Deno.test("built-in steps, registered services and pushing sources can have manifests of their own", () => {
  const definition = (kind: string, name: string, spec: string) =>
    `apiVersion: conveyor.etl/v1\nkind: ${kind}\nmetadata: {name: ${name}}\nspec: ${spec}\n`;
  const { pipelines, errors } = load([
    definition("Source", "shop", "{}"),
    definition("Transform", "paid", "{ filter: record.json.paid, parallelism: 3 }"),
    definition("Transform", "hide", "{ service: mask, config: { keep: 4 } }"),
    definition("Sink", "out", "{ file: out.jsonl }"),
    pipeline("  source: shop\n  steps: [{ ref: paid, parallelism: 5 }, hide]\n  sink: out\n"),
    pipeline("  source: shop\n  steps: [paid]\n  sink: out", "other"),
  ].join("---\n"));
  assert.deepEqual(errors, []);
  assert.deepEqual(
    pipelines.map(({ spec }) =>
      spec.stages.map(({ id, selector, builtin, parallelism, endpoint }) =>
        [id, selector.serviceName, builtin, parallelism, endpoint].join(" ").trim()
      )
    ),
    [
      ["shop shop  0", "paid  filter 5", "hide mask  0", "out  file 0"],
      ["shop shop  0", "paid  filter 3", "out  file 0"],
    ],
  );
});

Deno.test("steps that are not in the manifests come from pipelines of the server, if they agree", () => {
  const [{ spec } = assert.fail()] = load(SERVICES, pipeline(CHAIN)).pipelines;
  const withServed = (yaml: string, ...served: (typeof spec)[]) =>
    loadManifests([{ name: "a.yaml", content: yaml }], MANIFEST_STEPS, served);
  const yaml = pipeline("  source: { file: a.jsonl }\n  steps: [mask]\n  sink: warehouse", "new");
  const { pipelines: [found = assert.fail()], errors } = withServed(yaml, spec);
  assert.deepEqual(errors, []);
  assert.deepEqual(found.spec.stages[1], spec.stages[2]);

  const stages = spec.stages.map((stage) => ({ ...stage, config: new Map([["a", "b"]]) }));
  const other = { ...spec, id: "other", name: "other", stages };
  assert.deepEqual(withServed(yaml, spec, other).errors.map(formatManifestError), [
    "a.yaml:7: spec.steps[0]: Transform mask is not the same in the pipelines clean and other",
    "a.yaml:8: spec.sink: Sink warehouse is not the same in the pipelines clean and other",
  ]);
  assert.equal(withServed(yaml, { ...spec, id: "eu/clean" }).errors[0]?.isUnknownStep, true);

  // Automatic names such as `filter` are no names that others can use.
  const inline = load(
    pipeline("  source: { file: a }\n  steps: [{ filter: 'true' }]\n  sink: { file: b }"),
  );
  const automatic = pipeline(
    "  source: { file: a.jsonl }\n  steps: [filter]\n  sink: { file: c }",
    "new",
  );
  assert.equal(withServed(automatic, inline.pipelines[0]?.spec ?? assert.fail()).errors.length, 1);
});

Deno.test("references are resolved within the namespace, which is part of the pipeline id", () => {
  const elsewhere = `${SERVICES}---\n${pipeline(CHAIN)}`.replaceAll(
    /(name: [a-z-]+)/g,
    "$1, namespace: eu",
  ).replace("name: clean, namespace: eu", "name: clean\n  namespace: eu");
  assert.deepEqual(load(elsewhere).pipelines.map(({ spec }) => spec.id), ["eu/clean"]);
  assert.deepEqual(load(elsewhere, `${SERVICES}---\n${pipeline(CHAIN)}`).errors, []);
  assert.match(
    errorsOf(elsewhere, pipeline(CHAIN))[0] ?? "",
    /^b\.yaml:6: spec\.source: Source orders not found in namespace default; it is in namespace eu$/,
  );
});

Deno.test("labels and annotations become the metadata of the pipeline", () => {
  const yaml = pipeline(CHAIN).replace(
    "  name: clean",
    "  name: clean\n  labels: {team: a}\n  annotations: {description: Paid orders, owner: b, team: a}",
  );
  const [{ spec } = assert.fail()] = load(SERVICES, yaml).pipelines;
  assert.equal(spec.description, "Paid orders");
  assert.deepEqual([...spec.metadata], [["team", "a"], ["owner", "b"]]);
  assert.deepEqual(errorsOf(SERVICES, yaml.replace("team: a}\nspec", "team: z}\nspec")), [
    "b.yaml:6: metadata.annotations.team: conflicts with the label of the same name",
  ]);
});

Deno.test("config values that are not strings are encoded as JSON", () => {
  const spec = `  config:
    field: email
    "07": "007"
    keep: 4
    ratio: 0.5
    strict: true
    nothing:
    fields: [name, {path: a.b}]
`;
  const yaml = SERVICES.replace(
    /(kind: Transform\nmetadata: {name: mask}[^]*?7001"}\n)/,
    `$1${spec}`,
  );
  const [{ spec: compiled } = assert.fail()] = load(yaml, pipeline(CHAIN)).pipelines;
  assert.deepEqual(Object.fromEntries(compiled.stages[2]?.config ?? []), {
    field: "email",
    "07": "007",
    keep: "4",
    ratio: "0.5",
    strict: "true",
    nothing: "null",
    fields: '["name",{"path":"a.b"}]',
  });
});

Deno.test("tls accepts true, false and a map", () => {
  const of = (tls: string) => {
    const yaml = SERVICES.replace('"orders:7001"', `"orders:7001", tls: ${tls}`);
    const loaded = load(yaml, pipeline(CHAIN));
    return loaded.pipelines[0]?.spec.stages[0]?.endpoint?.useTls ??
      loaded.errors.map(formatManifestError);
  };
  assert.deepEqual(["true", "false", "{ca: /tls/ca.pem}", "{enabled: false}"].map(of), [
    true,
    false,
    true,
    false,
  ]);
  assert.deepEqual(of("maybe"), [
    'a.yaml:5: spec.grpc.tls: must be true, false, or a map, got "maybe"',
  ]);
});

const INVALID_MANIFESTS: Readonly<
  Record<string, readonly [yaml: string, errors: readonly string[]]>
> = {
  "invalid YAML": ["kind: [", [
    "a.yaml:1: invalid YAML: Flow sequence in block collection must be sufficiently indented and end with a ]",
  ]],
  "an item with the wrong indentation": ["steps:\n    - a: 1\n   - b: 2", [
    "a.yaml:3: invalid YAML: wrong indentation; items of a list or map start at the same column",
  ]],
  "a key with the wrong indentation": ["a: 1\n  b: 2", [
    "a.yaml:2: invalid YAML: wrong indentation; items of a list or map start at the same column",
  ]],
  "a colon in a value": ["when: record.key == 'a: b'", [
    'a.yaml:1: invalid YAML: a value contains ": " or " ? "; put it in quotes',
  ]],
  "an exclamation mark in front of a value": ["when: !record.json.a", [
    "a.yaml:1: invalid YAML: a value begins with !; put it in quotes",
  ]],
  "a question mark in a value": ["set: { a: record.json.a ? 1 : 2 }", [
    'a.yaml:1: invalid YAML: a value contains ": " or " ? "; put it in quotes',
  ]],
  "a tab": ["kind:\n\tPipeline", [
    "a.yaml:2: invalid YAML: Tabs are not allowed as indentation",
  ]],
  "an undefined alias": ["a: *b", [
    "a.yaml:1: invalid YAML: a value begins with *; put it in quotes",
  ]],
  "not a map": ["- a", [
    'a.yaml:1: must be a map with apiVersion, kind, metadata and spec, got ["a"]',
  ]],
  "missing kind": ["\nmetadata: {}", [
    "a.yaml:2: kind: is missing; must be one of Source, Transform, Sink, Pipeline, Job",
    "a.yaml:2: apiVersion: is missing; must be conveyor.etl/v1 or conveyor.router/v1",
  ]],
  "unknown kind": ["apiVersion: conveyor.etl/v1\nkind: Pipelines", [
    'a.yaml:2: kind: must be one of Source, Transform, Sink, Pipeline, Job, got "Pipelines"; did you mean Pipeline?',
  ]],
  "unknown version": ["apiVersion: v2\nkind: Deployment", [
    'a.yaml:1: apiVersion: must be conveyor.etl/v1 or conveyor.router/v1, got "v2"',
    'a.yaml:2: kind: must be one of Source, Transform, Sink, Pipeline, Job, got "Deployment"',
  ]],
  "several errors": [
    `apiVersion: conveyor.etl/v2
kind: Source
metadata:
  name: a/b
  nmespace: x
  labels: {a: 1}
spec:
  grpc:
    endpoint: nowhere
    proto: 5
  confg: {}
`,
    [
      'a.yaml:1: apiVersion: must be conveyor.etl/v1 or conveyor.router/v1, got "conveyor.etl/v2"',
      'a.yaml:4: metadata.name: must be 1 to 256 bytes without spaces, slashes or control characters, got "a/b"',
      "a.yaml:5: metadata.nmespace: unknown key; did you mean namespace?",
      "a.yaml:6: metadata.labels.a: must be a string, got 1",
      'a.yaml:9: spec.grpc.endpoint: must be host:port, such as kafka-source:7001 or [::1]:7001, got "nowhere"',
      "a.yaml:10: spec.grpc.proto: must be a string, got 5",
      "a.yaml:11: spec.confg: unknown key; did you mean config?",
    ],
  ],
  "missing fields": ["apiVersion: conveyor.etl/v1\nkind: Sink\nspec: {grpc: {}}", [
    "a.yaml:1: metadata: is missing",
    "a.yaml:3: spec.grpc.endpoint: is missing",
  ]],
  "a duplicate key": [`${SERVICES}${"kind: Sink\n"}`, [
    "a.yaml:30: kind: duplicate key",
  ]],
  "a duplicate key and another error": [
    "apiVersion: conveyor.etl/v1\nkind: Sink\nmetadata: {name: a, name: b}\nspec: {grpc: {}}",
    [
      "a.yaml:3: metadata.name: duplicate key",
      "a.yaml:4: spec.grpc.endpoint: is missing",
    ],
  ],
  "invalid keys": ["__proto__: {}\n? [a]\n: b", [
    "a.yaml:1: __proto__: is not a valid key",
    "a.yaml:2: keys must be strings",
  ]],
  "inexact numbers": [
    service("Sink", "s", "  config: {n: 12345678901234567890, o: [.inf]}"),
    [
      "a.yaml:6: spec.config.n: contains a number that JSON cannot represent exactly (12345678901234567000); quote it",
      "a.yaml:6: spec.config.o: contains a number that JSON cannot represent exactly (Infinity); quote it",
    ],
  ],
  "stage options out of range": [
    service(
      "Sink",
      "s",
      "  parallelism: 4097\n  ordering: key\n  batch: {maxRecords: 10001, maxWait: 60001ms}\n" +
        "  maxRecordsPerSecond: 1000001",
    ),
    [
      "a.yaml:6: spec.parallelism: must be an integer from 0 to 4096, got 4097",
      'a.yaml:7: spec.ordering: must be partition or none, got "key"',
      "a.yaml:8: spec.batch.maxRecords: must be an integer from 0 to 10000, got 10001",
      'a.yaml:8: spec.batch.maxWait: must be a time with its unit, from 0s to 1m, got "60001ms"',
      "a.yaml:9: spec.maxRecordsPerSecond: must be an integer from 0 to 1000000, got 1000001",
    ],
  ],
  "options of other kinds": [service("Source", "s", "  ordering: none"), [
    "a.yaml:6: spec.ordering: is not supported here",
  ]],
  "a duplicate name": [`${SERVICES}---\n${service("Sink", "warehouse")}`, [
    "a.yaml:33: metadata.name: duplicate Sink warehouse in namespace default (also a.yaml:21)",
  ]],
};

for (const [what, [yaml, expected]] of Object.entries(INVALID_MANIFESTS)) {
  Deno.test(`manifest errors: ${what}`, () => assert.deepEqual(errorsOf(yaml), expected));
}

const INVALID_PIPELINES: Readonly<
  Record<string, readonly [spec: string, errors: readonly string[]]>
> = {
  "missing fields": ["  {}", [
    "b.yaml:6: spec.source: is missing",
    "b.yaml:6: spec.sink: is missing",
  ]],
  "unknown references": [
    "  source: order\n  steps: [msk, warehouse]\n  sink: orders\n  dlq: {sink: nope}",
    [
      "b.yaml:6: spec.source: Source order not found in namespace default; did you mean orders?",
      "b.yaml:7: spec.steps[0]: Transform msk not found in namespace default; did you mean mask?",
      "b.yaml:7: spec.steps[1]: Transform warehouse not found in namespace default; warehouse is a Sink",
      "b.yaml:8: spec.sink: Sink orders not found in namespace default; orders is a Source",
      "b.yaml:9: spec.dlq.sink: Sink nope not found in namespace default",
    ],
  ],
  "a built-in step without options": ["  source: orders\n  sink: stdout", [
    "b.yaml:7: spec.sink: Sink stdout not found in namespace default; write the built-in step as " +
    "{ stdout: {} }, with its options",
  ]],
  "a duplicate step": ["  source: orders\n  steps:\n  - mask\n  - mask\n  sink: warehouse", [
    "b.yaml:9: spec.steps[1]: duplicate stage mask (also spec.steps[0]); give one of them an id",
  ]],
  "branches and options": [
    `  sources: [{ file: a.jsonl }]
  steps:
  - { filter: "true", paralelism: 4 }
  - { filter: "true", set: { a: 1 } }
  - { parallelism: 4 }
  - { service: mask, ref: mask }
  - { ref: mask, config: { a: 1 } }
  sink: warehouse
  sinks: [warehouse]`,
    [
      "b.yaml:8: spec.steps[0].paralelism: unknown key; did you mean parallelism?",
      "b.yaml:9: spec.steps[1]: has several steps (filter, set); write each as an item of its own",
      "b.yaml:10: spec.steps[2]: must name a built-in step, a service or a ref",
      "b.yaml:11: spec.steps[3]: has service and ref; use only one",
      "b.yaml:12: spec.steps[4]: has config, which belongs into the manifest that ref names",
    ],
  ],
  "options that are not indented": ["  source: { file: , path: a }\n  sink: warehouse", [
    "b.yaml:6: spec.source: has path beside file; indent options below their step",
  ]],
  "conflicting keys": ["  source: orders\n  sink: warehouse\n  sinks: [warehouse]", [
    "b.yaml:8: spec.sinks: conflicts with spec.sink; use only one of them",
  ]],
  "sources without id, and unknown inputs": [
    "  sources: [{ file: a.jsonl }, { file: b.jsonl }]\n  steps: [mask]\n  sinks: [{ ref: warehouse, from: msk }]",
    [
      "b.yaml:6: spec.sources[1]: needs an id, under which its offsets are stored; only one source can be without, and has the id source",
      'b.yaml:8: spec.sinks[0].from: unknown step "msk"; did you mean mask?',
    ],
  ],
  "an invalid condition, and a step without a way to a sink": [
    "  source: orders\n  steps: [mask]\n  sinks: [{ ref: warehouse, from: orders, when: record.jsn }]",
    [
      'b.yaml:7: spec.steps[0]: "mask" has no path to a sink',
      "b.yaml:8: spec.sinks[0].when: does not type-check: No such key: jsn (at character 8); record has " +
      "source_id, partition, sequence_number, type, key, payload, metadata, event_time, json",
    ],
  ],
  "a cycle": [
    `  source: orders
  steps: [{ ref: only-paid, from: [orders, mask] }, mask]
  sink: warehouse`,
    ['b.yaml:7: spec.steps: form a cycle: "only-paid" → "mask" → "only-paid"'],
  ],
  "wrong types": ["  source: [orders]\n  steps: mask\n  sink: 5\n  enabled: yes", [
    'b.yaml:6: spec.source: must be the name of a step, or a map, got ["orders"]',
    'b.yaml:7: spec.steps: must be a list, got "mask"',
    "b.yaml:8: spec.sink: must be the name of a step, or a map, got 5",
    'b.yaml:9: spec.enabled: must be true or false, got "yes"',
  ]],
  "retries out of range": [
    `${CHAIN}  dlq:
    sink: rejected
    maxRetries: -1
    retryBackoff: 86400001ms
    maxRetryBackoff: 1.5`,
    [
      "b.yaml:11: spec.dlq.maxRetries: must be an integer from 0 to 10000, got -1",
      'b.yaml:12: spec.dlq.retryBackoff: must be a time with its unit, from 0s to 1d, got "86400001ms"',
      "b.yaml:13: spec.dlq.maxRetryBackoff: must be a time with its unit, from 0s to 1d, got 1.5",
    ],
  ],
  "an initial backoff above its maximum": [
    `${CHAIN}  retry: {backoff: 20000ms}`,
    ["b.yaml:9: spec.retry.backoff: must be at most maxBackoff (10s), got 20s"],
  ],
  "retries in dlq and retry": [
    `${CHAIN}  retry: {maxRetries: 5}\n  dlq: {sink: rejected, maxRetries: 3, retryBackoffMs: 1}`,
    [
      "b.yaml:10: spec.dlq.maxRetries: conflicts with spec.retry; set it only there",
      "b.yaml:10: spec.dlq.retryBackoff: conflicts with spec.retry; set it only there",
    ],
  ],
  "a buffer out of range": [`${CHAIN}  maxBufferedRecords: 1000000001\n  whenFull: drop`, [
    "b.yaml:9: spec.maxBufferedRecords: must be an integer from 0 to 1000000000, got 1000000001",
    'b.yaml:10: spec.whenFull: must be pause or dead_letter, got "drop"',
  ]],
  "a backoff above its maximum": [`${CHAIN}  dlq: {sink: rejected, retryBackoffMs: 40000}`, [
    "b.yaml:9: spec.dlq.retryBackoff: must be at most maxRetryBackoff (30s), got 40s",
  ]],
};

for (const [what, [spec, expected]] of Object.entries(INVALID_PIPELINES)) {
  Deno.test(`pipeline errors: ${what}`, () => {
    assert.deepEqual(errorsOf(SERVICES, pipeline(spec)), expected);
  });
}

Deno.test("a reference to an invalid manifest is not reported as missing", () => {
  const yaml = SERVICES.replace('"orders:7001"', "nowhere");
  assert.deepEqual(errorsOf(yaml, pipeline(CHAIN)).length, 1);
});

Deno.test("the expansion of aliases is limited", () => {
  const { aliasedValues } = MANIFEST_LIMITS;
  const serviceWithAliases = (aliases: number) =>
    service(
      "Sink",
      "s",
      `  config:\n    a: &a x\n    b: [${Array(aliases).fill("*a").join(", ")}]`,
    );
  assert.deepEqual(errorsOf(serviceWithAliases(aliasedValues)), []);
  assert.deepEqual(errorsOf(serviceWithAliases(aliasedValues + 1)), [
    `a.yaml:1: aliases expand to more than ${aliasedValues} values`,
  ]);
  const laughs = Array.from(
    { length: 12 },
    (_, i) => `a${i}: &a${i} [${Array(9).fill(i === 0 ? "lol" : `*a${i - 1}`).join(",")}]`,
  );
  assert.deepEqual(errorsOf(laughs.join("\n")), [
    `a.yaml:1: aliases expand to more than ${aliasedValues} values`,
  ]);
});

Deno.test("the nesting depth is limited", () => {
  const nested = (depth: number) =>
    service("Sink", "s", `  config: {a: ${"[".repeat(depth)}${"]".repeat(depth)}}`);
  const bound = `exceeds the limit of ${MANIFEST_LIMITS.depth} nested levels`;
  // The document, `spec`, `config` and `a` are levels, too.
  assert.deepEqual(errorsOf(nested(MANIFEST_LIMITS.depth - 3)), []);
  assert.match(errorsOf(nested(MANIFEST_LIMITS.depth - 2)).join(), new RegExp(bound));
  for (const open of ["[", "{a: ", "- "]) {
    assert.deepEqual(errorsOf(open.repeat(10_000)), [`a.yaml:1: ${bound}`], open);
  }
});

Deno.test("the number of documents is limited", () => {
  const yaml = (count: number) => "---\n1\n".repeat(count);
  const limitErrors = (errors: readonly string[]) =>
    errors.filter((error) => /exceeds the limit/.test(error));
  assert.deepEqual(limitErrors(errorsOf(yaml(MANIFEST_LIMITS.documents))), []);
  assert.deepEqual(limitErrors(errorsOf(yaml(MANIFEST_LIMITS.documents), yaml(1))), [
    `b.yaml:1: exceeds the limit of ${MANIFEST_LIMITS.documents} documents in all files`,
  ]);
});

Deno.test("the check for duplicate keys takes linear time", () => {
  const keys = Array.from({ length: 50_000 }, (_, i) => `    k${i}: 1`).join("\n");
  assert.deepEqual(errorsOf(service("Sink", "s", `  config:\n${keys}`)), []);
});

Deno.test("errors of server-side checks refer to the manifest", () => {
  const { stages, configValueBytes } = PIPELINE_LIMITS;
  const setting = (bytes: number) => `  config:\n    a: b\n    long: ${"x".repeat(bytes)}\n`;
  const withSetting = (bytes: number) =>
    SERVICES.replace(/(name: mask}[^]*?7001"\n?}\n)/, `$1${setting(bytes)}`);
  const two = `${pipeline(CHAIN)}---\n${pipeline(CHAIN, "again")}`;
  assert.deepEqual(errorsOf(withSetting(configValueBytes), two), []);
  assert.deepEqual(errorsOf(withSetting(configValueBytes + 1), two), [
    `a.yaml:20: spec.config.long: is ${
      configValueBytes + 1
    } bytes, the limit is ${configValueBytes}`,
  ]);

  const steps = Array.from({ length: stages - 1 }, (_, i) => `t${i}`);
  const services = `${SERVICES}---\n${
    steps.map((name) => service("Transform", name)).join("---\n")
  }`;
  const long = pipeline(`  source: orders\n  steps: [${steps.join(", ")}]\n  sink: warehouse`);
  assert.deepEqual(errorsOf(services, long), [
    `b.yaml:6: spec: has ${stages + 1} entries, the limit is ${stages}`,
  ]);
  assert.deepEqual(errorsOf(services, long.replace("t0, ", "")), []);

  const name = "n".repeat(250);
  const id = `namespace/${name}`;
  const named = (yaml: string) =>
    yaml.replaceAll(/name: ([a-z-]+)/g, "name: $1, namespace: namespace");
  assert.deepEqual(
    errorsOf(
      named(SERVICES),
      pipeline(CHAIN).replace("name: clean", `name: ${name}\n  namespace: namespace`),
    ),
    [`b.yaml:4: metadata.name: is ${id.length} bytes, the limit is 256`],
  );
});

const INLINE = `  source: { generate: { rate: 10, template: { id: record.sequence_number } } }
  steps:
    - filter: record.json.id > 1
    - mask
    - filter: { where: record.json.id < 9 }
  sink: { sqlite: { path: orders.db, table: orders, key: [id] } }
`;

Deno.test("a pipeline can contain built-in steps, also next to services", () => {
  const { pipelines: [compiled], errors } = load(SERVICES, pipeline(INLINE));
  assert.deepEqual(errors, []);
  const stages = compiled?.spec.stages ?? [];
  assert.deepEqual(
    stages.map(({ id, builtin }) => `${id}: ${builtin}`),
    ["source: generate", "filter: filter", "mask: ", "filter-2: filter", "sink: sqlite"],
  );
  assert.equal(stages[0]?.selector.serviceName, "clean/source");
  assert.deepEqual([...stages[0]?.config ?? []], [
    ["rate", "10"],
    ["template", '{"id":"record.sequence_number"}'],
  ]);
  assert.deepEqual([...stages[1]?.config ?? []], [["where", "record.json.id > 1"]]);
});

Deno.test("errors of built-in steps have the line and path of the option", () => {
  const withSteps = (steps: string) => pipeline(`  source: orders\n${steps}\n  sink: warehouse\n`);
  const errors = (steps: string) => errorsOf(SERVICES, withSteps(`  steps:\n    - ${steps}`));
  assert.deepEqual(errors("fliter: true"), [
    'b.yaml:8: spec.steps[0].fliter: unknown built-in transform "fliter"; did you mean filter?',
  ]);
  assert.match(errors("filter: record.json.id >")[0] ?? "", /^b.yaml:8: spec.steps\[0\].filter/);
  assert.match(errors("set: [1]")[0] ?? "", /spec.steps\[0\].set: must be a map of options/);
  assert.match(
    errors("{ set: {}, filter: a }")[0] ?? "",
    /steps\[0\]: has several steps \(set, filter\)/,
  );
});

Deno.test("an invisible character that breaks a manifest is named with its place", () => {
  const valid = service("Sink", "s");
  const cases = [
    ["apiVersion: ", "apiVersion:\u00a0", "1: column 12 has a no-break space (U+00A0); replace"],
    ["  grpc", "\u00a0\u00a0grpc", "5: column 1 has a no-break space (U+00A0); replace"],
    ["kind: ", "kind:\u3000", "2: column 6 has an ideographic space (U+3000); replace"],
    ["name: ", "name:\u2009", "3: column 17 has a Unicode space (U+2009); replace"],
    ["Sink", "Sink\u200b", "2: column 11 has a zero-width space (U+200B); remove it"],
    ["Sink", '"Sink\u2060"', "2: column 12 has an invisible character (U+2060); remove it"],
    ["spec", "\ufeffspec", "4: column 1 has a byte order mark (U+FEFF); remove it"],
    ["kind: ", "# a\u00a0b\r\nkind:\u00a0", "3: column 6 has a no-break space"],
  ] as const;
  for (const [plain, odd, start] of cases) {
    const errors = errorsOf(valid.replace(plain, odd));
    assert.equal(errors.length, 1, errors.join("\n"));
    assert.ok(errors[0]?.startsWith(`a.yaml:${start}`), errors[0]);
  }
  assert.match(errorsOf(valid.replaceAll(" ", "\u00a0")).join(), /the file has 8 such characters/);
});

Deno.test("an invisible character in a value or comment is valid, and is not blamed", () => {
  const valid = `\ufeff# a\u00a0b\n${service("Sink", "s", "  config: { unit: 10\u00a0km }\n")}`;
  assert.deepEqual(errorsOf(valid), []);
  assert.deepEqual(errorsOf(`${valid}  typo: 1`), ["a.yaml:8: spec.typo: unknown key"]);
  assert.match(errorsOf(`${valid} a: 1`).join(), /^a\.yaml:8: invalid YAML/);
});
