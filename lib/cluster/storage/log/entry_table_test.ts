import assert from "node:assert/strict";
import { integerBetween, seededRng } from "../../../base/mod.ts";
import { type EntryInfo, EntryTable } from "./entry_table.ts";

function baseAt(index: number) {
  return { index, term: 1, checksum: 77 };
}

function facts(index: number): EntryInfo {
  return {
    checksum: (index * 2_654_435_761) >>> 0,
    term: Math.ceil(index / 10),
    parts: index % 256,
  };
}

Deno.test("an empty table contains only its base", () => {
  const table = new EntryTable(baseAt(7));
  assert.deepEqual([table.lastIndex, table.base], [7, baseAt(7)]);
  assert.deepEqual([6, 7, 8].map((index) => table.checksumAt(index)), [undefined, 77, undefined]);
  assert.throws(() => table.at(8), RangeError);
});

Deno.test("the table grows with the number of entries", () => {
  const table = new EntryTable(baseAt(5));
  for (let index = 6; index <= 10_000; index++) table.push(facts(index));
  assert.equal(table.lastIndex, 10_000);
  for (const index of [6, 1_030, 9_999, 10_000]) assert.deepEqual(table.at(index), facts(index));
  assert.equal(table.checksumAt(10_001), undefined);
});

Deno.test("the largest values fit: a 32-bit checksum, a term of 2^53 - 1, 255 parts", () => {
  const table = new EntryTable(baseAt(0));
  const large = { checksum: 2 ** 32 - 1, term: Number.MAX_SAFE_INTEGER, parts: 255 };
  table.push(large);
  assert.deepEqual(table.at(1), large);
});

Deno.test("finds the first entry of each group, also after a group is divided", () => {
  const table = new EntryTable(baseAt(10));
  for (const parts of [1, 0, 0, 0, 9, 1]) table.push({ checksum: 0, term: 1, parts });
  const starts = () => [11, 12, 13, 14, 15, 16].map((index) => table.groupStart(index));
  assert.deepEqual(starts(), [11, 11, 11, 11, 15, 16]);
  table.startGroup(13);
  assert.deepEqual(starts(), [11, 11, 13, 13, 15, 16]);
  table.compactTo(12);
  assert.deepEqual([table.groupStart(13), table.groupStart(14)], [13, 13]);
});

Deno.test("random pushes, truncations and compactions match a plain map", () => {
  const rng = seededRng(3);
  const table = new EntryTable(baseAt(0));
  const model = new Map<number, EntryInfo>([[0, { term: 1, checksum: 77, parts: 0 }]]);
  let [base, last] = [0, 0];
  for (let round = 0; round < 400; round++) {
    for (let i = integerBetween(rng, 0, 60); i > 0; i--) {
      const entry = { ...facts(++last), term: round };
      table.push(entry);
      model.set(last, entry);
    }
    if (rng.next() < 0.2 && last > base) {
      const from = integerBetween(rng, base + 1, last + 1);
      table.truncateFrom(from);
      last = from - 1;
    }
    if (rng.next() < 0.3) {
      base = integerBetween(rng, base, last + 1);
      table.compactTo(base);
    }
    assert.deepEqual([table.base.index, table.lastIndex], [base, last]);
    for (let index = base; index <= last; index += 17) {
      assert.deepEqual(table.at(index), model.get(index));
    }
    assert.equal(table.checksumAt(base - 1), undefined);
    assert.throws(() => table.at(last + 1), RangeError);
  }
});
