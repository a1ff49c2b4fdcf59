import { Buffer } from "node:buffer";
import { DatabaseSync } from "node:sqlite";
import { join } from "@std/path";
import type { Kind } from "../values.ts";
import { kindsOf, quote, type Source, type SqlTypes, statementsOf } from "./source.ts";

const TYPES: SqlTypes = {
  text: "text",
  code: "varchar(9)",
  int32: "int",
  int64: "integer",
  amount: "decimal(9,2)",
  numeric: "numeric",
  double: "real",
  boolean: "boolean",
  date: "date",
  local: "datetime",
  instant: "timestamp",
  bytes: "blob",
  json: "json",
  mixed: "",
};

export const SQLITE: Source = {
  kinds: kindsOf(TYPES),
  extremes: {
    text: ["\0", "a\0b"],
    int32: ["n/a", "", "1.5", "9223372036854775807"],
    amount: ["1.2345", "n/a", "1e30"],
    double: ["9e999", "-9e999", "-0.0", "5e-324", "NaN"],
    boolean: ["2", "'yes'"],
    date: ["0001-01-01", "2026-02-30", "46000", ""],
    local: ["2026-03-01T12:00:00.123456789", "2026-03-01 12:00:00+05:30", "1772366400"],
    json: ["{", ""],
    mixed: ["'text'", "''", "'007'", "x'00ff'", "x''", "9e999"],
  },
  create(table, { folder }) {
    const location = join(folder, "source.db");
    using database = new DatabaseSync(location);
    database.exec(`pragma synchronous = off; ${statementsOf(table, TYPES, literalOf)}`);
    return Promise.resolve({ location, flags: ["--table", "source"] });
  },
};

function literalOf(value: string, kind: Kind): string {
  if (kind === "bytes") return `x'${value}'`;
  if (kind === "boolean" || kind === "mixed") return value;
  if (value.includes("\0")) return `cast(x'${Buffer.from(value).toString("hex")}' as text)`;
  return quote(value);
}
