import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { gzipSync, zstdCompressSync } from "node:zlib";
import { MockS3, s3Error } from "../../../tests/support/s3/mock.ts";
import { StoppingSource } from "../../../tests/support/stopping_source.ts";
import { until } from "../../../tests/support/until.ts";
import { systemClock, systemTimers } from "../../base/system.ts";
import { RecordList } from "../../model/record/mod.ts";
import { readOffer } from "../../loads/fixtures_test.ts";
import {
  call,
  findWaitingSince,
  readAll,
  record,
  SourceRun,
  testContext,
  withSink,
} from "../../steps/fixtures_test.ts";
import { StageNotices } from "../../steps/stage_notices.ts";
import { rowsOf, workbookOf } from "../../formats/xlsx/fixtures_test.ts";
import { ON_NODE } from "../../steps/mode.ts";
import { holdOf } from "../../steps/hold.ts";
import { openSource } from "../../engine/catalog/open_step.ts";
import { S3_SINK } from "./sink.ts";
import { S3_SOURCE } from "./source.ts";
import { PermanentError, type ResumePoint } from "../../steps/step.ts";

const { signal } = new AbortController();

/** `point` is what a node would have committed. */
async function read(s3: MockS3, from?: ResumePoint, options = {}) {
  let position = from?.position;
  const progress = {
    usedUpTo: 0n,
    rebase: () => {},
    committed: () => ({ offset: 0n, position }),
    mark: (it: Uint8Array) => position = it,
  };
  const status = new StageNotices(systemClock);
  const context = testContext({ status });
  const run = new SourceRun(openSource(S3_SOURCE, { ...s3.options, ...options }, context), {
    from,
    progress,
  });
  await run.finished;
  if (run.error) throw run.error;
  const { records, payloads } = run;
  return {
    records,
    payloads,
    warnings: status.warnings,
    point: { sequence: records.at(-1)?.sequence ?? 0n, position: position! },
  };
}

Deno.test("s3 source: an object that arrives in the same second under an earlier key is read once", async () => {
  await using s3 = new MockS3();
  const now = Date.now();
  s3.put("in/b.jsonl", '{"b":1}\n', now);
  const first = await read(s3);
  s3.put("in/a.jsonl", '{"a":1}\n', now);
  const second = await read(s3, first.point);
  assert.deepEqual([first.payloads, second.payloads], [['{"b":1}'], ['{"a":1}']]);
  assert.deepEqual((await read(s3, second.point)).payloads, []);
  await assert.rejects(read(s3, second.point, { prefix: "other/" }), /another bucket or prefix/);
});

Deno.test("s3 source: types come from all objects, also from finished ones and workbooks", async () => {
  await using s3 = new MockS3();
  const options = { detectTypes: true };
  s3.put("a.csv", "zip,n\n01067,1\n");
  const first = await read(s3, undefined, options);
  s3.put("b.xlsx", workbookOf({ S: rowsOf(["n", "zip"], [2, 10115]) }));
  s3.put("c.csv", "zip,n\n20095,3\n");
  const second = await read(s3, first.point, options);
  assert.deepEqual(second.payloads, ['{"n":2,"zip":"10115"}', '{"zip":"20095","n":3}']);
  const { records } = await read(s3, undefined, { tables: true });
  assert.deepEqual(records.map((it) => it.metadata?.get("table")), ["a", "b", "c"]);
});

Deno.test("s3 source: all members of gzip and frames of zstd, whatever Content-Encoding says", async () => {
  await using s3 = new MockS3();
  const pack = (by: (text: string) => Buffer) => Buffer.concat([by("1\n"), by("2\n")]);
  s3.put("a.jsonl.gz", pack(gzipSync));
  s3.put("b.jsonl.gz", pack(gzipSync), Date.now(), { "content-encoding": "gzip" });
  s3.put("c.jsonl.zst", pack(zstdCompressSync));
  assert.equal((await read(s3)).payloads.join(""), "121212");
});

Deno.test("s3 source: responses that end early leave no gap, and a restart continues inside", async () => {
  await using s3 = new MockS3();
  const lines = Array.from({ length: 5_000 }, (_, i) => `{"id":${i}}`);
  s3.put("a.jsonl", lines.join("\n"));
  s3.cutAfter = 9_999;
  const { payloads, records } = await read(s3);
  assert.deepEqual(payloads, lines);
  assert.deepEqual((await read(s3, records[4_000])).payloads, lines.slice(4_001));
  s3.put("a.jsonl", "{}\n");
  const again = await read(s3, records[4_000]);
  assert.match(again.warnings.join(), /a.jsonl was removed or replaced while it was read/);
  assert.deepEqual(again.payloads, ["{}"]);
});

Deno.test("s3 source: an object that is replaced is reported, unless it was read to its end", async () => {
  await using s3 = new MockS3();
  for (let i = 10; i < 30; i++) s3.put(`${i}.jsonl`, `"${"x".repeat(40_000)}"\n`);
  const source = new StoppingSource(S3_SOURCE, s3.options);
  await source.run(1);
  s3.put("10.jsonl", "{}\n");
  source.onPush = () => Promise.resolve(void s3.put("29.jsonl", "{}\n"));
  assert.deepEqual(await source.run(), [
    "s3://lake/29.jsonl was removed or replaced before it was read",
  ]);
  assert.deepEqual(await source.run(), []);
});

Deno.test("s3 source: a record never has parts of two versions of an object", async () => {
  await using s3 = new MockS3();
  s3.put("a.jsonl", '"old old"\n');
  s3.cutAfter = 5;
  s3.intercept = ({ headers }) => {
    if (headers.get("range")?.startsWith("bytes=5-")) s3.put("a.jsonl", '"new new"\n');
    return undefined;
  };
  const { payloads } = await read(s3);
  assert.deepEqual(s3.lines(), ['"new new"']);
  assert.deepEqual(payloads.filter((it) => it !== '"new new"'), []);
});

Deno.test("s3 source: every page of a listing, true keys, and a bad object costs itself", async () => {
  await using s3 = new MockS3();
  const keys = ["100%25.json", "a b+c.json", "dt=2026-01-01/x.json", "é&<.json"];
  for (let i = 0; i < 1_100; i++) s3.put(`_logs/${i}`, "ignored");
  for (const key of keys) s3.put(key, "{}");
  s3.put("cut.parquet", "PAR1\x15 and no more");
  s3.put("cut.zst", zstdCompressSync("{}\n".repeat(100)).subarray(0, -2));
  const [good, bad] = [[] as string[], [] as string[]];
  for (const { error, metadata } of (await read(s3)).records) {
    if (error) bad.push(error);
    else good.push(metadata!.get("key")!);
  }
  assert.deepEqual(good, keys);
  assert.match(
    bad.join(),
    /cut.parquet is not a complete Parquet file.*cut.zst is not a complete zstd/,
  );
});

Deno.test("s3: wrong settings name their cause at the first call", async () => {
  await using s3 = new MockS3();
  const causes = [
    [s3Error(404, "NoSuchBucket"), /NoSuchBucket.*create the bucket/],
    [s3Error(403, "InvalidAccessKeyId"), /check the option credentials/],
    [
      s3Error(400, "AuthorizationHeaderMalformed", "<Region>eu-west-1</Region>"),
      /set region: eu-west-1/,
    ],
  ] as const;
  for (const [response, message] of causes) {
    s3.intercept = () => response.clone();
    const isRight = (error: Error) =>
      error instanceof PermanentError && message.test(error.message);
    await assert.rejects(readAll(S3_SOURCE, s3.options, testContext()), isRight);
    await withSink(
      S3_SINK,
      s3.options,
      testContext(),
      (sink) => assert.rejects(sink.call(RecordList.of([record({})]), signal), isRight),
    );
  }
});

Deno.test("s3 sink: records are held until their time, and no object replaces another", async () => {
  await using s3 = new MockS3();
  let endHour = () => {};
  const after: typeof systemTimers.after = (ms, task) =>
    ms === 3_600_000 ? (endHour = task, () => {}) : systemTimers.after(ms, task);
  const context = testContext({ timers: { after } });
  for (const run of [0, 1]) {
    await withSink(S3_SINK, { ...s3.options, every: "1h" }, context, async (sink) => {
      const [result] = await sink.call(RecordList.of([record({ run })]), signal);
      const hold = holdOf(result)!;
      assert.deepEqual([hold.state, s3.keys.length], ["pending", run]);
      endHour();
      await until("the object", () => hold.state === "written" || undefined);
    });
  }
  assert.deepEqual(s3.lines(), ['{"run":0}', '{"run":1}']);
});

Deno.test("s3 sink: an upload whose response is lost is stored once", async () => {
  await using s3 = new MockS3();
  s3.intercept = ({ method, url }) => {
    if (method !== "PUT" || s3.keys.length > 0) return;
    s3.put(new URL(url).pathname.slice("/lake/".length), "1\n");
    return s3Error(500, "InternalError");
  };
  await withSink(S3_SINK, s3.options, testContext(), async (sink) => {
    const hold = holdOf((await sink.call(RecordList.of([record(1)]), signal))[0])!;
    hold.flush();
    await hold.ended;
    assert.deepEqual([hold.state, s3.lines()], ["written", ["1"]]);
  });
});

Deno.test("s3 sink: a stop between two objects warns of those that are written again", async () => {
  await using s3 = new MockS3();
  const status = new StageNotices(systemClock);
  const options = { ...s3.options, prefix: "${record.json.c}/" };
  await withSink(S3_SINK, options, testContext({ status }), async (sink) => {
    const records = RecordList.of([record({ c: "a" }), record({ c: "b" })]);
    const hold = holdOf((await sink.call(records, signal))[0])!;
    s3.intercept = ({ method, url }) => {
      if (method !== "PUT" || !url.includes("/b/")) return;
      hold.abandon();
      return s3Error(500, "InternalError");
    };
    hold.flush();
    await hold.ended;
    assert.deepEqual([hold.state, s3.keys.length], ["lost", 1]);
    assert.match(status.warnings.join(), /records of 1 object are written a second time/);
  });
});

Deno.test("s3 sink: a value is one name below the prefix, and an object ends at maxBytes", async () => {
  await using s3 = new MockS3();
  const options = { ...s3.options, prefix: "out/${record.json.c}/", maxBytes: 100 };
  await withSink(S3_SINK, options, testContext(), async (sink) => {
    const results = await call(
      sink,
      [{}, { c: null }, { c: "a/b" }, { c: ".." }].map((it) => record(it)),
    );
    for (const result of results) assert.notEqual(result, "done");
    await call(sink, Array.from({ length: 25 }, () => record({ c: "DE" })));
  });
  assert.deepEqual(
    s3.keys.map((key) => [key.slice(0, 7), s3.lines(key).length]),
    [10, 10, 5].map((n) => ["out/DE/", n]),
  );
});

Deno.test("s3 source: Parquet or Avro within gzip is not called incomplete", async () => {
  await using s3 = new MockS3();
  s3.put("a.avro.zst", zstdCompressSync("Obj\x01"));
  s3.put("b.parquet.gz", gzipSync("PAR1\x15"));
  const errors = (await read(s3)).records.map(({ error }) => error);
  assert.match(errors.join(), /avro within zstd; unpack it,.*parquet within gzip; unpack it$/);
});

Deno.test("s3 source: an ORC object is one dead letter, and text that starts alike is read", async () => {
  await using s3 = new MockS3();
  s3.put("a.orc", Buffer.from("4f52430a061204080350000a0a0a0a0a", "hex"));
  s3.put("b.orc", Buffer.from("4f52431100000a06120408030a0a", "hex"));
  s3.put("c.csv", "ORC\n\n1\n");
  const { records, payloads } = await read(s3);
  assert.match(
    records.map(({ error }) => error).join(),
    /^\S+a.orc is ORC.*Parquet,\S+b.orc is ORC.*,$/,
  );
  assert.deepEqual(payloads.slice(2), ['{"ORC":"1"}']);
});

Deno.test("s3 source: all keys decide the types of partitions, also after a restart", async () => {
  await using s3 = new MockS3();
  s3.put("t/a=1/zip=10115/x.jsonl", '{"id":1}\n{"id":2}\n');
  s3.put("t/a=2/zip=01067/x.jsonl", '{"id":3}\n');
  const { payloads, records } = await read(s3, undefined, { partitions: true });
  assert.deepEqual(payloads, [
    '{"id":1,"a":1,"zip":"10115"}',
    '{"id":2,"a":1,"zip":"10115"}',
    '{"id":3,"a":2,"zip":"01067"}',
  ]);
  assert.deepEqual((await read(s3, records[0], { partitions: true })).payloads, payloads.slice(1));
  assert.deepEqual((await read(s3)).payloads, payloads);
});

Deno.test("s3 source: unfinished work is read only if match names it, and a table is refused", async () => {
  await using s3 = new MockS3();
  const folders = ["_2024", "_temporary/0", ".spark-staging-1", "_delta_log"];
  folders.forEach((folder, i) => s3.put(`t/${folder}/x.json`, `${i}`));
  const matching = async (match: string) => (await read(s3, undefined, { match })).payloads;
  assert.deepEqual(await matching("*.json"), ["0"]);
  assert.deepEqual(await matching("**/_temporary/**"), ["1"]);
  assert.deepEqual((await read(s3)).warnings.filter((it) => /Delta/.test(it)), []);
  assert.match((await read(s3)).warnings.join(), /objects such as t\/_2024\/x.json are not read/);
  s3.put("t/k=1/x.parquet", "PAR1");
  s3.put("u/data/x.parquet", "PAR1");
  s3.put("u/metadata/00001-a.metadata.json", "{}");
  const tables = { "t/": "Delta Lake", "t/k=1/": "Delta Lake", u: "Iceberg", "u/data": "Iceberg" };
  for (const [prefix, format] of Object.entries(tables)) {
    const options = { prefix, match: "*.parquet" };
    const refusal = new RegExp(`s3://lake/${prefix[0]}/ is a table of ${format}`);
    await assert.rejects(read(s3, undefined, options), refusal);
    await read(s3, undefined, { ...options, ignoreTableLog: true });
  }
});

Deno.test("s3 source: narrowing match and undoing that reads only what is new", async () => {
  await using s3 = new MockS3();
  s3.put("a.json", "1");
  s3.put("b.jsonl", "2");
  const first = await read(s3);
  s3.put("c.json", "3");
  s3.put("d.jsonl", "4");
  const narrowed = await read(s3, first.point, { match: "*.json" });
  const undone = await read(s3, narrowed.point);
  assert.deepEqual([narrowed.payloads, undone.payloads], [["3"], ["4"]]);
});

Deno.test("s3 source: a followed object that is overwritten gets a warning, and a new one none", async () => {
  await using s3 = new MockS3();
  s3.put("old.jsonl", "1\n");
  const { point: from } = await read(s3);
  const status = new StageNotices(systemClock);
  const options = { ...s3.options, follow: true, interval: "10ms" };
  const context = testContext({ status, mode: ON_NODE });
  const run = new SourceRun(openSource(S3_SOURCE, options, context), { from });
  const upload = async (key: string, ...lines: string[]): Promise<string> => {
    s3.put(key, lines.join("\n"));
    await until("it is read", () => run.payloads.at(-1) === lines.at(-1) || undefined);
    return status.warnings.join();
  };
  try {
    assert.equal(await upload("new.jsonl", "2"), "");
    assert.match(await upload("new.jsonl", "2", "3"), /new.jsonl is read .* it was overwritten/);
    assert.match(await upload("old.jsonl", "1", "4"), /old.jsonl is read .* it was overwritten/);
  } finally {
    await run.stop();
  }
});

Deno.test("s3 source: an object that is overwritten between two runs gets a warning", async () => {
  await using s3 = new MockS3();
  for (const name of ["a", "b", "c"]) s3.put(`${name}.jsonl`, "1\n");
  const first = await read(s3);
  s3.put("d.jsonl", "2\n");
  const second = await read(s3, first.point);
  assert.deepEqual([second.payloads, second.warnings], [["2"], []]);
  s3.put("b.jsonl", "1\n3\n");
  s3.put("e.jsonl", "4\n");
  // The position of a record is that of an interrupted pass.
  for (const from of [second.point, first.records[1], first.records[2]]) {
    const { warnings } = await read(s3, from);
    assert.match(warnings.join(), /b.jsonl (is read .* it was overwritten|was replaced)/);
    assert.doesNotMatch(warnings.join(), /[acde].jsonl/);
  }
});

Deno.test("s3 source: the lag counts from the oldest unread object", async () => {
  await using s3 = new MockS3();
  const oldest = Date.UTC(2020, 0);
  s3.put("in/a.jsonl", "{}\n".repeat(20_000), oldest + 60_000);
  s3.put("in/b.jsonl", "{}\n", oldest);
  assert.equal(await findWaitingSince(openSource(S3_SOURCE, s3.options, testContext())), oldest);
});

Deno.test("s3 source: an object in doubt blocks, and is read once an option decides", async () => {
  const cases: [text: string, refusal: RegExp, options: object, rows: string[]][] = [
    ["id,n\nb,2\nTotal,2\n", /skipFooter: 1/, { skipFooter: 1 }, ['{"id":"b","n":"2"}']],
    ["id\nb\n", /lacks the column "n"/, { allowMissingColumns: true }, ['{"id":"b"}']],
  ];
  for (const [text, refusal, options, rows] of cases) {
    await using s3 = new MockS3();
    s3.put("a.csv", "id,n\na,1\n");
    const { point } = await read(s3);
    s3.put("b.csv", text);
    await assert.rejects(read(s3, point), refusal);
    assert.deepEqual((await read(s3, point, options)).payloads, rows);
  }
});

Deno.test("s3 source: a job reads part-10 after part-2", async () => {
  await using s3 = new MockS3();
  for (const n of [1, 10, 2]) s3.put(`part-${n}.jsonl`, `${n}\n`);
  const context = testContext({ mode: { kind: "whole_job", job: {} } });
  const records = await readOffer(openSource(S3_SOURCE, s3.options, context));
  assert.deepEqual(records.map(({ payload }) => new TextDecoder().decode(payload)), [
    "1",
    "2",
    "10",
  ]);
});
