// The keys of `dedupe` and `lookup`.

import assert from "node:assert/strict";
import { seededRng } from "../base/mod.ts";
import { systemClock } from "../base/system.ts";
import { RecordList } from "../model/record/mod.ts";
import { call, record, testContext, withFolder } from "../steps/fixtures_test.ts";
import { openStep } from "../engine/catalog/mod.ts";
import { PermanentError, StageNotices, toStageConfig, validateOptions } from "../steps/mod.ts";
import { checkOptions } from "../steps/options/parse_options.ts";
import { fromStageConfig } from "../steps/options/stage_config.ts";
import type { FullContext, KeptKeys } from "../steps/step.ts";
import { DEDUPE } from "./dedupe.ts";
import { LOOKUP } from "../connectors/mod.ts";
import { SeenKeys } from "./seen_keys.ts";

const stored = (options: Record<string, unknown>) => fromStageConfig(toStageConfig(options));

async function passes(key: unknown, payloads: unknown[], context = testContext()) {
  const step = openStep(DEDUPE, stored({ key, within: "1h" }), context);
  const results = await call(step, payloads.map((it, i) => record(it, { sequence: i + 1 })));
  return results.map((result) => Number(result !== "done")).join("");
}

Deno.test("a list as the key of dedupe is a list of expressions", async () => {
  const rows = [{ a: 1, b: 1 }, { a: 1, b: 2 }, { a: 2, b: 1 }, { a: 1, b: 2 }];
  assert.equal(await passes(["record.json.a", "record.json.b"], rows), "1110");
  assert.equal(await passes("[record.json.a, record.json.b]", rows), "1110");
  assert.equal(await passes(["record.json.a", 7], rows), "1010");
});

Deno.test("records with an empty key pass dedupe, with a warning if all have one", async () => {
  assert.equal(
    await passes("record.json.a", ["", "", " ", " ", 0, 0].map((a) => ({ a }))),
    "111110",
  );
  const rows = [{}, {}, { a: "" }, { a: "" }, { b: "," }, { b: "," }, { b: "null" }, { b: "null" }];
  assert.equal(await passes("[record.json.?a, record.json.?b]", rows), "11111010");
  const status = new StageNotices(systemClock);
  assert.equal(await passes("record.json.?x", rows, testContext({ status })), "11111111");
  assert.match(status.warnings.join(), /the key was empty in every record/);
});

Deno.test("dedupe knows the keys of an earlier run until their time is over", async () => {
  const hourMs = 3_600_000;
  for (const pauseMs of [0, 1, hourMs - 1_000, hourMs + 1_000]) {
    const stored = new Map<Uint8Array, number>();
    const kept: KeptKeys = {
      add: (key, seenAt) => void stored.set(Uint8Array.from(key), seenAt),
      onDeadLetter() {},
      load(sinceMs, take) {
        for (const [key, seenAt] of stored) if (seenAt > sinceMs) take(key, seenAt);
        return Promise.resolve();
      },
    };
    const run = (atMs: number, ids: number[]): Promise<string> => {
      const clock = { monotonic: () => 0, wall: () => Date.UTC(2026, 0) + atMs };
      const mode = { kind: "continuing_job", job: {} } as const;
      return passes("id", ids.map((id) => ({ id })), testContext({ clock, mode, keptKeys: kept }));
    };
    assert.equal(await run(0, [1, 2]), "11");
    assert.equal(await run(pauseMs, [1, 3, 2]), pauseMs < hourMs ? "010" : "111", `${pauseMs} ms`);
  }
});

Deno.test("a constant key is refused, and blocks a stored dedupe", async () => {
  const errorsOf = (key: unknown) => {
    const options = stored({ key, within: "1h" });
    assert.deepEqual(validateOptions(DEDUPE, options), []);
    return checkOptions(DEDUPE, options).map(({ path, message }) => `${path}: ${message}`).join();
  };
  for (
    const key of ['"record.json.id"', 7, true, [], [1, '"a"'], { a: "record.json.id" }, "1 + 1"]
  ) {
    assert.match(errorsOf(key), /^key: is the same for every record/);
    await assert.rejects(passes(key, [{}]), (error) => {
      return error instanceof PermanentError && /all records but one/.test(error.message);
    });
  }
  assert.match(errorsOf(["record.json.id", "name + 1"]), /^key\[1\]: .*name/);
  await assert.rejects(passes(["record.json.id", "name + 1"], [{}]), PermanentError);
  for (const key of ["record.key", "record.json.?id", "uuid()", 'formatTime(now(), "%H")']) {
    assert.equal(errorsOf(key), "");
  }
});

Deno.test("the table of keys behaves like a map with an order, a time and a limit", () => {
  const rng = seededRng(7);
  for (const maxKeys of [1, 3, 4_096, 9_000]) {
    const [table, model] = [new SeenKeys(20_000, maxKeys, 1), new Map<string, number[]>()];
    const order: string[] = [];
    let [nowMs, oldest] = [0, 0];
    for (let id = 1; id < 40_000; id++) {
      nowMs += rng.next() < 0.0002 ? 15_000 : 1;
      const number = Math.floor(rng.next() * 3 * maxKeys);
      const key = ["", "é", "€", "x".repeat(36)][number % 4]! + number;
      while (model.size > 0 && model.get(order[oldest]!)![1]! <= nowMs) {
        model.delete(order[oldest++]!);
      }
      table.setKey(key);
      assert.equal(table.add(id, nowMs), model.get(key)?.[0]);
      if (model.has(key)) continue;
      if (model.size === maxKeys) model.delete(order[oldest++]!);
      model.set(key, [id, nowMs + 20_000]);
      order.push(key);
    }
  }
});

Deno.test("dedupe stops growing near the memory limit, and says so", async () => {
  const status = new StageNotices(systemClock);
  let freeBytes = 0;
  const context = testContext({ status, freeMemoryBytes: () => freeBytes });
  const step = openStep(DEDUPE, { key: "record.sequence_number", within: "1h" }, context);
  const records = Array.from({ length: 65_537 }, (_, i) => record("", { sequence: i + 1 }));
  await step.call(RecordList.of(records.slice(0, -1)), new AbortController().signal);
  assert.deepEqual(status.warnings, []);
  await call(step, records.slice(-1));
  assert.match(status.warnings.join(), /memory is near its limit, so only 65536 keys are kept/);
  freeBytes = 1e9;
  const again = (sequence: number) => record("", { sequence, idempotencyKey: "other" });
  assert.deepEqual(await call(step, [again(1), again(2)]), ["", "done"]);
});

function lookUp(name: string, content: string, options: object, rest: Partial<FullContext> = {}) {
  return async (...payloads: string[]) => {
    let results: string[] = [];
    await withFolder(async (folder) => {
      await Deno.writeTextFile(`${folder}/${name}`, content);
      const all = stored({
        file: `${folder}/${name}`,
        key: "record.json.k",
        into: "r",
        ...options,
      });
      assert.deepEqual([...validateOptions(LOOKUP, all), ...checkOptions(LOOKUP, all)], []);
      // The file counts as complete.
      const clock = { ...systemClock, wall: () => Date.now() + 1_000 };
      const step = openStep(LOOKUP, all, testContext({ ...rest, env: {}, folder, clock }));
      results = await call(step, payloads.map((it) => record(it))).finally(() => step.close());
    });
    return results.map((it) => /"r":(.*)\}$/.exec(it)?.[1] ?? it.replace(/^\S+ |;.*/g, ""));
  };
}

const keys = (...values: string[]) => values.map((k) => `{"k":${k}}`);

Deno.test("lookup compares numbers by value, and two strings as text", async () => {
  const rows = ['{"k":2.0}', '{"k":1.50}', '{"k":1e3}', '{"k":9007199254740993}'];
  assert.deepEqual(
    await lookUp("t.json", rows.join("\n"), { column: "k" })(
      ...keys("2", "2.0", "1.5", '"1.50"', "1000", "9007199254740993", "9007199254740992"),
    ),
    [0, 0, 1, 1, 2, 3].map((i) => rows[i]).concat('has no row whose k is "9007199254740992"'),
  );
  assert.deepEqual(
    await lookUp("t.csv", "k,n\n1.1,a\n1.10,b\n2.50,c\n007,d\n", { column: "k", missing: null })(
      ...keys("1.1", '"1.10"', "2.5", '"2.5"', "7"),
    ),
    ['{"k":"1.1","n":"a"}', '{"k":"1.10","n":"b"}', '{"k":"2.50","n":"c"}', "null", "null"],
  );
});

Deno.test("lookup finds rows by several columns and by nested fields", async () => {
  const table = '{"a":"x","b":{"c":1}}\n{"a":"x","b":{"c":2}}\n{"a":"y"}\n';
  for (const key of [["record.json.a", "record.json.c"], "[record.json.a, record.json.c]"]) {
    assert.deepEqual(
      await lookUp("t.json", table, { column: ["a", "b.c"], key })(
        '{"a":"x","c":2}',
        '{"a":"y","c":2}',
      ),
      ['{"a":"x","b":{"c":2}}', 'has no row whose a is "y" and b.c is "2"'],
    );
  }
  const single = lookUp("t.json", table, { column: "a", key: ["record.json.k"] });
  assert.deepEqual(await single('{"k":"y"}'), ['{"a":"y"}']);
  const errorOf = (options: object) =>
    checkOptions(LOOKUP, stored({ file: "t", into: "r", ...options }))[0]?.message ?? "";
  assert.match(
    errorOf({ column: "a", key: ["record.json.a", "record.json.b"] }),
    /one expression for/,
  );
  assert.match(errorOf({ column: "a", key: '"x"' }), /is the same for every record/);
});

Deno.test("lookup has the options that its messages advise", async () => {
  const cases: [string, string, RegExp, object, string][] = [
    [
      "t.csv",
      "Spend,June,\nk,n,sum\n1,a,3\n",
      /skipRows: 1/,
      { skipRows: 1 },
      '{"k":"1","n":"a","sum":"3"}',
    ],
    ["t.csv", "k;a,b\n1;2,5\n", /set delimiter: ";"/, { delimiter: ";" }, '{"k":"1","a,b":"2,5"}'],
    ["t.csv", "1,a\n2,b\n", /set header: false/, { columns: ["k", "n"] }, '{"k":"1","n":"a"}'],
    ["t.txt", "a\n1\n", /format to csv, text/, { format: "text", column: "line" }, '{"line":"1"}'],
  ];
  for (const [name, content, message, remedy, row] of cases) {
    await assert.rejects(lookUp(name, content, { column: "k" })('{"k":1}'), (error) => {
      return error instanceof PermanentError && message.test(error.message);
    });
    assert.deepEqual(await lookUp(name, content, { column: "k", ...remedy })('{"k":1}'), [row]);
  }
});

Deno.test("lookup keeps rows of any size and shape, and blocks before the memory limit", async () => {
  const rows = Array.from(
    { length: 300 },
    (_, k) => JSON.stringify({ k, [`f${k}`]: "€".repeat(k % 100 === 1 ? 400_000 : 3_000) }),
  );
  const find = (rest = {}) =>
    lookUp("t.json", rows.join("\n"), { column: "k" }, rest)(...rows.map((_, k) => `{"k":${k}}`));
  assert.ok((await find()).join() === rows.join());
  await assert.rejects(find({ freeMemoryBytes: () => 0 }), /t.json: does not fit in memory/);
});
