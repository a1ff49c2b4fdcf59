// Writes the table of types into docs/types.md. `deno task fix` runs it.

import { fromFileUrl } from "@std/path";
import { markdownTable, replaceSection } from "./markdown.ts";
import { TYPE_ROWS } from "./type_table.ts";

export const TYPES_PAGE = "docs/types.md";

type AvroSchema = string | readonly AvroSchema[] | {
  readonly type: string;
  readonly logicalType?: string;
  readonly items?: AvroSchema;
  readonly precision?: number;
  readonly scale?: number;
};

/** Returns the page with the current table. */
export function updateTypesPage(page: string): string {
  const rows = TYPE_ROWS.map(({ name, example, inPostgres, inMysql, inSqlite, avro, protobuf }) =>
    [name, example, shorten(inPostgres), inMysql, inSqlite, avroName(avro as AvroSchema), protobuf]
      .map((text) => text === "" ? "no type" : `\`${text}\``)
  );
  const head = [
    "Type, and Parquet",
    "In JSON",
    "PostgreSQL",
    "MySQL",
    "SQLite",
    "Avro",
    "Protobuf",
  ];
  return replaceSection(page, "types", markdownTable(head, rows));
}

function shorten(type: string): string {
  return type.replace(" without time zone", "").replace(" with time zone", "tz");
}

function avroName(schema: AvroSchema): string {
  if (typeof schema === "string") return schema;
  if (!("type" in schema)) return avroName(schema.at(-1) as AvroSchema);
  const { type, logicalType = type, items, precision, scale } = schema;
  if (items !== undefined) return `array of ${avroName(items)}`;
  return precision === undefined ? logicalType : `${logicalType}(${precision},${scale})`;
}

if (import.meta.main) {
  Deno.chdir(fromFileUrl(new URL("../..", import.meta.url)));
  Deno.writeTextFileSync(TYPES_PAGE, updateTypesPage(Deno.readTextFileSync(TYPES_PAGE)));
}
