import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import { relative } from "@std/path";
import { run, withFiles } from "../fixtures_test.ts";

const pipeline = (steps: string, sinks = "{ id: out, stdout: {} }") =>
  `apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: orders }
spec: { source: { file: in.jsonl }, steps: [${steps}], sinks: [${sinks}] }
`;

const test = (dir: string, ...flags: string[]) =>
  run(["test", "-f", `${dir}/orders.yaml`, "--cases", `${dir}/tests`, ...flags]);

const oneCase = (manifest: string, input: string, expected?: object | string) => ({
  "orders.yaml": manifest,
  "tests/orders/a.jsonl": input,
  ...(expected !== undefined && {
    "tests/orders/a.expected.json": typeof expected === "string"
      ? expected
      : JSON.stringify(expected),
  }),
});

Deno.test("--update writes targets, filtered records and dead letters, the same from any folder", () =>
  withFiles(
    oneCase(
      pipeline(
        `{ filter: record.json.n != 0 }, { set: { at: now(), u: uuid(), f: record.metadata.file } }`,
        `{ id: out, file: "\${record.json.c}.jsonl" }, { id: no, stdout: {}, when: "false" }`,
      ),
      '{"n":9007199254740993,"c":"de"}\n{"n":0}\n{"n":2}\n{oops\n{"n":3,"c":"fr"}\n',
    ),
    async (dir) => {
      const missing = await test(dir);
      assert.equal(missing.code, 1);
      assert.match(missing.out, /a\.expected\.json: no such file; --update writes it/);
      assert.equal((await test(dir, "--update")).code, 0);
      const text = await Deno.readTextFile(`${dir}/tests/orders/a.expected.json`);
      assert.match(text, /^ +\{"n":9007199254740993,"c":"de","at":"2026-01-01T00:00:00.000Z",/m);
      assert.ok(!text.includes(dir), text);
      const { sinks, filtered, dead } = JSON.parse(text);
      assert.deepEqual([Object.keys(sinks.out), sinks.no], [["de.jsonl", "fr.jsonl"], []]);
      assert.deepEqual(filtered, { filter: [{ n: 0 }] });
      assert.deepEqual([dead.out[0].payload.n, dead.source[0].payload], [2, { $text: "{oops" }]);
      await Deno.utime(`${dir}/tests/orders/a.jsonl`, 1e9, 1e9);
      assert.equal((await test(relative(".", dir))).out, "ok      orders/a\n");

      await Deno.writeTextFile(`${dir}/tests/orders/a.expected.json`, text.replace("993,", "992,"));
      const { code, out } = await test(dir);
      assert.equal(code, 1);
      assert.match(out, /sink out, target de\.jsonl:\n/);
      assert.match(out, /record 1, n: expected 9007199254740992, got 9007199254740993\n/);
    },
  ));

Deno.test("a filter that drops everything fails, also in the JUnit report", () =>
  withFiles(
    oneCase(pipeline('{ filter: "false" }'), '{"a":"<b>&"}\n', { sinks: { out: [{ a: "<b>&" }] } }),
    async (dir) => {
      const { code, out } = await test(dir, "--junit", `${dir}/reports/junit.xml`);
      assert.equal(code, 1);
      assert.deepEqual(out.split("\n").slice(1, -1), [
        "  sink out: expected 1 record, got 0",
        '    - {"a":"<b>&"}',
        "  filtered out by filter: expected 0 records, got 1",
        '    + {"a":"<b>&"}',
      ]);
      const xml = await Deno.readTextFile(`${dir}/reports/junit.xml`);
      assert.match(xml, /<testsuite name="orders" tests="1" failures="1" errors="0" /);
      assert.match(xml, /<failure message="sink out: [^<]*&lt;b&gt;&amp;[^<]*<\/failure>/);
    },
  ));

Deno.test("a run that ends before its cases replaces the JUnit report of the run before", async () => {
  const passing = { ...oneCase(pipeline(""), "{}", { sinks: { out: [{}] } }), "r.xml": "old" };
  const faults: [Record<string, string>, RegExp][] = [
    [{ "orders.yaml": pipeline("{ fliter: x }") }, /<error message="[^"]*fliter/],
    [{ "tests/b.expected.json": "{}" }, /<error message="[^"]*is not in a folder/],
  ];
  for (const [fault, pattern] of faults) {
    await withFiles({ ...passing, ...fault }, async (dir) => {
      assert.equal((await test(dir, "--junit", `${dir}/r.xml`)).code, 1);
      const xml = await Deno.readTextFile(`${dir}/r.xml`);
      assert.match(xml, /<testsuites tests="1" failures="0" errors="1" /);
      assert.match(xml, pattern);
    });
  }
});

Deno.test("the order of records counts, but not that of fields or the notation of numbers", async () => {
  const resultOf = async (out: string) => {
    let result = "";
    const files = oneCase(
      pipeline(""),
      '{"a":1.50,"b":100}\n{"a":2}\n',
      `{"sinks":{"out":${out}}}`,
    );
    await withFiles(files, async (dir) => {
      result = JSON.parse((await test(dir, "-o", "json")).out).result;
    });
    return result;
  };
  assert.equal(await resultOf('[{"b":1e2,"a":1.5},{"a":2.0}]'), "passed");
  assert.equal(await resultOf('[{"a":2},{"a":1.5,"b":100}]'), "failed");
  assert.equal(await resultOf('[{"a":1.5,"b":"100"},{"a":2}]'), "failed");
  assert.equal(await resultOf('[{"a":1.5,"b":100},{"a":2}],"typo":[]'), "failed");
});

Deno.test("given answers replace services and built-in steps, and --update keeps them", () => {
  const given = {
    now: "2030-05-01T12:00:00+02:00",
    env: { TEST_CASE_SECRET: "s" },
    metadata: { shop: "eu" },
    services: {
      tax: [
        { when: "record.json.n == 1", outputs: [{ n: 10 }, { n: 11 }] },
        { when: "record.json.n == 2", outputs: [] },
        { error: "refused" },
      ],
      lookup: [{ set: { row: "x" } }],
    },
  };
  const steps =
    `{ service: tax }, { lookup: { file: none.csv, column: a, key: record.json.n, into: row } },
    { set: { at: now(), shop: record.metadata.shop } },
    { mask: { fields: [row], with: hash, secret: { env: TEST_CASE_SECRET } } }`;
  const files = oneCase(pipeline(steps), '{"n":1}\n{"n":2}\n{"n":3}\n', { given });
  return withFiles(files, async (dir) => {
    const { out, err } = await test(dir, "--update");
    assert.match(out, /^updated /, out + err);
    const rest = {
      row: createHmac("sha256", "s").update("x").digest("hex"),
      ...{ at: "2030-05-01T10:00:00.000Z", shop: "eu" },
    };
    assert.deepEqual(JSON.parse(await Deno.readTextFile(`${dir}/tests/orders/a.expected.json`)), {
      given,
      sinks: { out: [{ n: 10, ...rest }, { n: 11, ...rest }] },
      filtered: { tax: [{ n: 2 }] },
      dead: { tax: [{ payload: { n: 3 }, error: "refused" }] },
    });
  });
});

Deno.test("a case that cannot be run is an error, and --update leaves its file alone", () => {
  const answers = (tax: object[]) => JSON.stringify({ given: { services: { tax } } });
  const cases: [string, RegExp][] = [
    ["{}", /tax is a service without an endpoint/],
    ["{oops", /is not JSON/],
    ['{"sink":{}}', /sink: unknown key; did you mean sinks\?/],
    ['{"sinks":{"out":[{"out":"{\\":"}],\n"\\u006fut" :[]}}', /json:2: has the key "out" twice/],
    ['{"given":{"now":"today"}}', /given\.now: must be a time/],
    ['{"given":{"services":{"tux":[]}}}', /has no transform "tux"/],
    [answers([{ when: "false" }]), /no answer of tax matches \{"n":1\}/],
    [answers([{ when: "1 +" }]), /answer of tax: 1 \+/],
    [answers([{ set: {}, error: "x" }]), /only one of set, outputs and error/],
  ];
  const files = {
    "orders.yaml": pipeline("{ service: tax }"),
    ...Object.fromEntries(cases.flatMap(([text], i) => [
      [`tests/orders/${i}.jsonl`, '{"n":1}\n'],
      [`tests/orders/${i}.expected.json`, text],
    ])),
    "tests/orders/empty.jsonl": "",
    "tests/orders/empty.expected.json": answers([{}]),
    "tests/orders/lone.expected.json": "{}",
    "tests/renamed/a.jsonl": "{}",
  };
  return withFiles(files, async (dir) => {
    const { code, out } = await test(dir, "--update", "-o", "json");
    assert.equal(code, 1);
    const reports = out.trim().split("\n").map((line) => JSON.parse(line));
    const patterns = [
      ...cases.map(([, it]) => it),
      /no records/,
      /no input/,
      /no pipeline renamed/,
    ];
    assert.deepEqual(reports.map(({ result }) => result), patterns.map(() => "error"));
    patterns.forEach((pattern, i) => assert.match(reports[i].details[0], pattern));
    assert.equal(await Deno.readTextFile(`${dir}/tests/orders/1.expected.json`), "{oops");
  });
});

Deno.test("a folder without cases and flags that do not fit are refused", () =>
  withFiles({ "orders.yaml": pipeline(""), "tests/README.md": "" }, async (dir) => {
    assert.match((await test(dir)).err, /no test cases; write records to .*orders\/first\.jsonl/);
    const wrong = [[], ["--input", "a", "--update"], ["--input", "a", "--expect", "./a"]];
    for (const flags of [...wrong, ["--cases", "a", "--input", "b"]]) {
      assert.equal((await run(["test", "-f", dir, ...flags])).code, 2, String(flags));
    }
  }));
