import assert from "node:assert/strict";
import { STEP_LIMITS } from "../../../base/mod.ts";
import { record } from "../../../steps/fixtures_test.ts";
import { openSink } from "./fixtures_test.ts";

Deno.test("a JSON list has rows and other values as they are written, and nothing invalid", async () => {
  await using sink = openSink(() => ({ batch: "json" }), () => new Response());
  const large = `{"a":"${"é".repeat(STEP_LIMITS.unpausedChars)}"}`;
  const valid = ['{"é": 1.50}', "[1]", large, '{\n"a":1,"a":2}'];
  const invalid = record('{"a":{"b":NaN}}');
  const { object } = invalid;
  object.set("c", "1");
  const results = await sink.send([invalid.withPayload(object), ...valid.map((it) => record(it))]);
  assert.match(results.join(), /^the payload is not JSON.*(,done){4}$/);
  assert.deepEqual(sink.bodies, [`[${valid.join()}]`]);
});
