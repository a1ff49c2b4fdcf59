import assert from "node:assert/strict";
import { finish, STEP_LIMITS } from "../../../base/mod.ts";
import { parseForExpression } from "../../expressions/mod.ts";
import { isJson, isJsonYielding } from "./find_error.ts";
import { JsonObject } from "./json_object.ts";
import { parseYielding } from "./large_json.ts";

const PAD = `"${"x".repeat(STEP_LIMITS.unpausedParseChars)}"`;
const SAMPLE =
  ' { "a" : [ {"b":1.50}, [{"b":"\\"]", "p":PAD}], null ], "a.b":[], "__proto__":{"b":12345678901234567890} } ';
const TEXT = SAMPLE.replace("PAD", PAD);

Deno.test("large JSON is valid with pauses if it is valid without", () => {
  for (let at = 0; at < SAMPLE.length; at++) {
    for (const changed of [SAMPLE.slice(0, at), SAMPLE.slice(0, at) + SAMPLE.slice(at + 1)]) {
      const text = changed.replace("PAD", PAD);
      assert.equal(finish(isJsonYielding(text)), isJson(text), changed);
    }
  }
});

Deno.test("large JSON is parsed with pauses as it is without", () => {
  assert.deepEqual(finish(parseYielding(TEXT)), parseForExpression(TEXT));
  assert.equal(finish(parseYielding(`${TEXT},`)), undefined);
});

Deno.test("a large object is edited with pauses as it is without", () => {
  for (const path of ["a", "a.b", "a.p", "a.p.q", "a.c", "__proto__.b"]) {
    for (const edit of [() => undefined, () => "0", (value: string) => value]) {
      const plain = JsonObject.parse(TEXT)!;
      const paused = finish(JsonObject.parseYielding(TEXT))!;
      assert.equal(finish(paused.editYielding(path, edit)), plain.edit(path, edit));
      assert.equal(finish(paused.renameYielding(path, "p")), plain.rename(path, "p"));
      assert.equal(`${paused}`.replace(PAD, "PAD"), `${plain}`.replace(PAD, "PAD"));
    }
  }
});
