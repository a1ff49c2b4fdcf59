// Each type of a field with its counterparts, as the sinks choose them. docs/types.md shows this table, and
// tests/e2e/types sends values of each row from every source to every sink.

import { typeFor as mysqlTypeOf } from "../../lib/connectors/mysql/columns/types.ts";
import { typeOf as postgresTypeOf } from "../../lib/connectors/postgres/write/column_types.ts";
import { typeOf as sqliteTypeOf } from "../../lib/connectors/sqlite/values.ts";
import type { FieldType } from "../../lib/model/record/mod.ts";
import { typeName } from "../../lib/model/values/mod.ts";
import { extendAvro } from "../../lib/formats/schemas/avro_extension.ts";

export type TypeRow = {
  readonly type: FieldType;
  readonly name: string;
  readonly example: string;
  readonly inPostgres: string;
  readonly inMysql: string;
  readonly inSqlite: string;
  /** A schema, as JSON would be parsed. */
  readonly avro: unknown;
  /** No sink derives a Protobuf schema. This type has the values. */
  readonly protobuf: string;
};

const INT32: FieldType = { kind: "integer", bits: 32, isSigned: true };

const DECLARATIONS: readonly (readonly [type: FieldType, example: string, protobuf: string])[] = [
  [{ kind: "boolean" }, "true", "bool"],
  [{ kind: "integer", bits: 16, isSigned: true }, "-7", "int32"],
  [INT32, "70000", "int32"],
  [{ kind: "integer", bits: 64, isSigned: true }, "9007199254740993", "int64"],
  [{ kind: "integer", bits: 64, isSigned: false }, "18446744073709551615", "uint64"],
  [{ kind: "decimal", precision: 9, scale: 2 }, "12.30", "confluent.type.Decimal"],
  [{ kind: "decimal", precision: 38, scale: 10 }, "0.0000000001", "confluent.type.Decimal"],
  [{ kind: "float", bits: 32 }, "0.1", "float"],
  [{ kind: "float", bits: 64 }, '1e-7, "NaN", "Infinity"', "double"],
  [{ kind: "string" }, '"01067"', "string"],
  [{ kind: "bytes", encoding: "base64" }, '"AP8=", "\\\\x00ff"', "bytes"],
  [{ kind: "uuid" }, '"123e4567-…"', "string"],
  [{ kind: "date" }, '"2026-03-01"', "google.type.Date"],
  [{ kind: "time", precision: 6 }, '"12:00:00.5"', "google.type.TimeOfDay"],
  [
    { kind: "timestamp", hasZone: true, precision: 6 },
    '"2026-03-01T12:00:00Z"',
    "google.protobuf.Timestamp",
  ],
  [
    { kind: "timestamp", hasZone: true, precision: 9 },
    '"…T12:00:00.123456789Z"',
    "google.protobuf.Timestamp",
  ],
  [{ kind: "timestamp", hasZone: false, precision: 6 }, '"2026-03-01T12:00:00"', "string"],
  [{ kind: "json" }, '{"a":[1]}', "google.protobuf.Value"],
  [{ kind: "list", items: INT32 }, "[1,2]", "repeated int32"],
];

export const TYPE_ROWS: readonly TypeRow[] = DECLARATIONS.map(([type, example, protobuf]) => ({
  type,
  name: typeName(type),
  example,
  inPostgres: postgresTypeOf(type),
  inMysql: mysqlTypeOf(type),
  inSqlite: sqliteTypeOf(type),
  avro: JSON.parse(extendAvro(undefined, "null", type, "value")),
  protobuf,
}));
