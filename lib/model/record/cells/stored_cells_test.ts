import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { SourceBatch } from "../source_batch.ts";
import { CellRows, MARKED_CELL, type RowForm } from "./cell_rows.ts";
import { toJsonLines } from "./json_lines.ts";
import { PAGE_ROWS, RecentPages } from "./json_pages.ts";
import { StoredCells } from "./stored_cells.ts";

const FORM: RowForm = { names: ["id", "é"], shape: undefined };
const TEXTS = ["", "plain", 'a "quote", a \\', "line\nbreak\u0001", "€😀"];
const VALUES = [...TEXTS, null, true, { list: [1, "a"] }];
const OBJECTS = Array.from(
  { length: 2 * PAGE_ROWS + 3 },
  (_, id) => ({ id, é: VALUES[id % VALUES.length] }),
);
const PAYLOADS = OBJECTS.map((it) => JSON.stringify(it));

function store(): StoredCells {
  using rows = CellRows.borrow();
  rows.admit(FORM);
  for (const { id, é: value } of OBJECTS) {
    rows.startRow();
    rows.addJson(`${id}`);
    if (typeof value === "string") {
      rows.addText(value);
      rows.endCell(MARKED_CELL, rows.size);
    } else rows.addJson(JSON.stringify(value));
  }
  return new StoredCells(rows);
}

function toBatch(form: RowForm | undefined): SourceBatch {
  return new SourceBatch({
    payloads: store().toPayloads(form, new RecentPages()),
    base: 0n,
    numbers: Float64Array.from(OBJECTS, ({ id }) => id + 1),
    failed: new Set([40]),
    detailBytes: 0,
    detailsAt: () => ({}),
    positionAt: () => new Uint8Array(),
  });
}

Deno.test("stored cells have the payload and the size of their JSON, in any order", () => {
  assert.deepEqual(store().toJson(), PAYLOADS);
  const batch = toBatch(FORM);
  for (const { id } of OBJECTS.toReversed()) {
    const payload = PAYLOADS[id] as string;
    assert.equal(batch.textAt(id), payload);
    assert.equal(`${batch.utf8At(id)}`, payload);
    assert.equal(Buffer.from(batch.payloadAt(id)).toString(), payload);
    assert.equal(batch.sizeAt(id), Buffer.byteLength(payload));
  }
});

Deno.test("stored cells are added after other rows, up to a dead letter", () => {
  const batch = toBatch(FORM);
  using rows = CellRows.borrow();
  assert.equal(batch.addCells(50, 53, rows), 3);
  assert.equal(batch.addCells(2, 45, rows), 38);
  assert.equal(batch.addCells(40, 45, rows), 0);
  const expected = [...PAYLOADS.slice(50, 53), ...PAYLOADS.slice(2, 40)];
  assert.equal(toJsonLines(rows).written.toString(), `${expected.join("\n")}\n`);
});

Deno.test("a sink gets records of stored cells whose shape has other names", () => {
  for (const form of [undefined, { names: ["é", "id"], shape: undefined }]) {
    using rows = CellRows.borrow();
    assert.equal(toBatch(form).addCells(0, 5, rows), 0);
  }
});
