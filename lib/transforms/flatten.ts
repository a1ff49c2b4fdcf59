import * as z from "zod";
import { formatValue } from "../base/config/mod.ts";
import { finish, type Work } from "../base/mod.ts";
import type { OutputStream } from "../steps/step.ts";
import { transform } from "../steps/define_step.ts";
import {
  type Entry,
  type Field,
  type FieldType,
  mapFields,
  membersOf,
  NULL_ROWS,
  quoteString,
  RecordError,
  type Shape,
  type StepRecord,
  withDerived,
} from "../model/record/mod.ts";
import { DEFAULT_SEPARATOR, flattenFields, isObject } from "../formats/flat_fields.ts";
import { reshapeEach } from "./transform_each.ts";

export const FLATTEN = transform({
  name: "flatten",
  since: 3,
  summary: "Moves the fields of nested objects to the top of the JSON payload",
  details:
    '`{"customer": {"name": "Jane"}}` becomes `{"customer_name": "Jane"}`. Lists and empty ' +
    "objects stay as they are; [split](split.md) makes records of a list. A record in which two fields " +
    "would get the same name becomes a dead letter.",
  example: "flatten: {}",
  options: z.strictObject({
    separator: z.string().min(1).default(DEFAULT_SEPARATOR).meta({
      description: "String between the names",
    }),
  }),
  create: ({ separator }, context) =>
    reshapeEach(context, (shape) => flattenShape(shape, separator), (record) => {
      const fields = withNullRows(record.object.fields, record.shape);
      if (!fields.some(isObject)) return [record];
      const work = flatten(fields, separator);
      return record.isLarge ? streamResult(record, work) : [record.withPayload(finish(work))];
    }),
});

function* streamResult(record: StepRecord, payload: Work<string>): OutputStream {
  yield record.withPayload(yield* payload);
}

/** The columns of the row of a `lookup` keep their types. */
function flattenShape(shape: Shape, separator: string): Shape {
  const rest = mapFields(shape, (it) => ["json", "object"].includes(it.type.kind) ? undefined : it);
  const moved = shape.fields.filter((it) => it.isFoundRow)
    .flatMap((it) => leavesOf(it, separator));
  const counts = Map.groupBy([...rest.fields, ...moved], ({ name }) => name);
  return withDerived(rest, moved.filter(({ name }) => counts.get(name)?.length === 1));
}

/** A miss of a `lookup` gets null for each column. A sink with a key would otherwise keep those of the earlier row. */
function withNullRows(
  fields: readonly Entry[],
  shape: Shape | undefined,
  parent = "",
): readonly Entry[] {
  if (shape === undefined) return fields;
  return fields.map((field) => {
    const { key, text, valueAt } = field;
    const path = parent + key;
    if (text[valueAt] === "{" && shape[NULL_ROWS]?.keys().some((it) => it.startsWith(`${path}.`))) {
      const inner = withNullRows(membersOf(text.slice(valueAt)) ?? [], shape, `${path}.`);
      return { ...field, text: `${text.slice(0, valueAt)}{${inner.map((it) => it.text)}}` };
    }
    if (text[valueAt] !== "n") return field;
    const { type, isFoundRow } = shape.fields.find(({ name }) => name === path) ?? {};
    const nulls = isFoundRow && type?.kind === "object"
      ? nullsOf(type)
      : shape[NULL_ROWS]?.get(path);
    return nulls === undefined ? field : { ...field, text: text.slice(0, valueAt) + nulls };
  });
}

function nullsOf(type: FieldType): string {
  if (type.kind !== "object") return "null";
  return `{${type.fields.map((it) => `${quoteString(it.name)}:${nullsOf(it.type)}`)}}`;
}

function leavesOf({ name, type, native }: Field, separator: string): Field[] {
  if (type.kind === "json") return [];
  if (type.kind !== "object") return [{ name, type, native, isNullable: true }];
  return type.fields.flatMap((it) =>
    leavesOf({ ...it, name: name + separator + it.name }, separator)
  );
}

function flatten(fields: readonly Entry[], separator: string): Work<string> {
  const names = new Set<string>();
  return flattenFields(fields, separator, (name) => {
    if (names.size < names.add(name).size) return;
    throw new RecordError(
      `two fields would be named ${formatValue(name)}; rename one first, or set another separator`,
    );
  });
}
