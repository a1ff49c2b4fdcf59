import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import { STEP_LIMITS } from "../base/mod.ts";
import { systemClock, systemTimers } from "../base/system.ts";
import { call, record, testContext, transform } from "../steps/fixtures_test.ts";
import { openStep } from "../engine/catalog/open_step.ts";
import { RecordList, StepRecord } from "../model/record/mod.ts";
import { StageNotices } from "../steps/stage_notices.ts";
import { FILTER } from "./filter.ts";
import { MASK } from "./mask.ts";
import { PARSE } from "./parse.ts";
import { REMOVE } from "./remove.ts";
import { RENAME } from "./rename.ts";
import { SET } from "./set.ts";
import { SPLIT } from "./split.ts";

const NOT_AN_OBJECT = "the payload is not a JSON object";

Deno.test("filter keeps records, and says why it cannot decide", async () => {
  assert.deepEqual(
    await transform(
      FILTER,
      `record.json.status != "new"`,
      { status: "new" },
      { status: null },
      {},
      "x",
    ),
    [
      "done",
      '{"status":null}',
      'cannot evaluate record.json.status != "new": the record has no "status"; test optional fields ' +
      "with has()",
      'cannot evaluate record.json.status != "new": the payload is not JSON',
    ],
  );
});

Deno.test("set evaluates all expressions on the record as it was", async () => {
  const options = {
    net: "record.json.net + 1",
    gross: "round(record.json.net * 1.19, 2)",
    "customer.name": `"Jane " + record.json.last`,
    year: 2026,
    ok: true,
  };
  assert.deepEqual(
    await transform(SET, options, '{"net": 10, "big": 1.10, "last": "Doe"}', { net: 1 }, "[1]"),
    [
      '{"net": 11,"big": 1.10,"last": "Doe","gross":11.90,"customer":{"name":"Jane Doe"},"year":2026,' +
      '"ok":true}',
      `cannot evaluate "Jane " + record.json.last: the record has no "last"; test optional fields with ` +
      "has()",
      NOT_AN_OBJECT,
    ],
  );
  assert.deepEqual(await transform(SET, { "a.b": 1 }, { a: [] }), [
    "cannot set a.b: a part of the path is not a JSON object",
  ]);
  const step = openStep(
    SET,
    { region: { env: "REGION" } },
    testContext({ env: { REGION: 'eu"1' } }),
  );
  assert.deepEqual(await call(step, [record({})]), ['{"region":"eu\\"1"}']);
});

Deno.test("remove and rename change members at any depth", async () => {
  const payload = { a: 1, b: { c: 2, d: 3 }, l: [{ c: 4 }] };
  assert.deepEqual(await transform(REMOVE, ["a", "b.c", "l.c", "x"], payload), [
    '{"b":{"d":3},"l":[{}]}',
  ]);
  assert.deepEqual(await transform(RENAME, { a: "A", "b.c": "C" }, payload), [
    '{"A":1,"b":{"C":2,"d":3},"l":[{"c":4}]}',
  ]);
  assert.deepEqual(await transform(RENAME, { a: "b" }, payload), [
    'cannot rename a: there is already a field "b"',
  ]);
});

Deno.test("mask hides values with stars or a hash, and never passes on what it cannot read", async () => {
  const payload = {
    mail: "a@b.de",
    card: 4111111111111111,
    pin: "12",
    none: null,
    l: [{ mail: "x" }],
  };
  const fields = ["mail", "card", "pin", "none", "l.mail"];
  assert.deepEqual(await transform(MASK, { fields, keep: 4 }, payload, "mail=a@b.de"), [
    '{"mail":"******","card":"************1111","pin":"**","none":null,"l":[{"mail":"*"}]}',
    NOT_AN_OBJECT,
  ]);
  const options = { fields: ["mail"], with: "hash", secret: { env: "SECRET" } };
  for (const SECRET of ["key", "k".repeat(100)]) {
    const step = openStep(MASK, options, testContext({ env: { SECRET } }));
    const hash = createHmac("sha256", SECRET).update("ä").digest("hex");
    assert.deepEqual(await call(step, [record({ mail: "ä" })]), [`{"mail":"${hash}"}`]);
  }
});

Deno.test("parse turns text into values, and rejects what is not in the format", async () => {
  const cases: readonly [format: unknown, text: unknown, expected: string][] = [
    ["number", " 0012.50 ", "12.50"],
    ["number", "-0", "-0"],
    ["number", "123456789012345678901", "123456789012345678901"],
    ["number", "1,5", 'a: "1,5" is not a number; name its decimal mark with { decimal: "," }'],
    ["number", "", "null"],
    ["number", 7, "7"],
    ["boolean", "Yes", "true"],
    ["boolean", "nope", 'a: "nope" is not true or false'],
    ["json", '{"b": 1.10}', '{"b": 1.10}'],
    ["json", "{", 'a: "{" is not JSON'],
    ["csv", '1,"x, ""y""",', '["1","x, \\"y\\"",""]'],
    ["csv", '"x', "a: a quote is not closed"],
    [{ csv: ["id", "name"], delimiter: ";" }, "7;Jane", '{"id":"7","name":"Jane"}'],
    [{ csv: ["id"] }, "7,8", "a: the row has 2 values for 1 columns"],
    ["timestamp", "1797501600123.456", '"2026-12-17T10:00:00.123456Z"'],
    ["timestamp", "2026-12-17T10:00:00.123456Z", '"2026-12-17T10:00:00.123456Z"'],
    ["timestamp", "2026-12-17 10:00+01:00", '"2026-12-17T09:00:00.000Z"'],
    ["timestamp", "2026-12-17", '"2026-12-17T00:00:00.000Z"'],
    ["timestamp", 1797501600, '"2026-12-17T10:00:00.000Z"'],
    ["timestamp", 1797501600123, '"2026-12-17T10:00:00.123Z"'],
    ["boolean", "constructor", 'a: "constructor" is not true or false'],
    ["timestamp", "2026-02-30", 'a: "2026-02-30" is not a timestamp'],
    [{ timestamp: "%d/%m/%Y" }, "12/17/2026", 'a: "12/17/2026" is not a timestamp like %d/%m/%Y'],
    [{ timestamp: "%d %b %Y" }, "31 Apr 2026", 'a: "31 Apr 2026" is not a timestamp like %d %b %Y'],
    [{ timestamp: "%d/%m/%Y" }, "1/2/2026", '"2026-02-01T00:00:00.000Z"'],
    [{ timestamp: "%Y-%m-%d %H%Z" }, "2026-12-31 23-0200", '"2027-01-01T01:00:00.000Z"'],
    [{ timestamp: "%Y-%m-%d %H%Z" }, "2026-12-31 23Z", '"2026-12-31T23:00:00.000Z"'],
    ["timestamp", "2026-13-01", 'a: "2026-13-01" is not a timestamp'],
    [{ timestamp: "%d/%m/%Y %H:%M" }, "17/12/2026 10:00", '"2026-12-17T10:00:00.000Z"'],
    [{ timestamp: "%d/%m/%Y" }, "12-17-2026", 'a: "12-17-2026" is not a timestamp like %d/%m/%Y'],
  ];
  for (const [format, text, expected] of cases) {
    const [result] = await transform(PARSE, { a: format }, { a: text });
    assert.equal(result, expected.startsWith("a: ") ? expected : `{"a":${expected}}`);
  }
  assert.deepEqual(await transform(PARSE, { ".": { csv: ["n"] }, n: "number" }, "5"), ['{"n":5}']);
});

Deno.test("split makes a record of every item, with members of the whole", async () => {
  const payload = '{"id": 7, "items": [{"n": 1.10}, {"n":2,"id":8}]}';
  assert.deepEqual(await transform(SPLIT, "items", payload, { items: [] }, { items: 1 }, {}), [
    '{"n": 1.10} {"n":2,"id":8}',
    "done",
    "items is not a list",
    'the record has no "items"',
  ]);
  const options = { field: "items", set: { order: "record.json.id" } };
  assert.deepEqual(await transform(SPLIT, options, payload, { id: 1, items: [5] }), [
    '{"n": 1.10,"order":7} {"n":2,"id":8,"order":7}',
    "only items that are JSON objects can get fields",
  ]);
  assert.deepEqual(await transform(SPLIT, ".", "[1, 2]"), ["1 2"]);
  const tooMany = JSON.stringify({ items: Array(10_001).fill(0) });
  assert.deepEqual(await transform(SPLIT, "items", tooMany), [
    "items has 10001 items, the limit is 10000",
  ]);
});

Deno.test("a new payload leaves the other fields as they are", async () => {
  const given = record({ a: 1 }, { sequence: 7, recordType: "t", key: "k", metadata: { m: "v" } });
  const step = openStep(SET, { a: 2 }, testContext());
  const [result] = await step.call(RecordList.of([given]), new AbortController().signal);
  assert.ok(result?.kind === "outputs");
  const output = new StepRecord(result.records[0]!.bytes);
  assert.deepEqual(
    [output.text, output.sequenceNumber, output.recordType, String(output.key), output.metadata],
    ['{"a":2}', 7n, "t", String(given.key), given.metadata],
  );
});

Deno.test("expensive expressions let other work run", async () => {
  const slow = "record.json.all(x, record.json.all(y, x + y >= 0))";
  let [now, turns] = [0, 0];
  // A slice has passed at each look at the clock, which only an expensive record causes.
  const clock = { ...systemClock, monotonic: () => now += STEP_LIMITS.sliceMs };
  const timers: typeof systemTimers = {
    after(delay, callback) {
      turns++;
      return systemTimers.after(delay, callback);
    },
  };
  const records = Array.from({ length: 20 }, () => record(Array(90).fill(1)));
  await call(openStep(FILTER, "true", testContext({ clock, timers })), records);
  assert.equal(turns, 0);
  await call(openStep(FILTER, slow, testContext({ clock, timers })), records);
  assert.equal(turns, records.length - 1);
});

Deno.test("split takes the items of all lists on its path", async () => {
  const orders = [{ items: [1, 2] }, {}, { items: [3] }];
  assert.deepEqual(await transform(SPLIT, "orders.items", { orders }, { orders: [] }), [
    "1 2 3",
    "done",
  ]);
});

Deno.test("set replaces the payload for the key .", async () => {
  const options = { n: "record.json.n", ".": "record.json.inner" };
  assert.deepEqual(await transform(SET, options, { n: 1, inner: { a: 2 } }, { n: 1, inner: 2 }), [
    '{"a":2,"n":1}',
    'the result for "." is not a JSON object, so it cannot get fields',
  ]);
  assert.deepEqual(await transform(SET, { ".": '{"id": record.json[0]}' }, [7]), ['{"id":7}']);
});

Deno.test("a payload is parsed once for all steps, and encoded only on demand", async () => {
  const input = record({ a: 1 });
  const filter = openStep(FILTER, "record.json.a == 1", testContext());
  const [result] = await filter.call(RecordList.of([input]), new AbortController().signal);
  assert.ok(result?.kind === "outputs");
  assert.equal(result.records[0]?.json, input.json);
  const changed = input.withPayload('{"ä":2}');
  assert.deepEqual([changed.json, input.json], [{ ä: 2 }, { a: 1 }]);
  assert.equal(new StepRecord(changed.bytes).text, '{"ä":2}');
});

Deno.test("a local time that occurs twice is read as the first, with a warning", async () => {
  const zone = "Europe/Berlin";
  const steps = [
    [PARSE, { at: { zone } }],
    [PARSE, { at: { timestamp: "%F %R", zone, nulls: ["-"] } }],
    [SET, { at: `parseTime(record.json.at, "%F %R", "${zone}")` }],
  ] as const;
  for (const [definition, options] of steps) {
    const read = async (time: string) => {
      const status = new StageNotices(systemClock);
      const step = openStep(definition, options, testContext({ status }));
      const [payload = ""] = await call(step, [record({ at: `2026-10-25 ${time}` })]);
      return [JSON.parse(payload).at, /occur twice/.test(status.warnings.join())];
    };
    assert.deepEqual(await read("01:59"), ["2026-10-24T23:59:00.000Z", false]);
    assert.deepEqual(await read("02:30"), ["2026-10-25T00:30:00.000Z", true]);
    assert.deepEqual(await read("03:00"), ["2026-10-25T02:00:00.000Z", false]);
  }
});
