import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { openStep } from "../engine/catalog/open_step.ts";
import { RecordList, type StepRecord } from "../model/record/mod.ts";
import { call, record, testContext, transform, typedRecord } from "../steps/fixtures_test.ts";
import { checkOptions } from "../steps/options/parse_options.ts";
import { DecisionError, type TransformKind } from "../steps/step.ts";
import { MASK } from "./mask.ts";
import { REMOVE } from "./remove.ts";

const LARGE = "x".repeat(300_000);
const CUSTOMER = { schema: "public", table: "customer" };

async function outputOf(kind: TransformKind, options: unknown, input: StepRecord) {
  const step = openStep(kind, options, testContext());
  const [result] = await step.call(RecordList.of([input]), new AbortController().signal);
  assert.ok(result?.kind === "outputs", JSON.stringify(result));
  return result.records[0]!;
}

function rows(options: unknown, metadata: Record<string, string>, ...payloads: unknown[]) {
  const step = openStep(MASK, options, testContext());
  return call(step, payloads.map((payload) => record(payload, { metadata })));
}

Deno.test("an exact name wins, and another letter case matches without one", async () => {
  assert.deepEqual(
    await transform(
      MASK,
      ["email", "user.phone"],
      { Email: "ab" },
      { email: "a", Email: "b" },
      { EMAIL: "a", Email: "b" },
      { User: [{ PHONE: 1 }, { phone: 2, Phone: 3 }] },
    ),
    [
      '{"Email":"**"}',
      '{"email":"*","Email":"b"}',
      '{"EMAIL":"*","Email":"*"}',
      '{"User":[{"PHONE":"*"},{"phone":"*","Phone":3}]}',
    ],
  );
  assert.deepEqual(await transform(REMOVE, ["user.pin"], { USER: { Pin: 1 }, note: LARGE }), [
    `{"USER":{},"note":"${LARGE}"}`,
  ]);
});

Deno.test("a field is hashed once, also if two names match it", async () => {
  const hash = (fields: string[], payload: unknown) =>
    transform(MASK, { fields, with: "hash", secret: "s" }, payload);
  for (const payload of [{ Email: "a" }, { EMAIL: "a" }]) {
    assert.deepEqual(await hash(["email", "Email"], payload), await hash(["email"], payload));
  }
});

Deno.test("a field in another letter case loses its type with its value", async () => {
  const input = typedRecord('{"id":1,"Pin":1234}', { id: "integer", Pin: "integer" });
  const { shape } = await outputOf(MASK, ["pin"], input);
  assert.deepEqual(shape?.fields.map(({ name }) => name), ["id"]);
});

Deno.test("a record with a similar field in place of a hidden one is a dead letter", async () => {
  const cases: [path: string, payload: unknown, field: string][] = [
    ["pasword", { password: "SECRET" }, "password"],
    ["email", { emial: "SECRET" }, "emial"],
    ["email", { mail: "SECRET" }, "mail"],
    ["user.emale", { user: { email: "SECRET" } }, "user.email"],
    ["telephone", { phone: "SECRET" }, "phone"],
    ["email", { "E-Mail": "SECRET" }, "E-Mail"],
    ["email", { "email ": "SECRET" }, "email "],
    ["email", { emails: ["SECRET"] }, "emails"],
    ["email", { emailAddress: "SECRET" }, "emailAddress"],
    ["email_address", { email: "SECRET" }, "email"],
    ["ssn", { customer_ssn: "SECRET" }, "customer_ssn"],
    ["phone", { telephone: "SECRET", note: LARGE }, "telephone"],
    ["email", { users: [{ email: "SECRET" }] }, "users.email"],
    ["user.email", { user_email: "SECRET" }, "user_email"],
    ["user.email", { email: "SECRET" }, "email"],
    ["user.email", { users: [{ email: "SECRET" }] }, "users"],
    ["user.email", { user: [{ email: "a" }, { mail: "SECRET" }] }, "user.mail"],
    ["user.email", { data: { user: { email: "SECRET" } } }, "data.user.email"],
  ];
  for (const kind of [MASK, REMOVE]) {
    for (const [path, payload, field] of cases) {
      const [error = ""] = await transform(kind, [path], payload);
      assert.ok(error.startsWith(`the record has no field ${path}, but ${field}, which`), error);
      assert.doesNotMatch(error, /SECRET/);
      const [ignored] = await transform(kind, { fields: [path], ignore: [field] }, payload);
      assert.match(ignored ?? "", /^\{.*SECRET/);
    }
  }
});

Deno.test("a record that merely lacks a hidden field passes", async () => {
  const cases: [path: string, payload: unknown][] = [
    ["email", { id: 1 }],
    ["email", { email_verified: true, email_sent_at: "2026-03-01", mail: null }],
    ["address", { address_id: 5 }],
    ["account", { count: 3 }],
    ["name", { game: "x", date: "x", product_name: "x", items: [{ name: "x" }] }],
    ["id", { order_id: 1, uid: 2 }],
    ["phone", { photo: "x" }],
    ["user.email", { user: null, email: "x", seller: { email: "x" } }],
    ["user.email", { user_id: 1, user_number: 2 }],
  ];
  for (const [path, payload] of cases) {
    assert.deepEqual(await transform(MASK, [path], payload), [JSON.stringify(payload)]);
  }
  assert.deepEqual(await transform(MASK, ["email", "mail"], { mail: "a" }), ['{"mail":"*"}']);
});

Deno.test("a path into a string of JSON is a dead letter", async () => {
  const [error] = await transform(MASK, ["profile.phone"], { profile: '{"phone":"555"}' });
  assert.match(error ?? "", /^profile is a string with JSON, so profile\.phone cannot be hidden/);
});

Deno.test("a path into a column that is no object is a dead letter", async () => {
  const [error] = await rows({ columns: ["customer.email.x"] }, CUSTOMER, { email: "a" });
  assert.match(error ?? "", /^email is no object, so email\.x cannot be hidden/);
});

Deno.test("a hash needs a secret that is not empty", async () => {
  const options = { fields: ["a"], with: "hash" };
  for (const written of [options, { ...options, secret: "" }]) {
    const [finding] = checkOptions(MASK, written);
    assert.deepEqual([finding?.severity, finding?.path], ["error", "secret"]);
    assert.match(finding?.message ?? "", /sha256\(/);
  }
  for (const S of ["", " \n"]) {
    const step = openStep(MASK, { ...options, secret: { env: "S" } }, testContext({ env: { S } }));
    await assert.rejects(
      call(step, [record({ a: "x" })]),
      (error) =>
        error instanceof DecisionError && /must not be empty.*sha256\(/.test(error.message),
    );
  }
});

Deno.test("columns apply to the records of their table", async () => {
  const options = { columns: ["Customer.email", "public.customer.info.pin", "*.card"] };
  const row = { email: "a", info: { pin: 1 }, card: 2 };
  assert.deepEqual(await rows(options, CUSTOMER, row), [
    '{"email":"*","info":{"pin":"*"},"card":"*"}',
  ]);
  assert.deepEqual(await rows(options, { table: "staff" }, row), [
    '{"email":"a","info":{"pin":1},"card":"*"}',
  ]);
  assert.match((await rows(options, {}, row)).join(), /^the record names no table/);
  assert.match((await rows(options, { table: "customers" }, row)).join(), /is of table customers/);
});

Deno.test("a row of a database needs its masked columns, unless its change leaves them out", async () => {
  const options = { columns: ["customer.email"] };
  const change = (op: string, more = {}) => ({ ...CUSTOMER, op, ...more });
  assert.match(
    (await rows(options, change("insert"), { id: 1, contact: "a" })).join(),
    /^the row of table customer has no column email/,
  );
  for (const metadata of [change("delete"), change("update", { unchanged: '["email"]' })]) {
    assert.deepEqual(await rows(options, metadata, { id: 1 }), ['{"id":1}']);
  }
});

Deno.test("a record with a column that is neither masked nor clear is a dead letter", async () => {
  const options = { columns: ["customer.email"], clearColumns: ["customer.id", "customer.at_*"] };
  const row = { id: 1, email: "a", at_start: 2 };
  const [known, added] = await rows(options, CUSTOMER, row, { ...row, ssn: "1" });
  assert.equal(known, '{"id":1,"email":"*","at_start":2}');
  assert.match(added ?? "", /^the record has the new column ssn; add customer\.ssn to/);
});

Deno.test("the key and the old row of a change are hidden too", async () => {
  const metadata = { ...CUSTOMER, op: "update", old: '{"email":"old@x","n":1}' };
  const input = () => record({ email: "new@x", n: 2 }, { key: '{"email":"new@x"}', metadata });
  const masked = await outputOf(MASK, ["email"], input());
  assert.doesNotMatch(Buffer.from(masked.bytes).toString(), /@x/);
  assert.equal(Buffer.from(masked.key).toString(), '{"email":"*****"}');
  assert.equal(masked.metadata.get("old"), '{"email":"*****","n":1}');
  assert.equal((await outputOf(REMOVE, ["email"], input())).metadata.get("old"), '{"n":1}');
});
