import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import {
  call,
  readAll,
  record,
  SourceRun,
  testContext,
  TestRoutes,
  withFolder,
  withSink,
} from "../steps/fixtures_test.ts";
import { systemClock } from "../base/system.ts";
import { StageNotices } from "../steps/stage_notices.ts";
import { rowsOf, workbookOf } from "./xlsx/fixtures_test.ts";
import { until } from "../../tests/support/until.ts";
import { openSource } from "../engine/catalog/open_step.ts";
import { FILE_SINK } from "../connectors/file/sink.ts";
import { HTTP_SINK } from "../connectors/http/sink.ts";
import { FILE_SOURCE } from "../connectors/file/source.ts";
import { HTTP_SOURCE } from "../connectors/http/source.ts";
import { POLL } from "../connectors/http/poll/source.ts";

/** The errors of the sink, and what the source reads of its file. */
async function roundTrip(name: string, payloads: readonly string[], options = {}) {
  const result = { errors: [] as string[], rows: [] as string[], bytes: Buffer.alloc(0) };
  await withFolder(async (folder) => {
    const [path, context] = [`${folder}/${name}`, testContext({ folder })];
    await withSink(FILE_SINK, { path, ...options }, context, async (sink) => {
      result.errors = (await call(sink, payloads.map((it) => record(it)))).filter((it) =>
        it !== "done"
      );
    });
    assert.deepEqual((await Array.fromAsync(Deno.readDir(folder))).map((it) => it.name), [name]);
    result.rows = await readAll(FILE_SOURCE, path, context);
    result.bytes = Buffer.from(await Deno.readFile(path));
  });
  return result;
}

Deno.test("parquet: columns widen for later records, and no number changes", async () => {
  const { errors, rows } = await roundTrip("a.parquet", [
    ...new Array(3_000).fill('{"a":1,"n":48}'),
    '{"a":2,"b":"x","n":9007199254740993}',
    '{"a":1.5,"d":12345678901234567890.123456789,"o":{"l":[{"__proto__":1},null],"e":{}}}',
    '{"a":"one"}',
    '{"d":1e300,"new":1}',
  ]);
  assert.deepEqual(rows.slice(2_999), [
    '{"a":1,"n":48,"b":null,"d":null,"o":null}',
    '{"a":2,"n":9007199254740993,"b":"x","d":null,"o":null}',
    '{"a":1.5,"n":null,"b":null,"d":12345678901234567890.123456789,"o":{"l":[{"__proto__":1},null],"e":{}}}',
  ]);
  assert.match(errors.join("\n"), /^a is "one", but its column has the type double.*\nd is 1e300/);
});

Deno.test("parquet: strings without a dictionary keep their bytes", async () => {
  const payloads = ["é", null, "", "😀x", "z"].map((s) => JSON.stringify({ s }));
  assert.deepEqual((await roundTrip("a.parquet", payloads)).rows, payloads);
});

Deno.test("parquet: a declared type has a value exactly, or refuses it", async () => {
  const cases = [
    ["decimal(5,2)", '"-12.3"', "-12.30", ["1000", "0.001", '"NaN"']],
    ["int32", "2147483647", "2147483647", ["2147483648", "1.5", "true"]],
    ["uint64", "18446744073709551615", "18446744073709551615", ["-1"]],
    ["timestamp(9)", '"2020-06-29T00:17:33.123456789+02:00"', '"2020-06-28T22:17:33.123456789Z"', [
      '"2020-06-28T22:17:33"',
      '"2300-01-01T00:00:00Z"',
    ]],
    ["local_timestamp", '"0001-01-01 00:00:00.5"', '"0001-01-01T00:00:00.5"', [
      '"2026-01-01T00:00:00.1234567"',
    ]],
    ["date", '"1969-12-31"', '"1969-12-31"', ['"2026-02-30"', '"0000-00-00"']],
    ["date", '"infinity"', '"infinity"', []],
    ["time(3)", '"23:59:59.999"', '"23:59:59.999"', ['"24:00:01"']],
    ["bytes", '"\\\\x00ff"', '"AP8="', ['"?"']],
    ["json", '{"n":9007199254740993}', '{"n":9007199254740993}', ["[1}"]],
    ["uuid", '"123e4567-e89b-12d3-a456-426614174000"', '"123e4567-e89b-12d3-a456-426614174000"', [
      '"x"',
    ]],
    ["string[]", '[1,"é😀\\n"]', '["1","é😀\\n"]', ['["\\ud800"]', '"a"']],
    ["float", "0.1", "0.1", ["1e39", "16777217", "1e-50"]],
    ["float", "123456790000", "123456790000", ["123456789000"]],
    ["double", "123456789012345680000", "123456789012345680000", ['"-9007199254740993"', "1e-400"]],
  ] as const;
  const schema = Object.fromEntries(cases.map(([type], i) => [`c${i}`, type]));
  const rowOf = (at: 1 | 2) => `{${cases.map((it, i) => `"c${i}":${it[at]}`)}}`;
  const bad = cases.flatMap(([, , , values], i) => values.map((value) => `{"c${i}":${value}}`));
  const { errors, rows } = await roundTrip("a.parquet", [rowOf(1), ...bad], { schema });
  assert.deepEqual(rows, [rowOf(2)]);
  assert.deepEqual(errors.map((it) => it.split(" ")[0]), bad.map((it) => it.split('"')[1]));
});

Deno.test("the name of a file chooses its compression, and CSV can have a decimal comma", async () => {
  const payloads = ['{"a":1.5,"b":"1.5"}', '{"c":-2}'];
  for (const [name, magic] of [["a.jsonl.gz", "1f8b"], ["a.jsonl.zst", "28b5"]]) {
    const { rows, bytes } = await roundTrip(name!, payloads);
    assert.deepEqual([rows, bytes.toString("hex", 0, 2)], [payloads, magic]);
  }
  const options = { format: "csv", decimalMark: "," };
  assert.equal(`${(await roundTrip("a.csv", payloads, options)).bytes}`, "a;b;c\n1,5;1.5;\n;;-2\n");
  assert.equal(
    (await roundTrip("a.csv.gz", payloads, options)).rows[0],
    '{"a":"1,5","b":"1.5","c":""}',
  );
});

Deno.test("bodies have the formats of files: the http sink, the http source and poll", async () => {
  for (const [format, compression] of [["parquet", "snappy"], ["csv", "zstd"]]) {
    let [body, headers] = [new Uint8Array(), {}];
    await using server = Deno.serve(
      { hostname: "127.0.0.1", port: 0, onListen() {} },
      async (request) => {
        if (request.method === "POST") {
          [headers, body] = [Object.fromEntries(request.headers), await request.bytes()];
        }
        return new Response(body);
      },
    );
    const [url, expected] = [`http://127.0.0.1:${server.addr.port}/`, ['{"a":"x"}', '{"a":"y"}']];
    await withSink(HTTP_SINK, { url, batch: format, compression }, testContext(), async (sink) => {
      assert.deepEqual(
        await call(
          sink,
          expected.map((it) => record(it)),
        ),
        ["done", "done"],
      );
    });
    assert.deepEqual(await readAll(POLL, { url, format }, testContext()), expected);
    const http = new TestRoutes();
    const run = new SourceRun(openSource(HTTP_SOURCE, { format }, testContext({ http })));
    const handler = await until("the route", () => http.handlers.values().next().value);
    assert.equal((await handler({ headers, body: ReadableStream.from([body]) })).status, 200);
    assert.equal(
      (await handler({ headers, body: ReadableStream.from([body.subarray(0, -3)]) })).status,
      400,
    );
    assert.deepEqual(await run.stop(), expected);
  }
});

Deno.test("csv quotes the line that ends the input of PostgreSQL's COPY", async () => {
  const { bytes } = await roundTrip("a.csv", ['{"a":"\\\\."}', '{"a":"\\\\.x"}'], {
    format: "csv",
  });
  assert.equal(bytes.toString(), 'a\n"\\."\n\\.x\n');
});

Deno.test("the hidden sheet of a body is named", async () => {
  const sheets = { One: rowsOf(["a"], [1]), Old: rowsOf(["c"], [2]) };
  const body = new Uint8Array(workbookOf(sheets, { hidden: ["Old"] }));
  const status = new StageNotices(systemClock);
  await using api = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    () => new Response(body),
  );
  await readAll(POLL, { url: `http://127.0.0.1:${api.addr.port}` }, testContext({ status }));
  assert.match(status.warnings.join(), /the response of .*: skipped what is hidden: sheet "Old"/);
  const http = new TestRoutes();
  const run = new SourceRun(
    openSource(HTTP_SOURCE, { format: "xlsx" }, testContext({ http, status })),
  );
  const handler = await until("the route", () => http.handlers.values().next().value);
  await handler({ headers: {}, body: ReadableStream.from([body]) });
  assert.match(status.warnings.join(), /a request: skipped what is hidden/);
  await run.stop();
});
