import assert from "node:assert/strict";
import { transform } from "../steps/fixtures_test.ts";
import { TEXT } from "./text.ts";

Deno.test("text makes a string the payload, and refuses other values", async () => {
  const payloads = ['é "b"\\\n', "", 7, null, "\ud800"].map((a) => ({ a }));
  assert.deepEqual(await transform(TEXT, "record.json.a", ...payloads), [
    'é "b"\\\n',
    "",
    "the result is 7, not a string; convert it with string()",
    "the result is null, not a string; convert it with string()",
    "the result is not valid Unicode",
  ]);
});
