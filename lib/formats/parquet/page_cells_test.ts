import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { CellRows, RecordError } from "../../model/record/mod.ts";
import { GroupError } from "./group_error.ts";
import { DictionaryCells, ONE_COLUMN } from "./page_cells.ts";
import { type Column, plainValues } from "./page_values.ts";
import { leafTypeOf } from "./values.ts";

const ELEMENT = { name: "text", type: "BYTE_ARRAY", converted_type: "UTF8" } as const;
const COLUMN: Column = {
  element: ELEMENT,
  toJson: leafTypeOf(ELEMENT).toJson,
  isString: true,
  definition: 0,
  repetition: 0,
};

function dictionaryOf(entries: readonly Buffer[]): DictionaryCells {
  const page = Buffer.concat(entries.flatMap((entry) => {
    const length = Buffer.alloc(4);
    length.writeUInt32LE(entry.length);
    return [length, entry];
  }));
  return new DictionaryCells(plainValues(page, COLUMN, entries.length), COLUMN);
}

function read(dictionary: DictionaryCells, index: number): string {
  using rows = CellRows.borrow();
  rows.admit(ONE_COLUMN);
  rows.startRow();
  dictionary.addCell(index, rows);
  return rows.jsonAt(0);
}

Deno.test("parquet: an entry of a dictionary is the same at each use, also if it is not kept", () => {
  const texts = ["", 'a,"b"', "x".repeat(3_000_000), "é".repeat(1_000_000), "last"];
  const dictionary = dictionaryOf(texts.map((it) => Buffer.from(it)));
  for (const index of [1, 2, 3, 0, 4, 3, 2, 1, 0, 4]) {
    assert.ok(read(dictionary, index) === JSON.stringify(texts[index]), `entry ${index}`);
  }
});

Deno.test("parquet: an entry that is not UTF-8 fails at each use, and an unknown index fails the group", () => {
  const dictionary = dictionaryOf([Buffer.of(0x61, 0xff), Buffer.from("a")]);
  assert.throws(() => read(dictionary, 0), RecordError);
  assert.throws(() => read(dictionary, 0), RecordError);
  assert.equal(read(dictionary, 1), '"a"');
  for (const index of [2, Infinity]) assert.throws(() => read(dictionary, index), GroupError);
});
