import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { freeAddress } from "../../../scripts/ports.ts";
import { TestAuthority } from "../../../tests/support/certificates.ts";
import { MockRegistry } from "../../../tests/support/kafka/mock_registry.ts";
import { systemClock, systemTimers } from "../../base/system.ts";
import { record, testContext, withFolder } from "../../steps/fixtures_test.ts";
import { MessageEncoder } from "./registry/message_encoder.ts";
import { StageNotices } from "../../steps/stage_notices.ts";
import { PermanentError } from "../../steps/step.ts";
import { type ContentOptions, MessageContents } from "./message_contents.ts";

const { signal } = new AbortController();
const avro = (fields: Record<string, unknown>) => ({
  schema: JSON.stringify({
    ...{ type: "record", name: "R" },
    fields: Object.entries(fields).map(([name, type]) => ({ name, type })),
  }),
});

/** Keys and values in hex, or as JSON. Its clock jumps over every wait. */
function sourceOf(options: ContentOptions) {
  let skippedMs = 0;
  const context = testContext({
    clock: { ...systemClock, wall: Date.now, monotonic: () => skippedMs },
    timers: {
      after: (ms, run) => systemTimers.after(ms === 1_000 ? (skippedMs += 10 * ms, 0) : ms, run),
    },
  });
  const contents = new MessageContents(options, "t", context);
  const bytes = (it: string | null) =>
    it === null ? it : Buffer.from(it, it[0] === "{" ? "utf8" : "hex");
  return async (key: string | null, value: string | null) => {
    const message = { key: bytes(key), value: bytes(value) };
    await contents.prepare([message], signal);
    const content = contents.decode(message);
    const text = content?.value ? Buffer.from(content.value).toString() : undefined;
    return content && { ...content, key: content.key?.toString(), value: text };
  };
}

function sinkOf(options: { url: string | string[]; [name: string]: unknown }) {
  const encoder = new MessageEncoder({ register: false, ...options }, testContext());
  return async (...values: (string | readonly [key: string, value: string | null])[]) => {
    const messages = values.map((it) => {
      const [key, value] = typeof it === "string" ? [null, it] : [Buffer.from(it[0]), it[1]];
      return { record: record(value ?? ""), keyJson: undefined, key, value };
    });
    const errors = await encoder.encode("t", messages, signal);
    const hex = (it: unknown) => it === null ? "-" : (it as Buffer).toString("hex");
    return messages.map((it) => errors.get(it) ?? `${hex(it.key)} ${hex(it.value)}`);
  };
}

Deno.test("keys are decoded once their subject exists, and a tombstone stays one", async () => {
  await using registry = new MockRegistry();
  registry.add("t-value", avro({ id: "long" }));
  const read = sourceOf({ registry: { url: registry.url } });
  assert.equal((await read("0000000000000041", "000000000102"))?.key, "\0\0\0\0\0\0\0A");
  registry.add("t-key", avro({ id: "long" }));
  const { key, value, shape } = (await read("0000000002feffffffffffffffff01", "000000000102"))!;
  assert.deepEqual([key, value, shape?.key], ['{"id":9223372036854775807}', '{"id":1}', ["id"]]);
  assert.deepEqual(await read("000000000202", null), { key: '{"id":1}', value: undefined });
  assert.deepEqual(await sinkOf({ url: registry.url })(['{"id":1}', null]), ["000000000202 -"]);
});

Deno.test("a message is at fault only if the registry is not", async () => {
  await using registry = new MockRegistry();
  const read = sourceOf({ registry: { url: registry.url } });
  await assert.rejects(read(null, "000000000102"), /no schema 1.*check registry.url/);
  registry.add("t-value", avro({ id: "long" }));
  registry.failure = { status: 503 };
  await assert.rejects(read(null, "000000000102"), (error: Error) => {
    return /responded to schemas\/ids\/1.* with 503/.test(error.message) &&
      !(error instanceof PermanentError);
  });
  registry.failure = undefined;
  assert.equal((await read(null, "000000000102"))?.value, '{"id":1}');
  const refused = (message: RegExp) => ({ name: "RecordError", message });
  for (const value of ['{"id":1}', "000001"]) {
    await assert.rejects(read(null, value), refused(/lacks the registry's header/));
  }
  await assert.rejects(read(null, "00000000010202"), refused(/schema 1: it has 1 more bytes/));
  await assert.rejects(read(null, "000000000902"), refused(/schema 9, which the registry lacks/));
  const elsewhere = sourceOf({ registry: { url: `${registry.url}/other` } });
  await assert.rejects(elsewhere(null, "000000000102"), /404; check registry.url/);
});

Deno.test("a sink asks for a newer schema before it refuses a record", async () => {
  await using registry = new MockRegistry();
  const write = sinkOf({ url: registry.url });
  await assert.rejects(write('{"a":1}'), /has no subject t-value; register it/);
  registry.add("t-value", avro({ a: "int" }));
  assert.deepEqual(await write('{"a":1}', '{"a":1,"b":2}', "a"), [
    "- 000000000102",
    "the value does not fit schema 1 of t-value: the field b is not in the schema",
    "the value does not fit schema 1 of t-value: it is not JSON",
  ]);
  registry.failure = { status: 503 };
  assert.deepEqual(await write('{"a":1}'), ["- 000000000102"]);
  await assert.rejects(write('{"a":1,"b":2}'), /503/);
  registry.failure = undefined;
  registry.add("t-value", avro({ a: "int", b: "int" }));
  assert.deepEqual(await write('{"a":1,"b":2}'), ["- 00000000020204"]);
});

Deno.test("a sink registers one schema for the records that can fit, if the registry lets it", async () => {
  await using registry = new MockRegistry();
  const write = sinkOf({ url: registry.url, register: true });
  registry.failure = { status: 422, isForWrites: true };
  await assert.rejects(write('{"a":1}'), /responded to the schema for t-value with 422: refused/);
  registry.failure = undefined;
  const results = await write('{"a":1}', '{"a":"x","junk":1}', '{"b":true}');
  assert.deepEqual([results[0], results[2]], ["- 0000000001020200", "- 0000000001000201"]);
  assert.match(results[1]!, /the field a is "x"/);
  await write('{"a":2}');
  assert.deepEqual(registry.schemas.map(({ schema }) => schema.includes("junk")), [false]);

  const given = {
    url: registry.url,
    subject: "s",
    schema: 'syntax = "proto3"; message M { int32 a = 1; }',
  };
  await assert.rejects(sinkOf(given)('{"a":1}'), /has not that schema in s/);
  assert.deepEqual(await sinkOf({ ...given, register: true })('{"a":1}'), ["- 0000000002000801"]);
  assert.equal(registry.schemas[1]?.schemaType, "PROTOBUF");
});

Deno.test("a registry is reached with its CA and credentials", () =>
  withFolder(async (folder) => {
    const paths = await (await TestAuthority.create(folder)).node("127.0.0.1");
    const [ca, cert, key] = await Promise.all(
      [paths.ca, paths.cert, paths.key].map((it) => Deno.readTextFile(it)),
    );
    await using registry = new MockRegistry({ cert: cert!, key: key! });
    registry.add("t-value", { schema: '"int"' });
    registry.authorization = `Basic ${btoa("me:p:w")}`;
    const { url } = registry;
    await assert.rejects(sinkOf({ url })("1"), /set registry.tls.ca/);
    await assert.rejects(sinkOf({ url, tls: { ca } })("1"), /401.*check registry.username/);
    const write = sinkOf({ url, tls: { ca }, username: "me", password: "p:w" });
    assert.deepEqual(await write("1"), ["- 000000000102"]);
  }));

Deno.test("a registry is reached at any of its addresses, with the headers of Confluent Cloud", async () => {
  await using failing = new MockRegistry();
  await using registry = new MockRegistry();
  failing.failure = { status: 503 };
  registry.add("t-value", { schema: '"int"' });
  const url = [`http://${freeAddress()}`, failing.url, registry.url];
  const write = sinkOf({ url, logicalCluster: "lsrc-1", identityPool: "pool-2" });
  assert.deepEqual(await write("1"), ["- 000000000102"]);
  assert.equal(registry.lastHeaders.get("Target-SR-Cluster"), "lsrc-1");
  assert.equal(registry.lastHeaders.get("Confluent-Identity-Pool-Id"), "pool-2");
  failing.failure = { status: 401 };
  assert.match(`${await write('"x"')}`, /does not fit/, "the address that has responded stays");
  await assert.rejects(sinkOf({ url })("1"), PermanentError);
  failing.failure = registry.failure = { status: 503 };
  await assert.rejects(sinkOf({ url })("1"), /does not answer.*with 503.*with 503/);
});

Deno.test("a key subject that is forbidden names the option keys", async () => {
  await using registry = new MockRegistry();
  registry.add("t-value", { schema: '"int"' });
  registry.forbidden.add("t-key");
  const { url } = registry;
  await assert.rejects(sinkOf({ url })(["a", "1"]), /403.*or set keys: false/);
  await assert.rejects(sourceOf({ registry: { url } })("0000000041", null), /or set keys: false/);
  assert.deepEqual(await sinkOf({ url, keys: false })(["a", "1"]), ["61 000000000102"]);
});

Deno.test("a schema of the manifest uses the types that it refers to", async () => {
  await using registry = new MockRegistry();
  registry.add("money", { schema: '{"type":"fixed","name":"Money","size":1}' });
  const given = { url: registry.url, register: true, ...avro({ m: "Money" }) };
  await assert.rejects(sinkOf(given)("{}"), /Money is not defined.*registry.references/);
  const references = [{ name: "Money", subject: "money", version: 1 }];
  assert.deepEqual(await sinkOf({ ...given, references })('{"m":"/w=="}'), ["- 0000000002ff"]);
  assert.deepEqual(registry.schemas[1]?.references, references);
});

Deno.test("messages with fields that their schema lacks block, unless an option skips those", async () => {
  await using registry = new MockRegistry();
  const schema = 'syntax = "proto3"; message M { reserved 2; int32 a = 1; }';
  registry.add("t-value", { schema, schemaType: "PROTOBUF" });
  const status = new StageNotices(systemClock);
  const strict = new MessageContents({ registry: { url: registry.url } }, "t", testContext());
  const unknown = { key: null, value: Buffer.from("00000000010008011005", "hex") };
  await strict.prepare([unknown], signal);
  assert.throws(() => strict.decode(unknown), /field 2 of M.*skipUnknownFields: true/);
  const options = { registry: { url: registry.url, skipUnknownFields: true } };
  const contents = new MessageContents(options, "t", testContext({ status }));
  for (const fields of ["10050801", "0801", "08011005"]) {
    const message = { key: null, value: Buffer.from(`000000000100${fields}`, "hex") };
    await contents.prepare([message], signal);
    assert.equal(`${contents.decode(message)?.value}`, '{"a":1}');
  }
  assert.deepEqual(status.warnings, []);
});

Deno.test("the events of Debezium become changes", async () => {
  const read = sourceOf({ unwrap: "debezium" });
  const source = '"source":{"db":"shop","table":"t","ts_ms":1000}';
  const update = await read(
    '{"id":1}',
    `{"after":{"id":1,"n":9007199254740993,"text":"__debezium_unavailable_value"},${source},"op":"u"}`,
  );
  assert.equal(update?.value, '{"id":1,"n":9007199254740993}');
  assert.deepEqual(Object.fromEntries(update.metadata!), {
    ...{ op: "update", schema: "shop", table: "t", commit_time: "1970-01-01T00:00:01.000Z" },
    unchanged: '["text"]',
  });
  const deleted = await read('{"id":1}', `{"before":null,${source},"op":"d"}`);
  assert.deepEqual([deleted?.value, deleted?.metadata?.get("op")], ['{"id":1}', "delete"]);
  assert.equal(await read('{"id":1}', null), undefined);
  await assert.rejects(read(null, '{"id":1}'), /no change of Debezium/);

  const day = { field: "day", type: "int32", name: "io.debezium.time.Date" };
  const price = {
    field: "price",
    type: "bytes",
    name: "org.apache.kafka.connect.data.Decimal",
    parameters: { scale: "2" },
  };
  const after = { field: "after", type: "struct", fields: [day, price] };
  const typed = await read(
    JSON.stringify({ schema: { type: "struct", fields: [day] }, payload: { day: 1 } }),
    JSON.stringify({
      schema: { type: "struct", fields: [after] },
      payload: { after: { day: 1, price: "IQ==" }, op: "c" },
    }),
  );
  assert.deepEqual(
    [typed?.key, typed?.value, typed?.shape?.key],
    ['{"day":"1970-01-02"}', '{"day":"1970-01-02","price":0.33}', ["day"]],
  );
});

Deno.test("no placeholder of Debezium is taken for a value", () => {
  const text = "__debezium_unavailable_value";
  const counts = [...Buffer.from(text)];
  const after = {
    ...{ id: 1, ids: ["b68a35a7-17ad-35b3-af2a-ae46edb4545a"], days: counts, known: text },
    hstore: JSON.stringify({ [text]: text }),
  };
  const fields = Object.keys(after).map((field) =>
    field === "days"
      ? { field, type: "array", items: { type: "int32", name: "io.debezium.time.Date" } }
      : { field, type: "string" }
  );
  const schema = { type: "struct", fields: [{ field: "after", type: "struct", fields }] };
  const warnings: unknown[] = [];
  const context = testContext();
  context.status.report = ({ text }) => void warnings.push(text);
  const contents = new MessageContents({ unwrap: "debezium" }, "t", context);
  const read = (event: object) =>
    `${
      contents.decode({ key: Buffer.from("1"), value: Buffer.from(JSON.stringify(event)) })?.value
    }`;
  assert.equal(read({ schema, payload: { after, op: "u" } }), '{"id":1}');
  const before = { known: "old", ids: null, days: counts };
  assert.equal(read({ before, after, op: "u" }), '{"id":1,"known":"old"}');
  assert.deepEqual(warnings, []);
  assert.equal(read({ after, op: "c" }), '{"id":1}');
  assert.match(warnings.join(), /key changed, without its large value of ids/);
});

Deno.test("an update is not written with null for a value that it lacks", async () => {
  await using registry = new MockRegistry();
  registry.add("avro-value", avro({ id: "int", text: ["null", "string"] }));
  registry.add("protobuf-value", {
    schemaType: "PROTOBUF",
    schema: 'syntax = "proto3"; message R { int32 id = 1; optional string text = 2; }',
  });
  registry.add("narrow-value", avro({ id: "int" }));
  registry.add("json-value", { schemaType: "JSON", schema: '{"properties":{"text":{}}}' });
  const encoder = new MessageEncoder({ url: registry.url, register: false }, testContext());
  const errorOf = async (topic: string, op: string) => {
    const change = record('{"id":1}', { metadata: { op } });
    const fields = [{ name: "text", type: { kind: "string" }, isNullable: true }] as const;
    change.adoptShape({ fields, key: [] });
    const message = { record: change, keyJson: undefined, key: null, value: "" };
    return (await encoder.encode(topic, [message], signal)).get(message) ?? "";
  };
  assert.match(await errorOf("avro", "update"), /text is absent from the update/);
  assert.match(await errorOf("protobuf", "update"), /text is absent from the update/);
  assert.equal(await errorOf("protobuf", "delete"), "");
  for (const [topic, op] of [["avro", "delete"], ["narrow", "update"], ["json", "update"]]) {
    assert.equal(await errorOf(topic!, op!), "");
  }
});
