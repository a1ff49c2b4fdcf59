import * as z from "zod";
import { formatValue } from "../base/config/mod.ts";
import { finish } from "../base/mod.ts";
import type { OutputStream } from "../steps/step.ts";
import { transform } from "../steps/define_step.ts";
import {
  cachedByShape,
  type Field,
  type FieldType,
  FLATTENED,
  JsonObject,
  type Layout,
  mapFields,
  NO_SHAPE,
  NULL_ROWS,
  quoteString,
  QUOTIENTS,
  RecordError,
  type Row,
  type Shape,
  type StepRecord,
  withDerived,
  withQuotients,
} from "../model/record/mod.ts";
import { DEFAULT_SEPARATOR, flattenRow, isObjectAt } from "../formats/flat_fields.ts";
import { flattenQuotients } from "./quotients.ts";
import { transformEach } from "./transform_each.ts";

export const FLATTEN = transform({
  name: "flatten",
  summary: "Moves the fields of nested objects to the top of the JSON payload",
  details:
    '`{"customer": {"name": "Jane"}}` becomes `{"customer_name": "Jane"}`. Lists and empty ' +
    "objects stay as they are; [split](split.md) makes records of a list. A record in which two fields " +
    "would get the same name becomes a dead letter.\n\n" +
    "In a SQL sink with a key, an object replaces all columns that start with its name and the separator. " +
    "If `customer` is null or lacks `name`, `customer_name` becomes null. A record without `customer` leaves them as they are.",
  example: "flatten: {}",
  options: z.strictObject({
    separator: z.string().min(1).default(DEFAULT_SEPARATOR).meta({
      description: "String between the names",
    }),
  }),
  create: ({ separator }, context) => {
    const shapeOf = flatShapes(separator);
    const notes = new FlatNotes(separator);
    const toOutput: ToOutput = (record, object, flat) => {
      const output = record.withPayload(new JsonObject(flat));
      output.adoptShape(notes.addTo(record.shape && shapeOf(record.shape)(object.row, flat)));
      return output;
    };
    return transformEach(context, (record) => {
      const { object, shape } = record;
      const row = shape === undefined ? object.row : withNullRows(object.row, shape, "");
      if (!notes.noteObjects(row)) {
        if (!hasNull(row)) return [record];
        const output = record.withPayload(object);
        output.adoptShape(notes.addTo(shape));
        return [output];
      }
      if (record.isLarge) return flattenLarge(record, row, separator, toOutput);
      const flat = finish(flattenRow(row, separator));
      if (flat.layout.hasRepeats) flat.layout.names.forEach(refuseRepeats());
      return [toOutput(record, object, flat)];
    });
  },
});

const SMALL_N = 0x6e;
/** Later objects are not noted, as if field names were data. */
const MAX_NOTED_OBJECTS = 1_000;

/** Tells a sink which columns belong to one object. Sinks cache by the identity of a shape, so the note rarely changes. */
class FlatNotes {
  #objects: ReadonlySet<string> = new Set();
  #shapes = new WeakMap<Shape, Shape>();

  constructor(private readonly separator: string) {}

  /** Returns whether the row has an object to flatten. */
  noteObjects(row: Row): boolean {
    let hasObject = false;
    for (let i = 0; i < row.keys.length; i++) {
      if (!isObjectAt(row, i)) continue;
      hasObject = true;
      const name = row.layout.names[i] as string;
      if (this.#objects.has(name) || this.#objects.size >= MAX_NOTED_OBJECTS) continue;
      this.#objects = new Set(this.#objects).add(name);
      this.#shapes = new WeakMap();
    }
    return hasObject;
  }

  addTo(shape: Shape = NO_SHAPE): Shape {
    const known = this.#shapes.get(shape);
    if (known !== undefined) return known;
    const noted = { ...shape, [FLATTENED]: { separator: this.separator, objects: this.#objects } };
    this.#shapes.set(shape, noted);
    return noted;
  }
}

function hasNull(row: Row): boolean {
  return row.keys.some((_, i) => row.openerAt(i) === SMALL_N);
}

type ToOutput = (record: StepRecord, object: JsonObject, flat: Row) => StepRecord;

function* flattenLarge(
  record: StepRecord,
  row: Row,
  separator: string,
  toOutput: ToOutput,
): OutputStream {
  const flat = yield* flattenRow(row, separator, refuseRepeats());
  yield;
  yield toOutput(record, record.object, flat);
}

/** A note can name an object, whose fields only the record tells. So the shape depends on the flat names too. */
function flatShapes(separator: string): (shape: Shape) => (row: Row, flat: Row) => Shape {
  return cachedByShape((shape) => {
    const typed = flattenShape(shape, separator);
    if (shape[QUOTIENTS] === undefined) return () => typed;
    const byLayout = new WeakMap<Layout, Shape>();
    let last = typed;
    return (row, { layout }) => {
      const known = byLayout.get(layout);
      if (known !== undefined) return known;
      // Sinks cache by the identity of a shape, so layouts with the same quotients share one.
      const paths = flattenQuotients(shape, separator, row.layout.names, layout.names);
      const noted = withQuotients(typed, paths);
      const pathsOf = (it: Shape): string => JSON.stringify([...it[QUOTIENTS]?.keys() ?? []]);
      if (pathsOf(noted) !== pathsOf(last)) last = noted;
      byLayout.set(layout, last);
      return last;
    };
  });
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
function withNullRows(row: Row, shape: Shape, parent: string): Row {
  const filled = row.fields.map((value, i) => {
    const isNull = row.openerAt(i) === SMALL_N;
    if (!isNull && !isObjectAt(row, i)) return value;
    const path = parent + row.layout.names[i];
    if (!isNull) {
      const hasNullRow = shape[NULL_ROWS]?.keys().some((it) => it.startsWith(`${path}.`));
      return hasNullRow ? withNullRows(row.rowAt(i) as Row, shape, `${path}.`) : value;
    }
    const { type, isFoundRow } = shape.fields.find(({ name }) => name === path) ?? {};
    if (isFoundRow && type?.kind === "object") return nullsOf(type);
    return shape[NULL_ROWS]?.get(path) ?? value;
  });
  return row.with(row.keys, filled);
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

function refuseRepeats(): (name: string) => void {
  const names = new Set<string>();
  return (name) => {
    if (names.size < names.add(name).size) return;
    throw new RecordError(
      `two fields would be named ${formatValue(name)}; rename one first, or set another separator`,
    );
  };
}
