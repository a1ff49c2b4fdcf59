import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { MockRegistry } from "../../../tests/support/kafka/mock_registry.ts";
import { systemClock } from "../../base/system.ts";
import type { FieldType } from "../../model/record/mod.ts";
import { record, testContext } from "../../steps/fixtures_test.ts";
import { StageNotices } from "../../steps/stage_notices.ts";
import { MessageContents } from "./message_contents.ts";
import { MessageEncoder } from "./registry/message_encoder.ts";

const { signal } = new AbortController();
const FLOAT: FieldType = { kind: "float", bits: 32 };
const DOUBLE: FieldType = { kind: "float", bits: 64 };
const INT: FieldType = { kind: "integer", bits: 32, isSigned: true };
const decimal = (precision: number, scale: number): FieldType => {
  return { kind: "decimal", precision, scale };
};

/** It writes records with the one field `v`. */
class Sink {
  readonly status = new StageNotices(systemClock);
  readonly #encoder: MessageEncoder;

  constructor(private readonly registry: MockRegistry, options: object = {}) {
    const context = testContext({ status: this.status });
    this.#encoder = new MessageEncoder({ url: registry.url, register: true, ...options }, context);
  }

  /** Returns what a source reads, or the error. */
  async write(type: FieldType | undefined, ...payloads: string[]): Promise<string[]> {
    const messages = payloads.map((json) => {
      return {
        record: typed(json, type),
        keyJson: undefined,
        key: null,
        value: json as Buffer | string,
      };
    });
    const errors = await this.#encoder.encode("t", messages, signal);
    const contents = new MessageContents({ registry: this.registry }, "t", testContext());
    const results: string[] = [];
    for (const message of messages) {
      const written = { key: null, value: message.value as Buffer };
      if (!errors.has(message)) await contents.prepare([written], signal);
      results.push(errors.get(message) ?? `${Buffer.from(contents.decode(written)?.value ?? [])}`);
    }
    return results;
  }

  /** Returns the key of a tombstone in hex. */
  async key(json: string): Promise<string> {
    const message = {
      record: typed("", INT),
      keyJson: undefined,
      key: Buffer.from(json),
      value: null,
    };
    assert.deepEqual([...(await this.#encoder.encode("t", [message], signal)).values()], []);
    return message.key.toString("hex");
  }
}

function typed(json: string, type: FieldType | undefined) {
  const made = record(json);
  if (type) made.adoptShape({ fields: [{ name: "v", type, isNullable: true }], key: [] });
  return made;
}

Deno.test("a derived schema widens, or refuses the record", async () => {
  const millis: FieldType = { kind: "timestamp", hasZone: true, precision: 3 };
  const cases: [FieldType, string, FieldType | undefined, string, RegExp?][] = [
    [FLOAT, "0.5", DOUBLE, "52.5200066123"],
    [FLOAT, "0.5", undefined, "52.5200066123"],
    [FLOAT, "0.5", undefined, "16777217"],
    [FLOAT, "0.5", undefined, "1e+300"],
    [{ kind: "list", items: FLOAT }, "[0.5]", undefined, "[0.5,52.5200066123]"],
    [INT, "1", undefined, "9007199254740993"],
    [decimal(3, 2), "1.25", decimal(12, 2), "1234.25"],
    [decimal(3, 2), "1.25", undefined, "-1234.25"],
    [decimal(9, 2), "1.25", decimal(12, 4), "1.2345", /field v is 1.2345/],
    [DOUBLE, "0.5", undefined, "0.12345678901234567890123", /field v is 0.1.*would round/],
    [INT, "1", undefined, "0.12345678901234567890123", /would round/],
    [
      millis,
      '"2026-03-01T12:00:00.500Z"',
      { ...millis, precision: 6 },
      '"2026-03-01T12:00:00.500001Z"',
      /field v/,
    ],
  ];
  for (const [firstType, first, type, value, error] of cases) {
    await using registry = new MockRegistry();
    const sink = new Sink(registry);
    assert.deepEqual(await sink.write(firstType, `{"v":${first}}`), [`{"v":${first}}`]);
    const [result = ""] = await sink.write(type, `{"v":${value}}`);
    if (error) assert.match(result, error);
    else assert.equal(result, `{"v":${value}}`);
    assert.equal(registry.schemas.length, error ? 1 : 2, value);
  }
});

Deno.test("a float follows its source to double, also for a number that looks short", async () => {
  await using registry = new MockRegistry();
  const sink = new Sink(registry);
  for (const type of [FLOAT, DOUBLE, FLOAT]) await sink.write(type, '{"v":0.1}');
  assert.deepEqual(registry.schemas.map(({ schema }) => /float|double/.exec(schema)?.[0]), [
    "float",
    "double",
  ]);
});

Deno.test("a subject that allows no double refuses only the records that need one", async () => {
  await using registry = new MockRegistry();
  const sink = new Sink(registry);
  await sink.write(FLOAT, '{"v":0.5}');
  registry.failure = { status: 409, isForWrites: true };
  const [exact, refused = ""] = await sink.write(DOUBLE, '{"v":0.5}', '{"v":52.5200066123}');
  assert.equal(exact, '{"v":0.5}');
  assert.match(refused, /the field v is 52.5200066123, which its float would round/);
  await assert.rejects(sink.write(undefined, '{"other":1}'), /409/);
});

Deno.test("a schema of the user rounds only a double", async () => {
  const schemas = [
    '{"type":"record","name":"R","fields":[{"name":"v","type":["null","float"]}]}',
    'syntax = "proto3"; message M { float v = 1; }',
    'syntax = "proto3"; import "google/protobuf/wrappers.proto"; message M { google.protobuf.FloatValue v = 1; }',
  ];
  for (const schema of schemas) {
    await using registry = new MockRegistry();
    const sink = new Sink(registry, { schema });
    await sink.write(undefined, '{"v":0.1}', '{"v":"NaN"}');
    const long = '{"v":52.5200066123}';
    assert.match(
      (await sink.write(undefined, long)).join(),
      /field v is 52.5200066123, .*round\(\)/,
    );
    assert.deepEqual(await sink.write({ kind: "float", bits: 64 }, long), ['{"v":52.520008}']);
    assert.deepEqual(sink.status.warnings, []);
  }
});

Deno.test("a key keeps its bytes when its schema is extended, in every sink", async () => {
  const histories = [
    [undefined, '{"v":1}', '{"v":3000000000}', '{"v":1,"tenant":"a"}'],
    ['"int"', "1", "3000000000", "1.5"],
    ['["null","int"]', "1", "3000000000", "1.5"],
  ] as const;
  for (const [schema, ...keys] of histories) {
    await using registry = new MockRegistry();
    if (schema) registry.add("t-key", { schema });
    const sink = new Sink(registry, { keys: true });
    const first: string[] = [];
    for (const key of keys) first.push(await sink.key(key));
    assert.equal(registry.schemas.length, 3);
    for (const other of [sink, new Sink(registry), new Sink(registry, { register: false })]) {
      for (const [i, key] of keys.entries()) assert.equal(await other.key(key), first[i], key);
    }
  }
});

Deno.test("keys of a subject that an earlier release has extended keep its latest version", async () => {
  await using registry = new MockRegistry();
  for (const schema of ['"int"', '"long"']) registry.add("t-key", { schema });
  const sink = new Sink(registry);
  assert.equal(await sink.key("1"), "000000000202");
  await sink.key("1.5");
  assert.equal(await new Sink(registry).key("1"), "000000000202");
});
