/** Holds the payloads that are made of cells against those that the converters of each database make. */
import assert from "node:assert/strict";
import { NO_BYTES } from "../base/mod.ts";
import {
  CellRows,
  type Field,
  JsonCells,
  LineInput,
  measureJson,
  RecentPages,
} from "../model/record/mod.ts";
import { linesOf, toLineBatch } from "../databases/changes/line_batch.ts";
import { RowFormat, type ToJson } from "../databases/changes/row_format.ts";
import { converterOf as mysqlConverter } from "./mysql/columns/read_values.ts";
import { parseType } from "./mysql/columns/types.ts";
import { converterOf } from "./postgres/replication/json_values.ts";

const TEXTS = [
  ...["", " ", "a", "\\N", "\\", "a\tb\nc\r", '"', "a,b;c|d", "\0\x01\x1f\x7f", "\b\f\v", "é😀"],
  ...["\ufeffa", "\u2028", "null", "abcdefgh\\ijklmnop".repeat(99)],
];
const NUMBERS = ["0", "-0", "7", "-12.500", "0.5", "18446744073709551615"];
const TIMES = ["2026-03-01 10:00:00", "2026-03-01 10:00:10.5", "0001-01-01 00:00:00.000001"];
const PADDED = [
  ...TIMES,
  "2026-03-01 10:00:00.000",
  "2026-03-01 10:00:00.100",
  "0000-00-00 00:00:00",
];

const postgres = (oid: number) => converterOf(oid, new Map());
const mysql = (type: string) => mysqlConverter(parseType(type));
const COLUMNS: readonly (readonly [ToJson, readonly string[]])[] = [
  [postgres(25), TEXTS],
  [postgres(16), ["t", "f"]],
  [postgres(1700), [...NUMBERS, "NaN", "-Infinity", "1e+20"]],
  [postgres(1114), [...TIMES, "infinity", "0044-03-15 10:00:00 BC", "12026-03-01 10:00:00"]],
  [
    postgres(1184),
    TIMES.flatMap((it) => ["+00", "-03", "+05:30", "+00:53:28", "+01 BC"].map((zone) => it + zone)),
  ],
  [postgres(114), [
    '{"a": [1, "}"]}',
    '"a\\u0041"',
    '"a,b"',
    "1e2",
    "true",
    "[1,\n2]",
    " 1",
    "null",
  ]],
  [mysql("int(5) unsigned zerofill"), ["00000", "00012", "12345"]],
  [mysql("decimal(5,2)"), [...NUMBERS, "000.50"]],
  [mysql("datetime(3)"), PADDED],
  [mysql("timestamp(3)"), PADDED],
  [mysql("blob"), ["", "00ff"]],
];

Deno.test("cells give the payloads of the converters, and stop before an unusual row", () => {
  const fields = COLUMNS.map((_, i): Field => ({
    name: `c"é${i}`,
    type: { kind: i === 5 ? "json" : "string" },
    isNullable: true,
    native: i === 5 ? { dialect: "postgres", name: "json" } : undefined,
  }));
  const format = new RowFormat(fields, [], { fields, key: [] }, COLUMNS.map(([it]) => it));
  const tuples = Array.from(
    { length: 500 },
    (_, row) => COLUMNS.map(([, texts]) => texts[row % (texts.length + 1)] ?? null),
  );
  const batch = toLineBatch(linesOf(tuples, format)!, {
    format,
    metadata: new Map(),
    hasKeys: false,
    recent: new RecentPages(),
    base: 0n,
    positionAfter: () => NO_BYTES,
  });
  const ofJson = new JsonCells(format.cells.form);
  tuples.forEach((tuple, i) => {
    const payload = format.payloadOf(tuple);
    assert.equal(batch.textAt(i), payload);
    assert.deepEqual(batch.at(i)?.shape, format.shapeOf(tuple));
    using rows = CellRows.borrow();
    const isUsual = format.shapeOf(tuple) === format.shape && !payload.includes("\n");
    assert.equal(batch.addCells(i, i + 1, rows), Number(isUsual), payload);
    if (!isUsual) return;
    const input = new LineInput().load(payload);
    assert.ok(ofJson.addRow(input, 0, input.size - 1, rows), payload);
    const values = COLUMNS.map(([toJson], k) => tuple[k] === null ? "null" : toJson(tuple[k]!));
    assert.deepEqual([...values, ...values].map((_, k) => rows.jsonAt(k)), [...values, ...values]);
    assert.deepEqual([...measureJson(rows)], [payload.length, payload.length]);
  });
});
