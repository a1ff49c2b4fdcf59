/** Every transform takes the largest record, and the sources of whole documents their largest one, with pauses. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { DatabaseSync } from "node:sqlite";
import { gzipSync } from "node:zlib";
import { KIB, RECORD_LIMITS, STEP_LIMITS } from "../../../lib/base/mod.ts";
import { HTTP_STEP_LIMITS } from "../../../lib/connectors/http/limits.ts";
import { findStep, openSource, openStep, STEPS } from "../../../lib/engine/catalog/mod.ts";
import { readOffer } from "../../../lib/loads/fixtures_test.ts";
import {
  call,
  readAll,
  record,
  SourceRun,
  testContext,
  TestRoutes,
  withFolder,
} from "../../../lib/steps/fixtures_test.ts";
import { HurriedTime } from "../../support/hurried_time.ts";
import { until } from "../../support/until.ts";

const PAD = "x".repeat(2_000);
const ITEM = `{"n":"12","pad":"${PAD}"}`;
const ITEM_COUNT = Math.floor(STEP_LIMITS.sourceRecordBytes / (ITEM.length + 1));

function orderOf(item: string, rest = ""): string {
  return `{"id":1,"items":[${Array(ITEM_COUNT).fill(item)}]${rest}}`;
}

function assertPauses({ pauseCount }: HurriedTime, bytes: number): void {
  assert.ok(pauseCount >= bytes / (128 * KIB), `only ${pauseCount} pauses for ${bytes} bytes`);
}

/** The options, and the output for `orderOf(ITEM)`. */
const TRANSFORMS: Record<string, (table: string) => readonly [unknown, string]> = {
  filter: () => ["true", orderOf(ITEM)],
  check: () => [{ never: "true" }, orderOf(ITEM)],
  set: () => [{ a: "record.json.id" }, orderOf(ITEM, ',"a":1')],
  keep: () => [["id", "items.n"], orderOf('{"n":"12"}')],
  remove: () => [["items.pad"], orderOf('{"n":"12"}')],
  rename: () => [{ "items.n": "m" }, orderOf(ITEM.replace("n", "m"))],
  flatten: () => [{}, orderOf(ITEM)],
  mask: () => [["items.n"], orderOf(ITEM.replace("12", "**"))],
  parse: () => [{ "items.n": "number" }, orderOf(ITEM.replace('"12"', "12"))],
  split: () => ["items", Array(ITEM_COUNT).fill(ITEM).join(" ")],
  dedupe: () => [{ key: "record.json.id", within: "1h" }, orderOf(ITEM)],
  text: () => ["record.json.items[7].n", "12"],
  lookup: (
    file,
  ) => [{ file, key: "record.json.id", column: "id", into: "a" }, orderOf(ITEM, ',"a":{"id":1}')],
};

for (const kind of STEPS) {
  if (kind.role !== "transform") continue;
  Deno.test(`transform ${kind.name}: the largest record passes, with pauses`, () =>
    withFolder(async (folder) => {
      await Deno.writeTextFile(`${folder}/table.jsonl`, '{"id":1}\n');
      const [options, expected] = TRANSFORMS[kind.name]?.(`${folder}/table.jsonl`) ??
        assert.fail("add the transform to this test");
      const time = new HurriedTime();
      const step = openStep(kind, options, testContext({ folder, clock: time, timers: time }));
      const [output = ""] = await call(step, [record(orderOf(ITEM))]).finally(step.close);
      assert.ok(output === expected, output.slice(0, 200));
      assertPauses(time, STEP_LIMITS.sourceRecordBytes);
    }));
}

Deno.test("transform lookup: a table is read with pauses", () =>
  withFolder(async (folder) => {
    const file = `${folder}/table.jsonl`;
    await Deno.writeTextFile(file, `${ITEM}\n`.repeat(500));
    const time = new HurriedTime();
    const options = { file, key: "record.json.n", column: "n", into: "a" };
    const step = openStep(
      findStep("transform", "lookup")!,
      options,
      testContext({ folder, clock: time, timers: time }),
    );
    await call(step, [record({ n: "12" })]).finally(step.close);
    assertPauses(time, 500 * ITEM.length);
  }));

const DOCUMENTS: Record<string, (count: number) => string> = {
  json: (count) => `[${Array(count).fill(ITEM)}]`,
  jsonl: (count) => `${ITEM}\n`.repeat(count),
  csv: (count) => `n,pad\n${`12,${PAD}\n`.repeat(count)}`,
};

async function poll(body: string, options: object, time: HurriedTime): Promise<string[]> {
  await using api = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    ({ url }) => new Response(url.endsWith("?after=end") ? '{"data":[{"id":null}]}' : body),
  );
  const url = `http://127.0.0.1:${api.addr.port}/`;
  const context = testContext({ clock: time, timers: time, freeMemoryBytes: () => 0 });
  return await readAll(findStep("source", "poll")!, { url, ...options }, context);
}

async function post(
  body: string,
  options: object,
  time: HurriedTime,
): Promise<[status: number, payloads: string[]]> {
  const http = new TestRoutes();
  const context = testContext({ http, clock: time, timers: time });
  const run = new SourceRun(openSource(findStep("source", "http")!, options, context));
  const handler = await until("the route", () => http.handlers.values().next().value);
  const { status } = await handler({
    headers: "form" in options ? { "content-type": "application/x-www-form-urlencoded" } : {},
    body: ReadableStream.from(["format" in options ? gzipSync(body) : Buffer.from(body)]),
  });
  return [status, await run.stop()];
}

for (const [format, documentOf] of Object.entries(DOCUMENTS)) {
  Deno.test(`source poll: the largest page of ${format} is read, with pauses`, async () => {
    const count = Math.floor(HTTP_STEP_LIMITS.pollPageBytes / (ITEM.length + 1));
    const time = new HurriedTime();
    const payloads = await poll(documentOf(count), { format }, time);
    assert.deepEqual([payloads.length, new Set(payloads)], [count, new Set([ITEM])]);
    assertPauses(time, HTTP_STEP_LIMITS.pollPageBytes);
  });

  Deno.test(`source http: the largest request of ${format} is read, with pauses`, async () => {
    const count = Math.floor(HTTP_STEP_LIMITS.sourceRequestBytes / (ITEM.length + 1));
    const time = new HurriedTime();
    const [status, payloads] = await post(
      documentOf(count),
      format === "csv" ? { format } : {},
      time,
    );
    assert.deepEqual([status, payloads.length, new Set(payloads)], [200, count, new Set([ITEM])]);
    assertPauses(time, HTTP_STEP_LIMITS.sourceRequestBytes);
  });
}

Deno.test("source poll: a large page has its cursor behind the items, or in the last one", async () => {
  const body = `{"data":[${Array(1_000).fill(ITEM)},{"id":"end"}],"next":"end"}`;
  for (const field of ["next", "data.id"]) {
    const options = { items: "data", cursor: { field, parameter: "after" } };
    assert.equal((await poll(body, options, new HurriedTime())).length, 1_002);
  }
});

Deno.test("source poll: a page with more items than fit into memory is refused", async () => {
  const body = `[${"1,".repeat(HTTP_STEP_LIMITS.pollPageItems)}1]`;
  await assert.rejects(
    poll(body, {}, new HurriedTime()),
    /a page needs too much memory: .* 500000 /,
  );
});

Deno.test("source http: a request ends at the first record beyond the limit", async () => {
  const body = `${"{}\n".repeat(RECORD_LIMITS.batchRecords + 1)}no JSON`;
  assert.deepEqual(await post(body, {}, new HurriedTime()), [413, []]);
});

Deno.test("source http: a large form is read, with pauses", async () => {
  const text = "é a%".repeat(200_000);
  const body = `${new URLSearchParams({ text })}`;
  const time = new HurriedTime();
  const [status, [payload]] = await post(body, { form: true }, time);
  assert.ok(status === 200 && payload === JSON.stringify({ text }));
  assertPauses(time, body.length);
});

Deno.test("transform flatten: many fields are moved, with pauses", async () => {
  const fieldsOf = (prefix: string) =>
    Object.fromEntries(Array.from({ length: 30_000 }, (_, i) => [`${prefix}f${i}`, i]));
  const time = new HurriedTime();
  const context = testContext({ clock: time, timers: time });
  const step = openStep(findStep("transform", "flatten")!, {}, context);
  const [output] = await call(step, [record({ a: fieldsOf("") })]).finally(step.close);
  assert.ok(output === JSON.stringify(fieldsOf("a_")));
  assert.ok(time.pauseCount > 100, `only ${time.pauseCount} pauses`);
});

Deno.test("sources download and sqlite: the largest record arrives whole", () =>
  withFolder(async (folder) => {
    const text = "x".repeat(STEP_LIMITS.sourceRecordBytes - KIB);
    const payload = JSON.stringify({ text });
    await using server = Deno.serve(
      { hostname: "127.0.0.1", port: 0, onListen() {} },
      () => new Response(`${payload}\n`),
    );
    const path = `${folder}/in.db`;
    const database = new DatabaseSync(path);
    database.exec("create table notes (text text)");
    database.prepare("insert into notes values (?)").run(text);
    database.close();
    const context = testContext({ folder, mode: { kind: "whole_job", job: {} } });
    const cases = [
      ["download", { url: `http://127.0.0.1:${server.addr.port}/in.jsonl` }],
      ["sqlite", { path, table: "notes" }],
    ] as const;
    for (const [name, options] of cases) {
      const read = (await readOffer(openSource(findStep("source", name)!, options, context)))
        .map((it) => new TextDecoder().decode(it.payload));
      assert.ok(read.length === 1 && read[0] === payload, `${name}: ${read[0]?.slice(0, 200)}`);
    }
  }));

Deno.test("source generate: a push of large records is bounded in bytes", async () => {
  const options = { rate: 1_000_000, count: 2_000, template: { text: `"${PAD}"` } };
  const counts: number[] = [];
  await openSource(findStep("source", "generate")!, options, testContext()).run({
    partition: 0,
    from: undefined,
    signal: new AbortController().signal,
    push: ({ length }) => Promise.resolve(void counts.push(length)),
  });
  assert.equal(counts.reduce((sum, it) => sum + it), options.count);
  assert.ok(Math.max(...counts) * PAD.length <= STEP_LIMITS.pushBytes, `${counts}`);
});

Deno.test("source http: the most columns of CSV can have one name", async () => {
  const rowOf = (cell: string) => `${Array(STEP_LIMITS.csvColumns).fill(cell)}\n`;
  const [, [payload]] = await post(rowOf("a") + rowOf("1"), { format: "csv" }, new HurriedTime());
  assert.ok(payload?.endsWith('"a_16383":"1","a_16384":"1"}'));
});

Deno.test("source http: a long header is read, unless its records exceed the limit", async () => {
  const name = "a".repeat(200_000);
  const postRows = (count: number) =>
    post(`${name},b\n${"1,2\n".repeat(count)}`, { format: "csv" }, new HurriedTime());
  assert.deepEqual(await postRows(1), [200, [`{"${name}":"1","b":"2"}`]]);
  assert.deepEqual(await postRows(20_000), [413, []]);
});

Deno.test("transforms refuse a value that they cannot read without a long pause", async () => {
  const cases = [
    [
      "set",
      { a: "record.json.s + 1" },
      `{"s":${"7".repeat(150_001)}}`,
      /a number has 150001 digits/,
    ],
    ["parse", { s: "logfmt" }, `{"s":"${"a=1 ".repeat(100_001)}"}`, /limit of 100000 keys/],
  ] as const;
  for (const [name, options, payload, error] of cases) {
    const step = openStep(findStep("transform", name)!, options, testContext());
    const [output = ""] = await call(step, [record(payload)]).finally(step.close);
    assert.match(output.slice(0, 1_000), error);
  }
});

Deno.test("sink sqlite: a very wide record is a dead letter", () =>
  withFolder(async (folder) => {
    const options = { path: `${folder}/out.db`, table: "t", create: true };
    const step = openStep(findStep("sink", "sqlite")!, options, testContext({ folder }));
    const records = [20_000, 50_001].map((length) =>
      record(`{${Array.from({ length }, (_, i) => `"f${i}":1`)}}`)
    );
    const results = await call(step, records).finally(step.close);
    assert.match(results.join("\n"), /would have 20000 columns.*\n.*has more than 50000 fields/);
  }));
