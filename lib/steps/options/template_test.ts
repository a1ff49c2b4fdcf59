import assert from "node:assert/strict";
import { RecordList } from "../../model/record/mod.ts";
import { record, testContext } from "../fixtures_test.ts";
import { OpenTargets } from "./open_targets.ts";
import { checkTemplate, findTargets, parseTemplate } from "./template.ts";
import type { ValueRule } from "./value_rule.ts";

const RULE: ValueRule = { refuse: (value) => value.includes("/") ? "contains a slash" : undefined };

function targetsOf(source: string, ...payloads: string[]) {
  const records = payloads.map((payload) => record(payload));
  const work = findTargets(RecordList.of(records), parseTemplate(source), RULE, testContext());
  let next = work.next();
  while (!next.done) next = work.next();
  const { targetAt, results } = next.value;
  const indexes = [...Map.groupBy([...results.keys()].filter((i) => !results[i]), targetAt)];
  return { indexes, errors: results.flatMap((it) => it?.kind === "failed" ? [it.error] : []) };
}

Deno.test("a template groups records by their values, in order", () => {
  const payloads = ['{"a":"x"}', '{"a":12345678901234567890}', '{"a":"x"}', '{"a":true}'];
  assert.deepEqual(targetsOf("out/${record.json.a}.csv", ...payloads).indexes, [
    ["out/x.csv", [0, 2]],
    ["out/12345678901234567890.csv", [1]],
    ["out/true.csv", [3]],
  ]);
  const braces = '${{"}": "b"}[record.json.a]}-${"$"}{c}';
  assert.deepEqual(targetsOf(braces, '{"a":"}"}').indexes, [["b-${c}", [0]]]);
});

Deno.test("a value that is no name fails its record", () => {
  const payloads = ['{"a":"../x"}', '{"a":""}', '{"a":null}', '{"a":[1]}', "{}"];
  const { indexes, errors } = targetsOf("${record.json.a}", ...payloads);
  assert.deepEqual([indexes, errors.length], [[], 5]);
  assert.equal(errors[0], '${record.json.a} is "../x", which contains a slash');
});

Deno.test("an invalid template is fixed text, which the check refuses", () => {
  for (const source of ["out/${HOME}.jsonl", "a${", "a${}", "${record.json.a}${b c}"]) {
    assert.equal(parseTemplate(source).fixed, source);
    assert.match(checkTemplate("path", source)[0]?.message ?? "", /for a literal/);
  }
  assert.deepEqual(checkTemplate("path", "a$b{c}${record.type}"), []);
});

Deno.test("the least recently used target is closed", () => {
  const closed: string[] = [];
  const targets = new OpenTargets((name) => name, (name) => closed.push(name), 2);
  for (const name of ["a", "b", "a", "c"]) targets.get(name);
  assert.deepEqual(closed, ["b"]);
  targets.clear();
  assert.deepEqual(closed, ["b", "a", "c"]);
});
