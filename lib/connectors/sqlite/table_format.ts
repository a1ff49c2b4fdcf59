/** The types of the columns of a table or query, by their profiles, and its rows in these types. */
import { Buffer } from "node:buffer";
import { STEP_LIMITS } from "../../base/mod.ts";
import type { Field, FieldType } from "../../model/record/mod.ts";
import type { Tuple } from "../../databases/changes/ports.ts";
import { RowFormat } from "../../databases/changes/row_format.ts";
import type { StepStatus } from "../../steps/step.ts";
import type { ColumnProfile } from "./column_profile.ts";
import type { SourceTable } from "./source_tables.ts";
import type { Oversized, Stored } from "./stored_values.ts";
import { inNotationOf } from "./time_notation.ts";

/** The text of a value, or its bytes in hex. */
export type Spooled = null | string | readonly [hex: string] | Oversized;

export type TableFormat = {
  readonly format: RowFormat;
  toTuple(row: readonly Spooled[]): Tuple;
};

export function isOversized(value: Stored | Spooled): value is Oversized {
  return typeof value === "object" && value !== null && "bytes" in value;
}

export function toSpooled(value: Stored | Oversized): Spooled {
  if (isOversized(value)) return value;
  if (value instanceof Uint8Array) return [Buffer.from(value).toString("hex")];
  return value === null ? null : Object.is(value, -0) ? "-0" : String(value);
}

function toText(value: Spooled, { kind }: FieldType): string | null {
  // The stand-in is too large for a record as well, so its row becomes a dead letter.
  if (isOversized(value)) {
    return `a value of ${value.bytes} bytes`.padEnd(2 * STEP_LIMITS.sourceRecordBytes);
  }
  if (typeof value !== "string") return value && value[0];
  return kind === "bytes" ? Buffer.from(value).toString("hex") : value;
}

/** `profiles` must have had all values that the format gets. */
export function formatTable(
  table: SourceTable,
  profiles: readonly ColumnProfile[],
  status: StepStatus,
): TableFormat {
  const subject = table.name === undefined ? "the query" : `table ${table.name.name}`;
  const columns = table.columns.map((column, i) => {
    const { reading, hasNull, firstText } = profiles[i] as ColumnProfile;
    const sample = reading.type.kind.startsWith("time") ? firstText : undefined;
    return { ...column, ...reading, declared: column.type, hasNull, sample };
  });
  for (const { name, type, mixture } of columns.filter((it) => it.mixture !== undefined)) {
    const warning = `column "${name}" of ${subject} has ${mixture}, so its type is ${type.kind}`;
    status.report({
      kind: "warning",
      code: "type_doubtful",
      key: `${subject} ${name}`,
      text: warning,
    });
  }
  // SQLite allows null in a primary key, and tells 1 from '1'.
  const keyColumns = columns.filter(({ name }) => table.key.includes(name));
  const isUnique = keyColumns.every((it) => !it.hasNull && it.mixture === undefined);
  const key = isUnique ? table.key : [];
  if (!isUnique) {
    const warning = `the primary key of ${subject} has null or mixed values, so its copy has none`;
    status.report({
      kind: "warning",
      code: "target_layout",
      key: `key of ${subject}`,
      text: warning,
    });
  }
  const fields = columns.map(({ name, type, declared, mixture, isNotNull, sample }): Field => ({
    name,
    type,
    isNullable: !isNotNull && !key.includes(name),
    native: declared === "" || mixture ? undefined : { dialect: "sqlite", name: declared, sample },
  }));
  const inexactOf = (_: Field, position: number) => {
    const { sample, toJson } = columns[position] as typeof columns[number];
    if (sample === undefined) return undefined;
    return (text: string) =>
      text.length < STEP_LIMITS.sourceRecordBytes &&
      inNotationOf(sample, toJson(text).slice(1, -1)) !== text;
  };
  const toTuple = (row: readonly Spooled[]): Tuple =>
    columns.map(({ type }, i) => toText(row[i] ?? null, type));
  const converters = columns.map(({ toJson }) => toJson);
  const format = new RowFormat(columns, [], { fields, key }, converters, { inexactOf });
  return { format, toTuple };
}
