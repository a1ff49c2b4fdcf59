/** Cells of JSON objects whose fields no source has declared: lines of a file, and the outputs of steps. */
import type { Utf8Text } from "../bytes/utf8_text.ts";
import { JsonObject } from "../json/json_object.ts";
import { cachedByShape, type Shape } from "../shape.ts";
import type { CellRows, RowForm } from "./cell_rows.ts";
import { JsonCells } from "./json_cells.ts";

/** A sink checks the width of a wider record. */
const MAX_FIELDS = 1_000;

export type JsonObjects = {
  /** Undefined ends the rows. */
  textAt(index: number): Utf8Text | undefined;
  shapeAt(index: number): Shape | undefined;
};

/** Adds the objects from `from` on that have the fields and the shape of `rows`, or of the first. Returns their number. */
export function addObjects(objects: JsonObjects, from: number, to: number, rows: CellRows): number {
  const form = from < to ? findForm(objects, from) : undefined;
  if (form === undefined || !rows.admit(form)) return 0;
  const reader = new JsonCells(form);
  let index = from;
  for (; index < to && objects.shapeAt(index) === form.shape; index++) {
    const text = objects.textAt(index);
    if (text === undefined) break;
    if (reader.addObject(text, rows)) continue;
    rows.truncate(rows.rowCount - 1);
    break;
  }
  return index - from;
}

function findForm(objects: JsonObjects, index: number): RowForm | undefined {
  const shape = objects.shapeAt(index);
  if (shape !== undefined && needsRecords(shape)) return undefined;
  const object = JsonObject.parse(objects.textAt(index) ?? "");
  const count = object?.row.keys.length ?? 0;
  if (object === undefined || count === 0 || count > MAX_FIELDS) return undefined;
  const { names, hasRepeats } = object.layout;
  return hasRepeats ? undefined : { names, shape, mixesTables: true };
}

/** Only the code for records follows literals, and the notes of steps such as `flatten`. */
const needsRecords = cachedByShape((shape): boolean =>
  Object.getOwnPropertySymbols(shape).length > 0 ||
  shape.fields.some(({ literal }) => literal !== undefined)
);
