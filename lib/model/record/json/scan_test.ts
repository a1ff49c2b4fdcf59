import assert from "node:assert/strict";
import { RECORD_LIMITS, type Rng, seededRng } from "../../../base/mod.ts";
import { Utf8Text } from "../bytes/utf8_text.ts";
import { itemsOf, membersOf } from "./entries.ts";
import { JsonObject } from "./json_object.ts";
import { describeJsonError, isJson } from "./json_text.ts";
import { Row } from "./row.ts";
import { indexValue, indexYielding, skipValue } from "./scan.ts";

const SEED = Number(Deno.env.get("PROPERTY_SEED") ?? 1);
const SCALARS = [
  ...["0", "-0", "-1.50", "12345678901234567890", "1E+3", "2e-7", "null", "true", "false"],
  ...[
    '""',
    '"é\\u00e9😀"',
    '"a\\"b\\\\"',
    '"}, \\"x\\": ["',
    '"\x7f !#[]ÿ\u0122\u015c, long enough"',
  ],
];
const NAMES = ["a", "b", "ab", "a.b", "", "__proto__", 'q\\"', "é", "\\u0061", "\\u00e9", "7"];
const SPACES = ["", "", "", "", " ", "\t", "\r\n  "];
const NOISE = ["", ...'{}[]",:\\ \n\t\0\x01\x1f\u00a0eEu.+-01', "tru", "null", '"a":1', "NaN"];

const pick = <T>(rng: Rng, items: readonly T[]) => items[Math.floor(rng.next() * items.length)]!;

function randomJson(
  rng: Rng,
  depth: number,
  kind = pick(rng, ["scalar", "list", "object"]),
): string {
  if (depth === 0 || kind === "scalar") return pick(rng, SCALARS);
  const space = () => pick(rng, SPACES);
  const parts = Array.from({ length: pick(rng, [0, 1, 2, 4]) }, () => {
    const name = kind === "list" ? "" : `"${pick(rng, NAMES)}"${space()}:${space()}`;
    return space() + name + randomJson(rng, depth - 1) + space();
  });
  return kind === "list" ? `[${parts}${space()}]` : `{${parts}${space()}}`;
}

function damage(rng: Rng, text: string): string {
  const at = Math.floor(rng.next() * (text.length + 1));
  const damaged = text.slice(0, at) + pick(rng, NOISE) + text.slice(at + pick(rng, [0, 1, 2]));
  return damaged.toWellFormed();
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** The value of a row, from its index alone. */
function toValue(row: Row): unknown {
  return Object.fromEntries(row.keys.map((_, i) => {
    const inner = row.rowAt(i);
    return [row.nameAt(i).text, inner ? toValue(inner) : JSON.parse(row.textAt(i))];
  }));
}

Deno.test("the scanner accepts exactly what JSON.parse reads, and finds the same values", () => {
  const rng = seededRng(SEED);
  let validCount = 0;
  for (let i = 0; i < 20_000; i++) {
    const whole = randomJson(rng, 3);
    const text = i % 4 === 0 ? whole : damage(rng, whole);
    const value = parse(text);
    assert.equal(isJson(text), value !== undefined, text);
    const isObject = value !== undefined && text.trim().startsWith("{");
    assert.equal(JsonObject.parse(text)?.isChecked ?? false, isObject, text);
    if (value === undefined) continue;
    validCount++;
    if (Array.isArray(value)) assert.deepEqual(itemsOf(text)?.map((it) => parse(it.text)), value);
    if (!isObject) continue;
    assert.deepEqual(toValue(Row.parse(text)!), value, text);
    assert.deepEqual(parse(`{${membersOf(text)?.map((it) => it.text)}}`), value, text);
    for (const [name, field] of Object.entries(value as object)) {
      assert.deepEqual(parse(JsonObject.parse(text)!.get(name)!), field, text);
    }
  }
  assert.ok(validCount > 7_000 && validCount < 15_000, `${validCount}`);
});

Deno.test("the scanner reads nothing outside its range", () => {
  const rng = seededRng(SEED);
  for (let i = 0; i < 300; i++) {
    const all = Utf8Text.ofBytes(new TextEncoder().encode(randomJson(rng, 2)));
    for (let end = 0; end <= all.end; end++) {
      const alone = Utf8Text.ofBytes(all.bytes.slice(0, end));
      assert.equal(skipValue(all.part(0, end), 0), skipValue(alone, 0), `${all} up to ${end}`);
    }
  }
});

Deno.test("a string ends at its quote, and refuses a control character, at each alignment", () => {
  for (let byte = 0; byte <= 0xff; byte++) {
    for (let before = 0; before < 9; before++) {
      const bytes = new TextEncoder().encode(`"${"x".repeat(12)}"`).with(1 + before, byte);
      const isRefused = byte < 0x20 || byte === 0x5c;
      const expected = byte === 0x22 ? before + 2 : isRefused ? ~(before + 1) : bytes.length;
      assert.equal(skipValue(Utf8Text.ofBytes(bytes), 0), expected, `${byte} after ${before}`);
    }
  }
});

Deno.test("a line ends a value that is not complete", () => {
  const endOf = (text: string) =>
    skipValue(Utf8Text.ofBytes(new TextEncoder().encode(text)), 0, true);
  assert.deepEqual(['{"a": [1,\t2]}\n', '{"a":\n1}', "[1\r]"].map(endOf), [13, ~5, ~2]);
});

Deno.test("edits give the value that they give on parsed JSON", () => {
  const rng = seededRng(SEED);
  const removeAt = (value: unknown, path: string): void => {
    if (Array.isArray(value)) return value.forEach((item) => removeAt(item, path));
    if (typeof value !== "object" || value === null) return;
    Reflect.deleteProperty(value, path);
    for (const [name, field] of Object.entries(value)) {
      if (path.startsWith(`${name}.`)) removeAt(field, path.slice(name.length + 1));
    }
  };
  for (let i = 0; i < 5_000; i++) {
    const text = randomJson(rng, 4, "object");
    const object = JsonObject.parse(text)!;
    const value = JSON.parse(text);
    for (let count = 0; count < 3; count++) {
      const path = pick(rng, ["a", "b", "é", 'q"', "a.b", "b.a", "a.a.b", "é.é", ".a", "ab.7"]);
      if (path.includes(".") || rng.next() < 0.5) {
        object.edit(path, () => undefined);
        removeAt(value, path);
      } else {
        const json = randomJson(rng, 2);
        object.set(path, json);
        value[path] = JSON.parse(json);
      }
      assert.deepEqual(JSON.parse(`${object}`), value, `${text} at ${path}`);
    }
    if (/^[!-~]*$/.test(`${text}${object}`)) assert.equal(object.size, `${object}`.length, text);
  }
});

Deno.test("an index stays valid while later ones fill its table", () => {
  const rng = seededRng(SEED);
  const wide = `{${Array.from({ length: 5_000 }, (_, i) => `"k${i}":{"a":${i}}`)}}`;
  const texts = Array.from(
    { length: 3_000 },
    (_, i) => i % 1_000 ? randomJson(rng, 3, "object") : wide,
  );
  const rows = texts.map((text) => Row.parse(text)!);
  assert.deepEqual(rows.map(toValue), texts.map(parse));
});

Deno.test("a scan with pauses gives the index of one without, whatever is scanned meanwhile", () => {
  const rng = seededRng(SEED);
  const fields = Array.from({ length: 8_000 }, (_, i) => `"k${i}":${randomJson(rng, 3)}`);
  const whole = `{"a":{${fields}},"b":[{${fields}}]}`;
  for (const json of [whole, ...Array.from({ length: 5 }, () => damage(rng, whole))]) {
    const text = Utf8Text.of(json);
    const work = indexYielding(text);
    let next = work.next();
    let pauseCount = 0;
    for (; !next.done; next = work.next(), pauseCount++) Row.parse(randomJson(rng, 3));
    assert.equal(next.value?.end, indexValue(text, 0)?.end);
    if (json !== whole) continue;
    assert.ok(pauseCount > 5, `${pauseCount}`);
    assert.deepEqual(toValue(Row.parse(text, next.value)!), parse(json));
  }
});

Deno.test("any depth is checked and indexed without recursion", () => {
  const depth = 200_000;
  for (const [open, close] of [["[", "]"], ['{"a":', "}"], ['[{"a":', "}]"]] as const) {
    const deep = `${open.repeat(depth)}1${close.repeat(depth)}`;
    const object = JsonObject.parse(`{"a":${deep},"b":1}`)!;
    object.edit("b", () => undefined);
    assert.ok(object.isChecked && `${object}` === `{"a":${deep}}`);
    assert.equal(isJson(deep.slice(0, -1)), false);
  }
});

Deno.test("a record at the limit is scanned whole, and a list adds nothing to its index", () => {
  const { recordBytes } = RECORD_LIMITS;
  const list = Utf8Text.of(`{"a":[${"0,".repeat(recordBytes / 2 - 8)}0],"b":1}`);
  const index = indexValue(list, 0)!;
  assert.deepEqual([index.end, index.entries.byteLength], [list.end, 32_768]);
  const count = Math.floor(recordBytes / 5) - 2;
  const wide = JsonObject.parse(`{${'"":0,'.repeat(count)}"b":1}`)!;
  assert.ok(wide.row.index.entries.byteLength <= 8 * recordBytes);
  wide.edit("", () => undefined);
  assert.equal(`${wide}`, '{"b":1}');
  assert.ok(isJson(`"${"\\n".repeat(recordBytes / 2 - 1)}"`));
});

Deno.test("values that are invalid within are edited around, but not trusted", () => {
  for (const value of ['{"x":NaN}', '"a\tb"', "[1,]"]) {
    const object = JsonObject.parse(`{"a":${value},"b":{"c":1,"d":2}}`)!;
    object.edit("b.c", () => undefined);
    assert.deepEqual([`${object}`, object.isChecked], [`{"a":${value},"b":{"d":2}}`, false]);
  }
});

Deno.test("an error names its line and its column in characters", () => {
  const texts = ['{\n"é😀":tru}', '["a\\x"]', "[1.]", "[01]", '{"a":1} x', '{"a":'];
  assert.deepEqual(texts.map((text) => describeJsonError(text)), [
    'unexpected "t" in line 2, column 7',
    'unexpected "\\\\" in line 1, column 4',
    'unexpected "." in line 1, column 3',
    'unexpected "1" in line 1, column 3',
    'unexpected "x" in line 1, column 9',
    "unexpected end in line 1, column 6",
  ]);
});

Deno.test("names that never repeat share no layout, and frequent ones share theirs", () => {
  const frequent = ['{"id":1,"a":2}', '{"id":1}', '{"b":2,"id":1}'];
  const layouts = new Set();
  let addedCount = 0;
  for (let i = 0; i < 30_000; i++) {
    if (Row.parse(`{"id":1,"key ${i}":2}`)!.layout.isShared) addedCount++;
    layouts.add(Row.parse(frequent[i % frequent.length]!)!.layout);
  }
  assert.ok(
    addedCount < 10 && layouts.size <= 3 * frequent.length,
    `${addedCount} ${layouts.size}`,
  );
});
