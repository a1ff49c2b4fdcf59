import assert from "node:assert/strict";
import { systemClock } from "../base/system.ts";
import { openStep } from "../engine/catalog/open_step.ts";
import { call, record, testContext } from "../steps/fixtures_test.ts";
import { StageNotices, toStageConfig } from "../steps/mod.ts";
import { checkOptions, validateOptions } from "../steps/options/parse_options.ts";
import { fromStageConfig } from "../steps/options/stage_config.ts";
import { PARSE } from "./parse.ts";
import { MAX_FORMATS, RULES } from "./parse_options.ts";

const KEEP = { format: ["json", "logfmt"], otherwise: "keep" } as const;
const MERGE = { ...KEEP, merge: true } as const;
const TRACE = "\njava.lang.Error: id=7\n\tat Shop.pay(Shop.java:9)";
const PROSE: readonly string[] = [
  "Starting server",
  "Listening on port=80 now",
  "port=80 is taken",
  "https://shop.example/?a=b",
  "/search?a=b",
  "--port=80",
  "YQ==",
  "YWI=",
  "{'a': 1}",
  '{"a": 1',
  '{"a": NaN}',
  '"GET /" 200',
  TRACE.trim(),
];

function run(
  options: Record<string, unknown>,
  payloads: readonly (string | object)[],
  status: StageNotices = new StageNotices(systemClock),
): Promise<string[]> {
  const step = openStep(PARSE, fromStageConfig(toStageConfig(options)), testContext({ status }));
  return call(step, payloads.map((payload) => record(payload)));
}

async function parse(rule: object, message: unknown): Promise<Record<string, unknown>> {
  return JSON.parse((await run({ message: rule }, [{ message }])).join());
}

Deno.test("the first format that fits counts, each with its own options", async () => {
  const format = ["json", { regex: "^(?P<n>\\d+);" }, { csv: ["a", "b"], delimiter: ";" }];
  const outputs = await run({ m: { format } }, ["42", "7;x", "y;x", "z"].map((m) => ({ m })));
  assert.match(outputs.pop()!, /m: "z" fits no format \(it is not JSON; .*otherwise: keep$/);
  assert.deepEqual(outputs, ['{"m":42}', '{"m":{"n":"7"}}', '{"m":{"a":"y","b":"x"}}']);
  const days = { format: [{ date: "%d.%m.%Y" }, { date: "%Y%m%d" }], nulls: ["-"] };
  assert.deepEqual(await parse(days, 20261217), { message: "2026-12-17" });
  assert.deepEqual(await parse(days, "-"), { message: null });
});

Deno.test("text that fits no format passes unchanged, and is counted as advice", async () => {
  for (const rule of [KEEP, MERGE]) {
    const status = new StageNotices(systemClock);
    const texts = rule === KEEP ? PROSE : [...PROSE, "42", '"x"', "true", "[1]"];
    const payloads = [...texts, null, 7, { a: 1 }].map((it) =>
      `{"a": 1.0,"m": ${JSON.stringify(it)}}`
    );
    assert.deepEqual(await run({ m: rule }, [...payloads, "{}"], status), [...payloads, "{}"]);
    assert.deepEqual(status.problems.map(({ effect, text }) => [effect, text]), [
      ["advice", `${texts.length} values were kept unparsed in m, since no format fits`],
    ]);
  }
  assert.deepEqual(await run({ ".": KEEP, a: "number" }, ["a=1", "up"]), ['{"a":1}', "up"]);
  assert.deepEqual(await parse(MERGE, ""), { message: "" });
});

Deno.test("no format throws for prose", () => {
  const format = ["json", "logfmt", "access_log", "number", "timestamp", { csv: ["a", "b"] }];
  for (const { parse } of RULES.parse({ m: { format } }).m!.formats) {
    for (const text of PROSE) assert.ok("explain" in Object(parse(text, 0)), text);
  }
});

Deno.test("merge overwrites nothing, and keeps the text, digits and any name", async () => {
  const added = '"n":1.10,"id":12345678901234567890,"__proto__":{"a":1},"pod.ip":"x"';
  for (const padding of ["", " ".repeat(200_000)]) {
    const message = `{"message":"in","time":1,"n":0,${padding}${added}}`;
    const payload = JSON.stringify({ time: null, pod: "p", message });
    assert.deepEqual(await run({ message: MERGE }, [payload]), [
      `${payload.slice(0, -1)},${added}}`,
    ]);
  }
  assert.deepEqual(await run({ m: MERGE, n: "number" }, [{ m: "n=1" }]), ['{"m":"n=1","n":1}']);
});

Deno.test("no line of a stack trace is lost", async () => {
  for (
    const message of [`{"level":"error"}${TRACE}`, `level=error${TRACE}`, "level=error\nlevel=2"]
  ) {
    assert.deepEqual(await parse(KEEP, message), { message });
    assert.deepEqual(await parse(MERGE, message), { message, level: "error" });
  }
  assert.deepEqual(await parse({ regex: "(?s)^ERROR (?P<msg>.*)$" }, `ERROR x${TRACE}`), {
    message: { msg: `x${TRACE}` },
  });
});

Deno.test("a field has a type only if all its results have that type", () => {
  const typeOf = (a: object): unknown => RULES.parse({ a }).a?.type?.kind;
  assert.equal(typeOf({ format: ["date", { date: "%D" }] }), "date");
  assert.equal(typeOf({ format: ["date", "number"] }), undefined);
  assert.equal(typeOf({ format: "date", otherwise: "keep" }), undefined);
});

Deno.test("validation names what is wrong with a list, otherwise or merge", () => {
  const cases: readonly (readonly [object, RegExp])[] = [
    [{ a: ["json"] }, /must have its list in format/],
    [{ a: { format: Array(MAX_FORMATS).fill("json") } }, /^$/],
    [{ a: { format: Array(MAX_FORMATS + 1).fill("json") } }, /16/],
    [{ a: { format: ["json", "yaml"] } }, /format\[1\] must be one of/],
    [{ a: { format: [{ regex: "(" }] } }, /a.format\[0\].regex does not compile/],
    [{ a: { format: [{ regex: { env: "PATTERN" } }], merge: true } }, /^$/],
    [{ a: { format: [{ regex: "x", merge: true }] } }, /merge/],
    [{ a: { format: "json", otherwise: "drop" } }, /otherwise: keep/],
    [{ a: { format: "number", merge: true } }, /needs formats that give fields/],
    [{ ".": MERGE }, /needs a field/],
  ];
  for (const [options, expected] of cases) {
    const errors = validateOptions(PARSE, options);
    const findings = errors.length > 0 ? errors : checkOptions(PARSE, options);
    assert.match(findings.map(({ path, message }) => `${path} ${message}`).join(), expected);
  }
});

Deno.test("syslog reads the lines of a file in a zone, and leaves those of applications", async () => {
  const syslog = { format: "syslog", zone: "Europe/Berlin" };
  const mixed = { format: ["json", syslog], otherwise: "keep" };
  for (const rule of [syslog, mixed]) {
    const output = await parse(rule, `Jan  2 09:00:00 2027 web shop[7]: failed${TRACE}`);
    const { time, host, message } = Object(output.message);
    assert.deepEqual([time, host, message], ["2027-01-02T08:00:00Z", "web", `failed${TRACE}`]);
  }
  for (const message of [...PROSE, "2027-01-02T09:00:00Z INFO shop: up"]) {
    assert.deepEqual(await parse(mixed, message), { message });
  }
  assert.match((await run({ ".": "syslog" }, ["Starting"])).join(), /is not syslog/);
});
