import assert from "node:assert/strict";
import { systemClock } from "../base/system.ts";
import { RecordList } from "../model/record/mod.ts";
import { call, record, testContext, transform, withFolder } from "../steps/fixtures_test.ts";
import { openStep } from "../engine/catalog/mod.ts";
import { StageNotices, StepUnavailableError, validateOptions } from "../steps/mod.ts";
import { checkOptions } from "../steps/options/parse_options.ts";
import { DEDUPE } from "./dedupe.ts";
import { FLATTEN } from "./flatten.ts";
import { KEEP } from "./keep.ts";
import { LOOKUP } from "../connectors/mod.ts";
import { PARSE } from "./parse.ts";
import { SET } from "./set.ts";
import { SPLIT } from "./split.ts";

Deno.test("keep leaves the named fields as they are written", async () => {
  const payload =
    '{"n":1.50,"x":1,"c":{"a":"\\u00e9","b":2},"l":[{"s":1,"t":2},3,[{"t":4}]],"d.e":{"f":1,"g":2}}';
  assert.deepEqual(
    await transform(KEEP, ["c.a", "n", "l.s", "d.e.f", "no"], payload, '{"c":"secret"}', "[1]"),
    [
      '{"n":1.50,"c":{"a":"\\u00e9"},"l":[{"s":1},[{}]],"d.e":{"f":1}}',
      "{}",
      "the payload is not a JSON object",
    ],
  );
  assert.deepEqual(await transform(KEEP, ["c.a", "c"], payload), ['{"c":{"a":"\\u00e9","b":2}}']);
});

Deno.test("flatten joins names, and refuses collisions and payloads that explode", async () => {
  const payload = '{"a":{"b":{"c":12345678901234567890},"l":[{"x":1}],"e":{}},"n":1.0}';
  assert.deepEqual(await transform(FLATTEN, { separator: "." }, payload), [
    '{"a.b.c":12345678901234567890,"a.l":[{"x":1}],"a.e":{},"n":1.0}',
  ]);
  const deep = `${'{"a":'.repeat(5_000)}1${"}".repeat(5_000)}`;
  const wide = { ["k".repeat(100_000)]: { ...Array.from({ length: 10_000 }, () => 1) } };
  const results = await transform(FLATTEN, {}, { a_b: 1, a: { b: 2 } }, deep, wide);
  assert.match(
    results.join("\n"),
    /^two fields would be named "a_b".*\n.*too deeply.*\n.*larger than/,
  );
});

async function parsed(format: unknown, ...lines: string[]): Promise<unknown[]> {
  const results = await transform(PARSE, { line: format }, ...lines.map((line) => ({ line })));
  return results.map((result) => result.startsWith("{") ? JSON.parse(result).line : result);
}

Deno.test("parse makes an object of the named groups of a regex", async () => {
  const regex = String.raw`^(?P<level>\w+)(?: \[(?<id>\d+)\])? (.)(?P<text>.*)$`;
  assert.deepEqual(await parsed({ regex }, 'WARN [7] 😀a "b"', "INFO :x", "?"), [
    { level: "WARN", id: "7", text: 'a "b"' },
    { level: "INFO", id: null, text: "x" },
    'line: "?" does not match the regex',
  ]);
  assert.match(String(await parsed({ regex }, "a".repeat(1e6))), /the limit for this pattern is/);
  for (
    const [regex, message] of [["(?P<a>", /does not compile/], ["(a)", /no named group/]] as const
  ) {
    const [finding] = checkOptions(PARSE, { line: { regex } });
    assert.equal(finding?.path, "line.regex");
    assert.match(finding.message, message);
  }
});

Deno.test("parse reads the common and the combined access log", async () => {
  const start = "::1 - jane doe [17/Dec/2026:10:00:00 -0500]";
  const common = {
    ...{ client: "::1", identity: null, user: "jane doe", time: "2026-12-17T10:00:00-05:00" },
    ...{ method: "GET", path: "/a b", protocol: "HTTP/1.1", status: 304, bytes: 0 },
    ...{ referer: null, user_agent: null, extra: null },
  };
  const [wrongDay, ...results] = await parsed(
    "access_log",
    `${start.replace("17/Dec", "30/Feb")} "-" 400 0`,
    `${start} "GET /a b HTTP/1.1" 304 -`,
    String.raw`${start} "GET /a b HTTP/1.1" 304 0 "-" "a \"b\" \xC3\xA9" 0.012`,
    String.raw`${start} "\x16\x03\xFF" 304 0 "-" "-"`,
  );
  assert.match(String(wrongDay), /is not in the common or combined log format/);
  assert.deepEqual(results, [
    common,
    { ...common, user_agent: 'a "b" é', extra: "0.012" },
    { ...common, method: null, protocol: null, path: String.raw`\x16\x03\xFF` },
  ]);
});

Deno.test("parse reads logfmt", async () => {
  const line = String.raw` a=1 msg="x \"y\"\n" url=/a?b=c empty= flag a=2 `;
  const [pairs, ...errors] = await parsed("logfmt", line, 'a="open', "only words", "a=1 =2");
  assert.deepEqual(pairs, { a: "2", msg: 'x "y"\n', url: "/a?b=c", empty: "", flag: true });
  for (const error of errors) assert.match(String(error), /is not logfmt/);
});

Deno.test("lookup adds rows, follows its file, and blocks while that is invalid", () =>
  withFolder(async (folder) => {
    const file = `${folder}/t.csv`;
    const options = { file, column: "id", key: "record.json.k", into: "row" };
    const status = new StageNotices(systemClock);
    const step = openStep(LOOKUP, options, testContext({ folder, status }));
    const find = (...keys: unknown[]) => call(step, keys.map((k) => record({ k })));
    const isBlocked = (message: RegExp) => (error: unknown) =>
      error instanceof StepUnavailableError && message.test(error.message);
    await assert.rejects(find(1), isBlocked(/t.csv: does not exist/));
    await Deno.writeTextFile(file, '\ufeffid;name\r\n7;"a;b"\r\n9;old\r\n9;new\r\n7;"a;b"');
    assert.deepEqual(await find(7, "7", 8, 9), [
      '{"k":7,"row":{"id":"7","name":"a;b"}}',
      '{"k":"7","row":{"id":"7","name":"a;b"}}',
      `${file} has no row whose id is "8"; add one, or set missing to null`,
      `${file} has several rows whose id is "9"; remove all but one, or add a column to the key`,
    ]);
    assert.deepEqual(status.warnings, []);
    await Deno.writeTextFile(file, "id,name\n8,new\n");
    assert.deepEqual(await find(8), ['{"k":8,"row":{"id":"8","name":"new"}}']);
    for (
      const [text, message] of [["", /is empty/], ["ID,a\n1,2", /has no column id/], [
        "id,a\n1,2\n1,2,3",
        /line 3/,
      ]] as const
    ) {
      await Deno.writeTextFile(file, text);
      await assert.rejects(find(8), isBlocked(message));
    }
    await assert.rejects(
      call(openStep(LOOKUP, options, testContext()), []),
      isBlocked(/is outside/),
    );
  }));

Deno.test("lookup keeps the digits of JSON lines, and can give null for a missing key", () =>
  withFolder(async (folder) => {
    const file = `${folder}/t.jsonl`;
    const row = '{"id":12345678901234567890,"rate":1.10}';
    await Deno.writeTextFile(file, `${row}\n{"other":1}\n`);
    for (const missing of [null, "null"]) {
      const options = { file, column: "id", key: "record.json.k", into: "a.b", missing };
      const step = openStep(LOOKUP, options, testContext({ folder }));
      assert.deepEqual(
        await call(step, ['{"k":12345678901234567890}', '{"k":null}'].map((it) => record(it))),
        [
          `{"k":12345678901234567890,"a":{"b":${row}}}`,
          '{"k":null,"a":{"b":null}}',
        ],
      );
    }
  }));

Deno.test("dedupe drops other records with a key, never the first one, until it forgets", async () => {
  let nowMs = 0;
  const clock = { wall: () => nowMs, monotonic: () => nowMs };
  const status = new StageNotices(clock);
  const options = { key: "record.json.k", within: "1m30s", maxKeys: 2 };
  const step = openStep(DEDUPE, options, testContext({ clock, status }));
  const passes = async (...pairs: [number, unknown][]) =>
    (await call(step, pairs.map(([sequence, k]) => record({ k }, { sequence }))))
      .map((result) => Number(result !== "done")).join("");
  const long = "x".repeat(100);
  assert.equal(
    await passes([1, "a"], [2, "a"], [3, long], [4, long], [5, null], [6, null]),
    "101011",
  );
  assert.equal(await passes([1, "a"], [2, "a"], [3, long]), "101");
  nowMs = 89_999;
  assert.equal(await passes([7, "a"]), "0");
  nowMs = 90_000;
  assert.equal(await passes([8, "a"], [9, "a"]), "10");
  assert.deepEqual(status.warnings, []);
  assert.equal(await passes([10, "b"], [11, "c"], [12, "b"], [13, "a"], [0, "a"]), "11011");
  assert.match(status.warnings.join(), /raise maxKeys.*not deduplicated/);
  for (const within of [10, "10", "0s", "1 week"]) {
    assert.match(validateOptions(DEDUPE, { ...options, within })[0]?.message ?? "", /such as 90s/);
  }
});

Deno.test("uuid() does not depend on what earlier steps have set", async () => {
  const uuidsAt = async (nowMs: number) => {
    const context = testContext({ clock: { wall: () => nowMs, monotonic: () => 0 } });
    const split = openStep(SPLIT, { field: "items", set: { at: "now()" } }, context);
    const [result] = await split.call(
      RecordList.of([record({ items: [{}, {}] })]),
      new AbortController().signal,
    );
    assert.ok(result?.kind === "outputs");
    assert.equal(result.records[0]?.text, `{"at":"${new Date(nowMs).toISOString()}"}`);
    return await call(openStep(SET, { ".": "uuid()" }, context), result.records);
  };
  const uuids = await uuidsAt(1_000);
  assert.deepEqual(await uuidsAt(2_000), uuids);
  assert.equal(new Set(uuids).size, 2);
});
