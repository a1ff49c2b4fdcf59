import { Buffer } from "node:buffer";
import { parquetMetadata, parquetReadObjects, type SchemaElement } from "hyparquet";
import { compressors } from "hyparquet-compressors";

/** The schema, the statistics and the rows of a Parquet file, as lines. */
export async function describeParquet(file: ArrayBuffer): Promise<string[]> {
  const metadata = parquetMetadata(file);
  const chunks = metadata.row_groups.flatMap(({ columns }) => columns).map(({ meta_data: it }) => {
    return [it?.path_in_schema, it?.codec, it?.num_values, it?.statistics];
  });
  const physical = { ...metadata, schema: metadata.schema.map(withoutLogicalType) };
  const rows = await parquetReadObjects({ file, metadata: physical, compressors, utf8: false });
  return [...metadata.schema, ...metadata.key_value_metadata ?? [], ...rows, ...chunks]
    .map((it) => JSON.stringify(it, exactly));
}

/** The reader would round decimals and times, and parse JSON. */
function withoutLogicalType(element: SchemaElement): SchemaElement {
  if (element.type === undefined) return element;
  const { converted_type: _converted, logical_type: _logical, ...physical } = element;
  return physical;
}

function exactly(_key: string, value: unknown): unknown {
  if (value instanceof Uint8Array) return Buffer.from(value).toString("latin1");
  if (Object.is(value, -0)) return "-0";
  return typeof value === "bigint" || typeof value === "number" ? String(value) : value;
}
