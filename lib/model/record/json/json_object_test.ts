import assert from "node:assert/strict";
import * as fc from "fast-check";
import { JsonObject } from "./json_object.ts";

function edited(text: string, change: (object: JsonObject) => unknown): string {
  const object = JsonObject.parse(text);
  assert.ok(object, text);
  change(object);
  return object.toString();
}

Deno.test("members that are not touched stay as they were written", () => {
  const text = `{ "id" : 12345678901234567890, "n": 1.10e0, "s": "\\u00e4\\/", "o": { "a" : 1 } }`;
  assert.equal(edited(text, () => {}), text);
  assert.equal(
    edited(text, (object) => object.edit("o", () => undefined)),
    `{"id" : 12345678901234567890,"n": 1.10e0,"s": "\\u00e4\\/"}`,
  );
});

Deno.test("a path names nested members, members with dots, and those in lists", () => {
  const text = `{"a":{"b":1,"c":2},"a.b":3,"l":[{"b":4},5,[{"b":6}]],"a":{"b":7}}`;
  const stars = (path: string) => edited(text, (object) => object.edit(path, () => "0"));
  assert.equal(
    stars("a.b"),
    `{"a":{"b":0,"c":2},"a.b":0,"l":[{"b":4},5,[{"b":6}]],"a":{"b":0}}`,
  );
  assert.equal(stars("l.b"), text.replace("4", "0").replace("6", "0"));
  for (const path of ["x", "a.x", "a.b.c", "l.x", ""]) assert.equal(stars(path), text, path);
});

Deno.test("values are set at any depth, but not in something that is no object", () => {
  const cases: Readonly<Record<string, string>> = {
    "x": `{"a":{"b":1},"n":1,"x":0}`,
    "a.b": `{"a":{"b":0},"n":1}`,
    "a.x.y": `{"a":{"b":1,"x":{"y":0}},"n":1}`,
    'q"': `{"a":{"b":1},"n":1,"q\\"":0}`,
  };
  for (const [path, expected] of Object.entries(cases)) {
    assert.equal(
      edited(`{"a":{"b":1},"n":1}`, (object) => assert.ok(object.set(path, "0"))),
      expected,
    );
  }
  assert.equal(JsonObject.parse(`{"n":1}`)?.set("n.a", "0"), false);
  assert.equal(edited(" { } ", (object) => object.set("a", "1")), `{"a":1}`);
});

Deno.test("members are renamed where they are, unless the new name is taken", () => {
  const rename = (text: string, path: string) => edited(text, (object) => object.rename(path, "x"));
  assert.equal(rename(`{"a": 1,"b":2}`, "a"), `{"x":1,"b":2}`);
  assert.equal(rename(`{"l":[{"a":1},{"a":2}]}`, "l.a"), `{"l":[{"x":1},{"x":2}]}`);
  assert.equal(JsonObject.parse(`{"a":1,"x":2}`)?.rename("a", "x"), "taken");
});

Deno.test("what is not a JSON object is not parsed", () => {
  const invalid = ["", "1", "[]", "null", "{", `{"a"}`, `{"a":}`, `{"a":1,}`, `{"a":1}}`, `{a:1}`];
  for (
    const text of [...invalid, `{"a":tru}`, `{"a":01}`, `{"a":"x}`, `{"a":[1}`, `{"a":1 "b":2}`]
  ) {
    assert.equal(JsonObject.parse(text), undefined, text);
  }
});

Deno.test("any object that is edited is the same as if its value was", async () => {
  // Without backslashes: after the key `\`, JSON.parse of V8 14.9 takes the key `"` for it.
  const key = fc.oneof(fc.constantFrom("a", "b", "a.b", "ä", '"', ""), fc.string())
    .filter((name) => !name.includes("\\"));
  const { value } = fc.letrec((tie) => ({
    value: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom(null, true, 0, -1.5e300, "", "a\nb"),
      fc.string({ unit: "binary" }),
      fc.array(tie("value"), { maxLength: 3 }),
      fc.dictionary(key, tie("value"), { maxKeys: 4 }),
    ),
  }));
  const spaces = fc.constantFrom(0, 1, 2);
  await fc.assert(fc.property(fc.dictionary(key, value), key, spaces, (input, name, indent) => {
    const text = JSON.stringify(input, null, indent);
    const object = JsonObject.parse(text);
    assert.ok(object);
    assert.deepEqual(object.names, Object.keys(JSON.parse(text)));
    assert.equal(object.toString(), text);
    if (name.includes(".")) return;
    object.set(name, "[7]");
    assert.deepEqual(JSON.parse(object.toString()), { ...JSON.parse(text), [name]: [7] });
    object.edit(name, () => undefined);
    const { [name]: _, ...rest } = JSON.parse(text);
    assert.deepEqual(JSON.parse(object.toString()), rest);
  }));
});

Deno.test("space around a new value is removed, so later steps know its type", () => {
  const object = JsonObject.parse(`{"a":1}`)!;
  object.edit("a", () => ' {"b": 1}\n');
  object.set("c", "null ");
  assert.deepEqual(object.values, ['{"b": 1}', "null"]);
});
