// The column types of generated tables, with awkward values.

import type { Dialect } from "../../copy/database_clients.ts";
import { LARGE } from "../../mirror/cases.ts";

type ColumnType = {
  /** A value, as an expression of an integer `#` from 0 to 99,999. */
  readonly value: string;
  /** The other dialects in which the comparison can read the type. */
  readonly targets?: readonly Dialect[];
  /** Expressions that print the column `@` alike in each dialect. The default is its text. */
  readonly printed?: Partial<Record<Dialect, string>>;
};

const ALL: readonly Dialect[] = ["postgres", "mysql", "sqlite"];
const AS_TIME = {
  mysql: "date_format(@, '%Y-%m-%d %H:%i:%s.%f')",
  postgres: "to_char(@, 'YYYY-MM-DD HH24:MI:SS.US')",
};
const AS_HEX = {
  mysql: "lower(hex(@))",
  postgres: "encode(@, 'hex')",
  // A mirror stores bytes in SQLite as text, such as `\x00ff`.
  sqlite: "iif(typeof(@) = 'text', substr(@, 3), lower(hex(@)))",
};

export const TYPES: Readonly<Record<Dialect, Readonly<Record<string, ColumnType>>>> = {
  postgres: {
    int: { value: "#", targets: ALL },
    bigint: { value: "# * 90071992547409::bigint", targets: ALL },
    "numeric(12,3)": { value: "# / 7.0", targets: ALL, printed: { sqlite: "printf('%.3f', @)" } },
    numeric: { value: "# * 1.10" },
    float8: { value: "case # % 5 when 0 then 'NaN' else # / 3.0::float8 end" },
    text: {
      value: `case # % 9 when 0 then ${LARGE}
        when 1 then '2024-05-01T10:00:00+02:00' else E'ä"\\\\\\t' || # end`,
      targets: ALL,
    },
    "varchar(40)": { value: "md5(#::text)", targets: ALL },
    bool: { value: "# % 2 = 0", targets: ALL, printed: { postgres: "@::int" } },
    date: { value: "date '2020-01-01' + #::int", targets: ALL },
    time: {
      value: "case # % 5 when 0 then time '24:00' else time '00:00' + # * interval '1.5 s' end",
    },
    timestamp: {
      value: "timestamp '2020-01-01' + # * interval '1.000001 hours'",
      targets: ["mysql"],
      printed: AS_TIME,
    },
    timestamptz: { value: "timestamptz '2020-01-01 00:00+02' + # * interval '1 hour'" },
    interval: { value: "# * interval '-1 day -2 hours'" },
    uuid: { value: "md5(#::text)::uuid", targets: ALL },
    bytea: { value: "decode(md5(#::text), 'hex')", targets: ALL, printed: AS_HEX },
    jsonb: { value: `(array['null', '7', '"s"', '{"a": [1.10]}'])[# % 4 + 1]::jsonb` },
    json: { value: `(array['null', ' [1, 2]', '{"a":"\\u0000"}'])[# % 3 + 1]::json` },
    "int[]": { value: "case # % 3 when 0 then '{}' else array[#::int, null] end" },
    "text[]": { value: "array['NULL', null, '{' || #]" },
    inet: { value: "inet '10.0.0.0' + #" },
  },
  mysql: {
    int: { value: "-#", targets: ALL },
    "bigint unsigned": { value: "18446744073709551615 - #", targets: ["postgres"] },
    "tinyint(1)": { value: "# % 3", targets: ALL },
    "decimal(30,10)": { value: "round(# / 7, 4)", targets: ["postgres"] },
    double: { value: "# / 8e0", targets: ["postgres"] },
    "varchar(40)": { value: `concat('ä😀"\\\\\\t', #, ' ')`, targets: ALL },
    "text character set latin1": {
      value: "if(# % 9 = 0, repeat('é', 5000), '2024-05-01T10:00:00+02:00')",
      targets: ALL,
    },
    date: { value: "date '2020-01-01' + interval # day", targets: ALL },
    time: { value: "sec_to_time(# % 86400)", targets: ["postgres"] },
    "datetime(6)": {
      value: "timestamp '2020-01-01 00:00:00' + interval # * 1000001 microsecond",
      targets: ["postgres"],
      printed: AS_TIME,
    },
    "timestamp(3) null": {
      value: "timestamp '2020-01-01 00:00:00.5' + interval # hour",
      targets: ["postgres"],
      printed: AS_TIME,
    },
    "varbinary(9)": { value: "unhex(hex(# * 256))", targets: ALL, printed: AS_HEX },
    "bit(12)": { value: "# % 4096", targets: ["postgres"], printed: { mysql: "@ + 0" } },
    "enum('a', 'b')": { value: "elt(# % 2 + 1, 'a', 'b')", targets: ALL },
    json: { value: `elt(# % 4 + 1, 'null', '7', '"s"', '{"a": [1.5]}')`, targets: ["postgres"] },
  },
  sqlite: {
    int: { value: "# * 90071992547409", targets: ALL },
    real: {
      value: "# / 8.0",
      targets: ALL,
      printed: { sqlite: "cast(@ * 8 as int)", mysql: "@ * 8", postgres: "@ * 8" },
    },
    "varchar(40)": { value: `'ä😀"\\' || char(9) || # || ' '`, targets: ALL },
    text: { value: "iif(# % 9 = 0, hex(zeroblob(5000)), '0' || #)", targets: ALL },
    date: { value: "date('2020-01-01', '+' || # || ' days')", targets: ALL },
    blob: { value: "cast(char(0) || # as blob)", targets: ALL, printed: AS_HEX },
  },
};

/** The types of `source` that the comparison can read in all `targets`. */
export function listTypes(source: Dialect, targets: readonly Dialect[]): string[] {
  const others = targets.filter((it) => it !== source);
  return Object.entries(TYPES[source])
    .filter(([, type]) => others.every((it) => type.targets?.includes(it)))
    .map(([name]) => name);
}

/** Prints a column of `updated_at` alike in each dialect. */
export const AS_SECONDS = {
  mysql: "date_format(@, '%Y-%m-%d %H:%i:%s')",
  postgres: "to_char(@, 'YYYY-MM-DD HH24:MI:SS')",
  sqlite: "datetime(@)",
};
