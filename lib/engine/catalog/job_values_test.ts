import assert from "node:assert/strict";
import { compileJob, loadJob } from "../../../tests/support/job_specs.ts";
import { bindJobValues, bindTrialValues, type JobValues, usesPeriod } from "./job_values.ts";
import { validateForNodes, whyRefused } from "./validate_steps.ts";

const ENV: Readonly<Record<string, string>> = {
  API: "https://example.com/v1",
  NAME: 'a"b',
  EMPTY: "",
  TEMPLATE: "${record.json.id}",
  REFERENCE: '{"file":"secret"}',
  LOGIN: "https://user:secret@example.com",
};

/** The clocks go forward in this period. */
const VALUES: JobValues = {
  env: (name) => ENV[name],
  period: { start: Date.parse("2026-03-28T23:00:00Z"), end: Date.parse("2026-03-29T22:00:00Z") },
  timeZone: "Europe/Berlin",
};

const toFile = (path: string): string => `source: { file: in.csv }, sink: { file: '${path}' }`;
const fromPoll = (options: string): string => `source: { poll: { ${options} } }, sink: { file: o }`;
const fromQuery = (query: string): string =>
  `source: { postgres: { url: { env: APP }, query: "${query}" } }, sink: { file: o }`;

function bindOption(steps: string, position: number, option: string): string | undefined {
  return bindJobValues(compileJob(steps), VALUES).stages[position]?.config.get(option);
}

Deno.test("placeholders get their values, and templates stay", () => {
  const cases = [
    ["${period.start}", "2026-03-28T23:00:00Z"],
    ["${ date(period.start) }/${date(period.end)}", "2026-03-29/2026-03-30"],
    ['${date(period.start, "UTC")}', "2026-03-28"],
    ['${date(period.end - duration("1s"))}', "2026-03-29"],
    ['${formatTime(period.end, "%Y/%m/%d-%H%z")}', "2026/03/30-00+0200"],
    ["${int(period.start)}", "1774738800"],
    ["${env.NAME}/${record.json.period.start}", 'a"b/${record.json.period.start}'],
    ['${"$"}{env.NAME}', '${"$"}{env.NAME}'],
  ] as const;
  for (const [path, expected] of cases) assert.equal(bindOption(toFile(path), 1, "path"), expected);
});

Deno.test("a period is percent-encoded in a URL, and a value is escaped in a map", () => {
  const steps = fromPoll(
    'url: "${env.API}/rentals?from=${period.start}", body: { a: ["${env.NAME}", "${period.end}"] }',
  );
  assert.equal(bindOption(steps, 0, "url"), `${ENV.API}/rentals?from=2026-03-28T23%3A00%3A00Z`);
  assert.deepEqual(JSON.parse(bindOption(steps, 0, "body") ?? ""), {
    a: ['a"b', "2026-03-29T22:00:00Z"],
  });
});

Deno.test("SQL keeps its parameters, and its step gets the period with its offsets", () => {
  const steps = fromQuery("select * from t where at >= :start");
  assert.equal(bindOption(steps, 0, "query"), "select * from t where at >= :start");
  assert.equal(
    bindOption(steps, 0, "period"),
    "2026-03-29T00:00:00+01:00/2026-03-30T00:00:00+02:00",
  );
  assert.equal(usesPeriod(bindJobValues(compileJob(steps), VALUES)), false);
});

Deno.test("only parameters and placeholders use the period", () => {
  const cases = [
    [fromQuery("select :end"), true],
    [fromQuery("select ':start', a::start -- :end"), false],
    [toFile("${date(period.end)}"), true],
    [toFile("${env.NAME}"), false],
  ] as const;
  for (const [steps, expected] of cases) {
    assert.equal(usesPeriod(compileJob(steps)), expected, steps);
  }
});

Deno.test("a value that is missing or invalid is refused with its option", () => {
  const cases = [
    [toFile("${env.UNSET}"), /job\/sink: path: the environment variable UNSET is not set/],
    [toFile("${env.EMPTY}/a"), /EMPTY is empty/],
    [toFile("${env.TEMPLATE}"), /TEMPLATE has \$\{, but its value is never evaluated/],
    [toFile("${env.REFERENCE}"), /would become a reference/],
    [fromPoll('url: "${env.NAME}/a"'), /job\/source: url: must be a URL/],
    [fromPoll('url: "${env.LOGIN}/a"'), /^(?!.*user:secret).*contains a secret/],
  ] as const;
  for (const [steps, error] of cases) {
    assert.throws(() => bindJobValues(compileJob(steps), VALUES), error);
  }
  for (const steps of [fromQuery("select :start"), toFile("${period.start}")]) {
    const values = { ...VALUES, period: undefined };
    assert.throws(() => bindJobValues(compileJob(steps), values), /uses a period, which only/);
  }
});

Deno.test("validation finds what no value can correct", () => {
  const withSink = (source: string, options: string): string =>
    `source: { sqlite: { path: a.db, table: a, ${source} } }, ` +
    `sink: { sqlite: { path: b.db, table: a, replaceWhere: "id > 1", ${options} } }`;
  const cases = [
    [toFile("${env.CONVEYOR_TOKEN}"), /are reserved for the node/],
    [toFile("${period.begin}"), /is no value of the period/],
    [toFile('${"a" + date(period.start)}'), /is no value of the period/],
    [toFile('${formatTime(period.start, "%!")}'), /directive %! is unknown/],
    [fromPoll('url: "https://user:secret@${env.HOST}/a"'), /contains a secret/],
    [fromPoll('url: "${env.API}/a", intervall: 1s'), /unknown option/],
    [withSink("", "replace: true"), /cannot be combined with replace/],
    [withSink("sync: true", ""), /cannot be combined with the sync/],
  ] as const;
  for (const [steps, error] of cases) assert.match(loadJob(steps).errors[0]?.message ?? "", error);
});

Deno.test("a node neither accepts nor runs a pipeline that needs the values of a job", () => {
  const spec = compileJob(toFile("${env.NAME}"));
  assert.match(validateForNodes(spec)[0]?.message ?? "", /only `once` and a `kind: Job` fill in/);
  assert.match(whyRefused(spec, "sink") ?? "", /^path: has \$\{env/);
  assert.equal(whyRefused(bindJobValues(spec, VALUES), "sink"), undefined);
  const [ofPeriod] = validateForNodes(compileJob(fromQuery("select :start")));
  assert.match(ofPeriod?.message ?? "", /uses a period/);
});

Deno.test("a trial needs only the values of transforms, and has a fixed period", () => {
  const steps = `steps: [{ set: { day: '"\${date(period.start)}"' } }], ${toFile("${env.UNSET}")}`;
  const [, step] = bindTrialValues(compileJob(steps), VALUES.env).stages;
  assert.match([...step?.config.values() ?? []].join(), /"2026-01-01\\?"/);
});
