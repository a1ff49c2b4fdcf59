import pg from "pg";
import { CHOICES, type Kind } from "../values.ts";
import { kindsOf, quote, type Source, type SqlTypes, statementsOf } from "./source.ts";

const TYPES: SqlTypes = {
  text: "text",
  code: "char(5)",
  int16: "smallint",
  int32: "integer",
  int64: "bigint",
  uint64: "numeric(20,0)",
  amount: "numeric(9,2)",
  decimal38: "numeric(38,10)",
  numeric: "numeric",
  float: "real",
  double: "double precision",
  boolean: "boolean",
  date: "date",
  time: "time",
  local: "timestamp",
  instant: "timestamptz",
  uuid: "uuid",
  bytes: "bytea",
  json: "json",
  integers: "integer[]",
  texts: "text[]",
  choice: "choice",
};
const NOT_FINITE = ["NaN", "Infinity", "-Infinity"];
const TIMESTAMPS = [
  "0001-01-01 00:00:00+00",
  "0044-03-15 12:00:00+00 BC",
  "1677-09-21 00:12:43.145224+00",
  "2262-04-11 23:47:16.854776+00",
  "9999-12-31 23:59:59.999999+00",
  "10000-01-01 00:00:00+00",
  "infinity",
  "-infinity",
];

export const POSTGRES: Source = {
  kinds: kindsOf(TYPES),
  extremes: {
    amount: ["NaN"],
    numeric: [...NOT_FINITE, "9".repeat(38), "9".repeat(70), `0.${"0".repeat(40)}1`],
    float: [...NOT_FINITE, "-0", "1e-45"],
    double: [...NOT_FINITE, "-0", "5e-324", "1.7976931348623157e308"],
    date: ["0001-01-01", "0044-03-15 BC", "10000-01-01", "infinity", "-infinity"],
    time: ["24:00:00"],
    local: TIMESTAMPS,
    instant: TIMESTAMPS,
    json: ['"\\u0000"', '"\\ud800"', '{"a":1,"a":2}', "1e400", "-0"],
    integers: ["[0:1]={1,2}", "{{1,2},{3,4}}"],
    texts: ["[2:2]={a}"],
  },
  async create(table, { clients: { postgres: { location } } }) {
    const client = new pg.Client(location);
    await client.connect();
    const statements = `drop type if exists choice cascade;
      create type choice as enum (${CHOICES.map(quote)}); ${statementsOf(table, TYPES, literalOf)}`;
    await client.query(statements).finally(() => client.end());
    return { location, flags: ["--table", "source"] };
  },
};

function literalOf(value: string, kind: Kind): string {
  if (kind === "bytes") return quote(`\\x${value}`);
  const isJsonArray = (kind === "integers" || kind === "texts") && value.endsWith("]");
  if (!isJsonArray) return quote(value);
  const items = (JSON.parse(value) as unknown[])
    .map((item) => item === null ? "NULL" : `"${String(item).replace(/["\\]/g, "\\$&")}"`);
  return quote(`{${items}}`);
}
