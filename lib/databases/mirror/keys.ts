import { itemsOf, JsonObject, quoteString } from "../../model/record/mod.ts";
import type {
  ColumnConversion,
  CopiedTable,
  Key,
  MirroredTable,
  TargetColumn,
  View,
} from "../../steps/capabilities/mirror_ports.ts";

export type SourceOfCopy = Pick<MirroredTable, "sqlName" | "shape">;

/** As JSON. */
export function valuesOf(list: string): string[] {
  return itemsOf(list)?.map(({ text }) => text) ?? [];
}

/** As in a record: `{"id":7}`. */
export function toRecordKey(names: readonly string[], key: Key): string {
  return `{${valuesOf(key).map((value, i) => `${quoteString(names[i] ?? "")}:${value}`).join()}}`;
}

/** Undefined if it has other fields than `names`. */
export function fromRecordKey(names: readonly string[], recordKey: string): Key | undefined {
  const object = JsonObject.parse(recordKey);
  const values = names.flatMap((name) => object?.get(name) ?? []);
  const fits = values.length === names.length && object?.names.length === names.length;
  return fits ? `[${values.join()}]` : undefined;
}

/** The keys of a copy; undefined if a transform changes them, or if they cannot be read back. */
export function keyViewOf({ shape }: SourceOfCopy, copy: CopiedTable): View | undefined {
  const key = shape.key.flatMap((name) => copy.names.get(name) ?? []);
  if (key.length < shape.key.length || findOneWayKey(shape.key, copy)) return undefined;
  return { table: copy.table, key, columns: [], conversions: conversionsOf(copy) };
}

/** Returns a column of the key whose conversion is not reversible. The source would not find its rows. */
export function findOneWayKey(
  key: readonly string[],
  { columns }: CopiedTable,
): TargetColumn | undefined {
  return key.map((name) => columns.get(name)).find((column) => {
    const compares = column?.conversion?.compares;
    return compares === "json" || compares === "bytes or hex" || compares === "without nul";
  });
}

/** Returns the conversions by the names in the copy, as a view needs them. */
export function conversionsOf({ columns }: CopiedTable): ReadonlyMap<string, ColumnConversion> {
  return new Map(
    columns.values().flatMap(({ name, conversion }) => conversion ? [[name, conversion]] : []),
  );
}

/** For messages. */
export function rereadCommand(pipelineId: string, table: string): string {
  return `\`reread ${pipelineId} ${/^[\w.]+$/.test(table) ? table : `'${table}'`}\``;
}
