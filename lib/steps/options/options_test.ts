import assert from "node:assert/strict";
import * as z from "zod";
import { testContext, withFolder } from "../fixtures_test.ts";
import type { StepKind } from "../step.ts";
import { findStep } from "../../engine/catalog/steps.ts";
import { checkOptions, OptionsError, resolveOptions, validateOptions } from "./parse_options.ts";
import { resolveReference } from "./reference.ts";
import { fromStageConfig, toStageConfig } from "./stage_config.ts";

function kind(role: StepKind["role"], name: string): StepKind {
  const found = findStep(role, name);
  assert.ok(found, name);
  return found;
}

const KIND: StepKind = {
  name: "test",
  role: "sink",
  summary: "",
  details: "",
  example: "",
  shorthand: "path",
  secrets: /^password$/,
  options: z.strictObject({
    path: z.string().optional(),
    count: z.int({ error: "must be an integer" }).optional(),
    password: z.string().optional(),
    headers: z.record(z.string(), z.string()).optional(),
    template: z.record(z.string(), z.string()).optional(),
  }),
  create: () => assert.fail(),
};

/** Errors as `path: message`. */
const errorsOf = (step: StepKind, options: unknown) =>
  validateOptions(step, options).map(({ path, message }) => `${path}: ${message}`);

Deno.test("errors name the option, what is allowed, and a similar name", () => {
  const cases: readonly [StepKind, unknown, string[]][] = [
    [kind("source", "file"), { path: "a", folow: true, format: "xml", delimiter: ";;" }, [
      'format: must be json or jsonl or ndjson or csv or tsv or text or raw or parquet or avro or xlsx or container, got "xml"',
      'delimiter: must be one character in quotes, such as ";", or "\\t" for a tab, got ";;"',
      "folow: unknown option; did you mean follow?",
    ]],
    [kind("source", "file"), {}, ["path: is missing"]],
    [kind("transform", "filter"), "record.jsn == 1", [
      "where: does not type-check: No such key: jsn (at character 8); record has source_id, partition, " +
      "sequence_number, type, key, payload, metadata, event_time, json",
    ]],
    [kind("transform", "set"), { country: "DE", ok: true }, [
      "country: does not type-check: Unknown variable: DE (at character 1); for a field of the payload " +
      `write record.json.DE; for the text DE write '"DE"'`,
    ]],
    [kind("transform", "parse"), { a: "nummer" }, [
      "a: must be one of json, csv, number, boolean, timestamp, date, access_log, logfmt, syslog, { csv: [COLUMN, ...] }, { regex: PATTERN }, " +
      '{ decimal: "," }, { timestamp: "%d/%m/%Y %R" }, { date: "%d/%m/%Y" }, { zone: Europe/Berlin } or { format: number, nulls: [N/A] }, got "nummer"',
    ]],
    [kind("source", "postgres"), { url: "postgres://h/d" }, [
      ": needs either table, query or tables",
    ]],
    [kind("sink", "kafka"), { brokers: ["kafka"], topic: "a b" }, [
      "brokers[0]: must be host:port, such as kafka-1:9092",
      'topic: must be the name of a topic, got "a b"',
    ]],
    [KIND, 5, ["path: must be a string, got 5"]],
  ];
  for (const [step, options, expected] of cases) {
    assert.deepEqual(errorsOf(step, options), expected);
  }
});

Deno.test("every option can be a reference, except for variables of the node itself", () => {
  const references = {
    path: { env: "A" },
    count: { file: "b" },
    password: { env: "C" },
    headers: { Accept: { env: "D" } },
    // A map that is valid as it is, not a reference.
    template: { env: "E" },
  };
  assert.deepEqual(errorsOf(KIND, references), []);
  const reserved = "variables named CONVEYOR_* are reserved for the node; use another name";
  assert.deepEqual(errorsOf(KIND, { path: { env: "CONVEYOR_TOKEN" }, count: { file: "" } }), [
    `path: cannot read CONVEYOR_TOKEN: ${reserved}`,
    "count: must name a file",
  ]);
  const [unknown = ""] = errorsOf(KIND, { path: { env: "A", file: "b" } });
  assert.match(unknown, /^path: must be a string, got a map$/);
});

Deno.test("a literal password is refused without being repeated", () => {
  const line = (option: string, variable: string) =>
    `contains a secret, which would be stored and shown; write \`${option}: { env: ${variable} }\` and ` +
    `set ${variable} where the node runs`;
  const url = "postgres://me:s3cret@host/db";
  assert.deepEqual(errorsOf(kind("sink", "postgres"), { url, table: "t" }), [
    `url: ${line("url", "POSTGRES_URL")}`,
  ]);
  // Also where the value is invalid in another way.
  assert.deepEqual(
    errorsOf(kind("sink", "postgres"), { url: "postgre://me:s3cret@host", table: "t" }),
    [
      `url: ${line("url", "POSTGRES_URL")}`,
    ],
  );
  assert.deepEqual(errorsOf(KIND, { path: "https://host/?api_key=s3cret", password: "s3cret" }), [
    `path: ${line("path", "TEST_PATH")}`,
    `password: ${line("password", "TEST_PASSWORD")}`,
  ]);
  const sasl = { username: "me", password: "s3cret" };
  const kafka = { brokers: ["a:1"], topic: "t", sasl };
  assert.deepEqual(errorsOf(kind("source", "kafka"), kafka), [
    `password: ${line("password", "KAFKA_PASSWORD")}`,
  ]);
  assert.deepEqual(
    errorsOf(kind("sink", "postgres"), { url: "postgres://me@host/db", table: "t" }),
    [],
  );
});

Deno.test("references are read on the node, and their values do not appear in errors", () =>
  withFolder(async (folder) => {
    await Deno.writeTextFile(`${folder}/count`, "7\n");
    await Deno.writeTextFile(`${folder}/large`, "x".repeat(65_537));
    const context = testContext({ folder, env: { URL: "s3cret", CONVEYOR_X: "x" } });
    const resolve = (options: unknown) =>
      resolveOptions(KIND, options, (reference) => resolveReference(reference, context));
    assert.deepEqual(
      await resolve({
        path: { env: "URL" },
        count: { file: `${folder}/count` },
        template: { env: "E" },
      }),
      { path: "s3cret", count: 7, template: { env: "E" } },
    );
    await assert.rejects(resolve({ count: { env: "URL" } }), (error) => {
      assert.ok(error instanceof OptionsError);
      assert.equal(error.message, "count: must be an integer");
      return true;
    });
    const unavailable = (message: RegExp) => ({ name: "StepUnavailableError", message });
    await assert.rejects(
      resolve({ path: { env: "NOPE" } }),
      unavailable(/variable NOPE is not set/),
    );
    await assert.rejects(
      resolve({ path: { file: `${folder}/nope` } }),
      unavailable(/cannot read .*nope/),
    );
    await assert.rejects(
      resolve({ path: { file: `${folder}/large` } }),
      unavailable(/is 65537 bytes, the limit is 65536/),
    );
    await assert.rejects(
      resolve({ path: { file: "/etc/passwd" } }),
      unavailable(/outside of the folders/),
    );
    await assert.rejects(resolve({ path: { env: "CONVEYOR_X" } }), /cannot read CONVEYOR_X/);
  }));

Deno.test("options survive the config of a stage, whose values are strings", async () => {
  const options = {
    path: "5",
    count: 5,
    password: { env: "PASSWORD" },
    headers: { Accept: { env: "PASSWORD" } },
  };
  const config = toStageConfig(options);
  assert.deepEqual([...config.values()].map((value) => typeof value), Array(4).fill("string"));
  const restored = fromStageConfig(config);
  assert.deepEqual(errorsOf(KIND, restored), []);
  assert.deepEqual(await resolveOptions(KIND, restored, () => Promise.resolve("secret")), {
    path: "5",
    count: 5,
    password: "secret",
    headers: { Accept: "secret" },
  });
});

Deno.test("references, secrets and PEM texts are found in the maps of a stage's config", async () => {
  const kafka = kind("sink", "kafka");
  const stored = (options: object) =>
    fromStageConfig(toStageConfig({ brokers: ["a:1"], topic: "t", ...options }));
  const tls = { ca: { file: "ca.pem" }, cert: { env: "CERT" }, key: { env: "KEY" } };
  assert.deepEqual(errorsOf(kafka, stored({ tls })), []);
  assert.deepEqual(checkOptions(kafka, stored({ tls })), []);
  const literal = stored({ tls: { ...tls, key: "k" }, sasl: { username: "a", password: "b" } });
  assert.deepEqual(validateOptions(kafka, literal).map(({ path }) => path), [
    "tls.key",
    "password",
  ]);
  // A pipeline that was stored with them goes on running.
  const resolved = await resolveOptions(kafka, literal, () => Promise.resolve("text"));
  assert.deepEqual((resolved as { tls: unknown }).tls, { ca: "text", cert: "text", key: "k" });
  assert.deepEqual(checkOptions(kafka, stored({ tls: { ca: "ca.pem" } })), [{
    severity: "error",
    path: "tls.ca",
    message: "is not PEM text; to read a file, write `ca: { file: ca.pem }`",
  }]);
});

Deno.test("a reference turns off no rule about the other options", () => {
  const reference = { env: "VALUE" };
  const cases: [string, object, RegExp][] = [
    ["postgres", { url: reference }, /table/],
    ["mysql", { url: reference, table: "a", query: "select 1" }, /table/],
    ["sqlite", { path: reference }, /table/],
    ["kafka", { brokers: [reference] }, /name a topic/],
    ["kafka", { brokers: ["a:1"], topic: reference, topics: ["b"] }, /either topic or topics/],
    ["poll", { url: "https://a.example", cursor: { parameter: reference } }, /one of field/],
  ];
  for (const [name, options, expected] of cases) {
    const errors = validateOptions(kind("source", name), options);
    assert.equal(errors.length, 1, name);
    assert.match(errors[0]?.message ?? "", expected);
  }
  assert.deepEqual(
    validateOptions(kind("source", "postgres"), { url: reference, table: reference }),
    [],
  );
  assert.deepEqual(
    validateOptions(kind("source", "poll"), { url: reference, cursor: reference }),
    [],
  );
});
