/** The records of the form `polled`; see `TableRules.form`. */
import { RowFormat } from "../../databases/changes/row_format.ts";
import type { Field } from "../../model/record/mod.ts";
import type { Query } from "./connection/database.ts";
import { readFields, type TypedColumn, type Types } from "./read/fields.ts";
import { converterOf } from "./replication/json_values.ts";

/** `asJson` has the columns that must be selected with `to_json`. */
export type RowColumns = { readonly format: RowFormat; readonly asJson: ReadonlySet<string> };

const RECORD = 2249;

/** Gives polled rows the payload of `row_to_json`. The columns of the cursor stay text, which a position needs. */
export async function loadPolledFormat(
  query: Query,
  columns: readonly TypedColumn[],
  key: readonly string[],
  cursor: readonly string[],
): Promise<RowColumns> {
  const plain = columns.map(({ name, type, modifier }) => ({ name, type, modifier }));
  const { fields, types } = await readFields(query, plain);
  const opaque = columns.filter(({ name, type }) =>
    isOpaque(type, types) && !cursor.includes(name)
  );
  const asJson = new Set(opaque.map(({ name }) => name));
  const converters = columns.map(({ name, type }) =>
    asJson.has(name) ? String : converterOf(type, types)
  );
  const inexactOf = ({ name, type }: Field): ((text: string) => boolean) | undefined => {
    if (asJson.has(name)) return undefined;
    if (type.kind === "json") return (text) => text.trim() === "null";
    // Only an array with bounds, such as `[0:1]=`, starts with a bracket.
    return type.kind === "list" ? (text) => text[0] === "[" : undefined;
  };
  return { format: new RowFormat(columns, [], { fields, key }, converters, { inexactOf }), asJson };
}

/** Whether only the server knows the JSON of a type. A composite type can change without its table. */
function isOpaque(oid: number, types: Types): boolean {
  const type = types.get(oid);
  if (type === undefined) return false;
  return oid === RECORD || type.fields !== null || type.hasJsonCast ||
    isOpaque(type.base || type.items, types);
}
