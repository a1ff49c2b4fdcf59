import assert from "node:assert/strict";
import { compileJob } from "../../../tests/support/job_specs.ts";
import { describeJobTraits } from "./job_traits.ts";

const fromDatabase = (options: string): string => `postgres: { url: { env: APP }, ${options} }`;
const toTable = (options = ""): string => `sqlite: { path: a.db, table: a, ${options} }`;

const FILES = 'file: "in/*.csv"';
const QUERY = fromDatabase("query: select 1");

/** The source, the sink, and the traits that are true. */
const CASES: readonly (readonly [string, string, string])[] = [
  [FILES, toTable(), "continues isRepeatable"],
  [FILES, toTable("replace: true"), "replaces isRepeatable"],
  [FILES, toTable('replaceWhere: "id > 1"'), "replaces isRepeatable"],
  [FILES, toTable("requireEmpty: true"), "isRepeatable"],
  ['file: "in/${date(period.start)}.csv"', toTable(), ""],
  ['poll: { url: "${env.API}/a" }', toTable(), "continues isRepeatable"],
  [fromDatabase("table: a, cursor: [at]"), toTable("key: id"), "continues isRepeatable"],
  [fromDatabase("table: a"), toTable(), "continues isRepeatable"],
  [fromDatabase("table: a"), toTable("key: id"), "isRepeatable"],
  [fromDatabase('tables: ["*"], sync: true'), toTable(), "replaces isRepeatable"],
  [QUERY, toTable(), ""],
  [QUERY, "file: out.jsonl", ""],
  [QUERY, "file: { path: out.csv, replace: true }", "replaces isRepeatable"],
  [QUERY, 'http: { url: "https://example.com/a" }', "isRepeatable"],
  ["generate: { count: 1 }", toTable(), ""],
];

Deno.test("the steps of a job decide whether it continues, replaces and can be repeated", () => {
  for (const [source, sink, expected] of CASES) {
    const steps = `source: { ${source} }, sink: { ${sink} }`;
    const traits = Object.entries(describeJobTraits(compileJob(steps)));
    assert.equal(traits.flatMap(([name, isSet]) => isSet ? name : []).join(" "), expected, steps);
  }
});
