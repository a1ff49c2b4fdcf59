import assert from "node:assert/strict";
import { NO_BYTES } from "../../base/mod.ts";
import { JsonObject } from "./json/json_object.ts";
import { Outputs, outputsOf } from "./outputs.ts";
import { StepRecord } from "./record.ts";
import { RecordList } from "./record_list.ts";

function startPass(count: number) {
  const inputs = Array.from({ length: count }, (_, i) => new StepRecord(NO_BYTES, i));
  const outputs = new Outputs(RecordList.of(inputs));
  return (at: number, payload: string) =>
    outputs.add(at, inputs[at]!, { kind: "outputs", records: [inputs[at]!.withPayload(payload)] });
}

Deno.test("passes that take turns keep their own outputs", () => {
  const count = 3_000;
  const payloadOf = (pass: number, at: number) => `{"é":"${pass} ${at} ${"x".repeat(at % 200)}"}`;
  const passes = [startPass(count), startPass(count)];
  const results = passes.map(() => new Array(count));
  for (let from = 0; from < count; from += 1_000) {
    for (const [pass, add] of passes.entries()) {
      for (let at = from; at < from + 1_000; at++) {
        results[pass]![at] = add(at, payloadOf(pass, at));
      }
    }
  }
  for (const [pass, own] of results.entries()) {
    const expected = own.map((_, at) => payloadOf(pass, at));
    const list = outputsOf(own);
    assert.deepEqual(Array.from(list, ({ text }) => text), expected);
    assert.equal(list.lines()?.join(""), `${expected.join("\n")}\n`);
  }
});

Deno.test("an output with a line break is no line", () => {
  const add = startPass(2);
  const list = outputsOf([add(0, "{}"), add(1, "{\n}")]);
  assert.deepEqual([list.lines(), list.at(1).text], [undefined, "{\n}"]);
});

Deno.test("an output counts as a valid object only if it is one", () => {
  const cases = [['{"a":1}', true], ['{"a":{"b":NaN}}', false]] as const;
  for (const [text, isValid] of cases) {
    const input = new StepRecord(NO_BYTES);
    const outputs = new Outputs(RecordList.of([input]));
    const records = [input.withPayload(JsonObject.parse(text)!)];
    const [output] = outputsOf([outputs.add(0, input, { kind: "outputs", records })]);
    assert.deepEqual([output?.isKnownObject, output?.isValidObject], [isValid, isValid]);
  }
});
