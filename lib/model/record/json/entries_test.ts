import assert from "node:assert/strict";
import { finish, STEP_LIMITS } from "../../../base/mod.ts";
import { parseForExpression } from "../../expressions/mod.ts";
import { parseYielding } from "./entries.ts";
import { JsonObject } from "./json_object.ts";

const PAD = `"${"x".repeat(STEP_LIMITS.unpausedParseChars)}"`;
const SAMPLE =
  ' { "a" : [ {"b":1.50}, [{"b":"\\"]", "p":PAD}], null ], "a.b":[], "__proto__":{"b":12345678901234567890} } ';
const TEXT = SAMPLE.replace("PAD", PAD);

Deno.test("large JSON is parsed with pauses as it is without", () => {
  assert.deepEqual(finish(parseYielding(TEXT)), parseForExpression(TEXT));
  assert.equal(finish(parseYielding(`${TEXT},`)), undefined);
});

Deno.test("an edit pauses within a long list", () => {
  const object = JsonObject.parse(`{"l":[${'{"a":1,"b":2},'.repeat(10_000)}null]}`)!;
  const pauses = [...object.editYielding("l.a", () => undefined)];
  assert.ok(pauses.length > 30, `${pauses.length}`);
  assert.equal(`${object}`, `{"l":[${'{"b":2},'.repeat(10_000)}null]}`);
});
