import assert from "node:assert/strict";
import { type Rng, seededRng } from "../../../base/mod.ts";
import { JsonObject } from "./json_object.ts";
import { LayoutMatcher } from "./layout_matcher.ts";
import { valuePattern } from "./valid_value.ts";

const SCALARS = [
  ...["0", "-1.50", "12345678901234567890", "1E+3", "null", "true", "false"],
  ...['""', '"é\\u00e9😀"', '"a\\"b\\\\"', '"}, \\"x\\": ["'],
];
const NAMES = ["id", "a.b", "__proto__", 'q\\"', "é", "$(x)*", "\\u0061"];
const NOISE = [...'{}[]",:\\ \n\x01e.-0', "tru"];

const pick = <T>(rng: Rng, items: readonly T[]) => items[Math.floor(rng.next() * items.length)]!;

function valueOf(rng: Rng, depth: number): string {
  if (depth === 0 || rng.next() < 0.6) return pick(rng, SCALARS);
  const items = Array.from({ length: pick(rng, [0, 1, 3]) }, () => valueOf(rng, depth - 1));
  const comma = pick(rng, [",", ", "]);
  return rng.next() < 0.5
    ? `[${items.join(comma)}]`
    : `{${items.map((item, i) => `"k${i}":${item}`).join(comma)}}`;
}

function damage(rng: Rng, text: string): string {
  const at = Math.floor(rng.next() * text.length);
  return text.slice(0, at) + pick(rng, ["", ...NOISE]) + text.slice(at + pick(rng, [0, 1]));
}

Deno.test("the pattern of values matches only what JSON.parse reads", () => {
  const rng = seededRng(1);
  const pattern = new RegExp(`^(?:${valuePattern(3)})$`);
  let damagedMatches = 0;
  for (let i = 0; i < 20_000; i++) {
    const text = valueOf(rng, 3);
    assert.match(text, pattern);
    const damaged = damage(rng, text);
    if (!pattern.test(damaged)) continue;
    assert.doesNotThrow(() => JSON.parse(damaged), damaged);
    damagedMatches++;
  }
  assert.ok(damagedMatches > 1_000);
});

Deno.test("edits of a matched row give the same text as those of a scanned object", () => {
  let matches = 0;
  for (let seed = 1; seed <= 40; seed++) {
    const rng = seededRng(seed);
    const matcher = new LayoutMatcher();
    const names = NAMES.filter((_, i) => i === 0 || rng.next() < 0.6);
    const [colon, comma] = pick(rng, [[":", ","], [": ", ", "]]);
    for (let i = 0; i < 150; i++) {
      const fields = names.map((name, at) => `"${name}"${colon}${valueOf(rng, at === 1 ? 2 : 0)}`);
      const whole = `{${fields.join(comma)}}`;
      const text = rng.next() < 0.2 ? damage(rng, whole) : whole;
      const match = matcher.find(text);
      if (match === undefined) continue;
      matches++;
      assert.doesNotThrow(() => JSON.parse(text), text);
      const row = JsonObject.ofFit(match, text);
      const scanned = JsonObject.parse(text)!;
      for (let edit = 0; edit < 3; edit++) {
        const path = pick(rng, ["id", "a", "a.b", "é", "new", "id.k0", "é.k0", "__proto__"]);
        const value = pick(rng, SCALARS);
        const change = pick<(object: JsonObject) => unknown>(rng, [
          (it) => it.get(path),
          (it) => it.set(path, value),
          (it) => it.edit(path, () => value),
          (it) => it.edit(path, () => undefined),
          (it) => it.rename(path, "renamed"),
        ]);
        assert.equal(change(row), change(scanned), text);
        assert.deepEqual(
          [row.length, `${row}`, row.names],
          [`${scanned}`.length, `${scanned}`, scanned.names],
          text,
        );
      }
    }
  }
  assert.ok(matches > 2_000, `${matches}`);
});
