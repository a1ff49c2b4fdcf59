import { CHOICES, type Kind } from "../values.ts";
import { kindsOf, quote, type Source, type SqlTypes, statementsOf } from "./source.ts";

const TYPES: SqlTypes = {
  text: "mediumtext",
  code: "varchar(9)",
  int16: "smallint",
  int32: "int",
  int64: "bigint",
  uint64: "bigint unsigned",
  amount: "decimal(9,2)",
  decimal38: "decimal(38,10)",
  numeric: "decimal(65,30)",
  float: "float",
  double: "double",
  boolean: "boolean",
  date: "date",
  time: "time(6)",
  local: "datetime(6)",
  instant: "timestamp(6) null",
  bytes: "blob",
  json: "json",
  choice: `enum(${CHOICES.map(quote)})`,
  zerofill: "int(6) zerofill",
};
const ZERO_TIMESTAMP = "0000-00-00 00:00:00";
const SETTINGS = "set sql_mode = 'NO_BACKSLASH_ESCAPES,STRICT_ALL_TABLES', time_zone = '+00:00'";

export const MYSQL: Source = {
  kinds: kindsOf(TYPES),
  extremes: {
    text: ["\0", "a\0b"],
    numeric: ["9".repeat(35), `0.${"0".repeat(29)}1`],
    double: ["-0e0", "5e-324", "1.7976931348623157e308"],
    boolean: ["2", "-128"],
    date: ["0000-00-00", "2021-00-00", "0001-01-01"],
    time: ["-00:00:01", "24:00:00", "838:59:59"],
    local: [ZERO_TIMESTAMP, "2021-03-00 12:00:00", "0001-01-01 00:00:00"],
    instant: [ZERO_TIMESTAMP],
    json: ['"\\u0000"'],
  },
  async create(table, { clients, mysqlServer }) {
    await using session = await mysqlServer.connect();
    await session.run(SETTINGS);
    await session.run(statementsOf(table, TYPES, literalOf));
    return { location: clients.mysql.location, flags: ["--table", "source"] };
  },
};

function literalOf(value: string, kind: Kind): string {
  if (kind === "bytes") return `x'${value}'`;
  if (kind === "boolean") return value;
  if (kind !== "instant" || value === ZERO_TIMESTAMP) return quote(value);
  return quote(Temporal.Instant.from(value).toString().replace("Z", ""));
}
