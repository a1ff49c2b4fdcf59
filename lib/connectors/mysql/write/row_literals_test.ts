import assert from "node:assert/strict";
import { JsonObject } from "../../../model/record/mod.ts";
import type { Cell } from "../../../databases/sql/dialect.ts";
import type { Row } from "../../../databases/sql/rows.ts";
import { literalOf, rowLiterals } from "./row_literals.ts";
import type { MysqlColumn } from "../columns/table.ts";
import { parseType } from "../columns/types.ts";

const TYPES = ["text", "varchar(9)", "char(9)", "enum('a')", "blob", "json", "int", "timestamp"];
const VALUES = [
  ...["", "a", "a ", "it's", "a\\b", '"', "\n", "é😀", "\ud800", "12"].map((it) =>
    JSON.stringify(it)
  ),
  ...["null", "1.50", "true", '{"a":"b"}', '["\'"]'],
];

function outcomeOf(write: () => string): string {
  try {
    return write();
  } catch (error) {
    return `${(error as Error).constructor.name}: ${(error as Error).message}`;
  }
}

Deno.test("mysql: a row has the literals and errors of its single values", () => {
  const cell: Cell = { name: "v", field: undefined, check: undefined, isForOddStrings: false };
  for (const type of TYPES) {
    const column = { ...parseType(type), name: "v", isNotNull: true } as MysqlColumn;
    const literalsOf = rowLiterals(
      [column, column],
      ["v", "other", "v"],
      new Map([[column, cell]]),
    );
    for (const json of VALUES) {
      const row = { object: JsonObject.parse(`{"v":0,"other":1,"v":${json}}`) } as Row;
      const single = (): string => literalOf(json, row, column, cell);
      assert.equal(
        outcomeOf(() => literalsOf(row, row.object.values)),
        outcomeOf(() => `(${single()},${single()})`),
      );
    }
  }
});
