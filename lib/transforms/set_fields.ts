/** What `set` and the option `set` of `split` share. */
import { RECORD_LIMITS } from "../base/mod.ts";
import { formatName } from "../base/config/mod.ts";
import type { EvaluationContext, JsonEvaluator } from "../model/expressions/mod.ts";
import {
  JsonObject,
  NO_SHAPE,
  RecordError,
  type Shape,
  withDerived,
  withoutFields,
} from "../model/record/mod.ts";
import { checkExpression, checkLiteral } from "../steps/options/check_expression.ts";
import type { Finding } from "../steps/step.ts";
import { checkKey, fieldPath, PAYLOAD } from "../steps/options/field_paths.ts";
import { copiedField, copiedFields, withNotesOf } from "./copies.ts";
import { withQuotientsOf } from "./quotients.ts";

export type Assignments = {
  /** The new payload, in which the fields are set. */
  readonly payload: JsonEvaluator | undefined;
  readonly fields: readonly { readonly path: string; readonly evaluate: JsonEvaluator }[];
};

export function toAssignments(map: Readonly<Record<string, JsonEvaluator>>): Assignments {
  const { [PAYLOAD]: payload, ...rest } = map;
  const fields = Object.entries(rest).map(([key, evaluate]) => {
    return { path: fieldPath(key), evaluate };
  });
  return { payload, fields };
}

/**
 * The shape of the result for a record with `shape`; undefined if nothing is known of it. `item`: the shape of the
 * object that gets the assignments, if that is not the payload.
 */
export function assignedShape(
  { payload, fields }: Assignments,
  shape: Shape,
  item?: Shape,
): Shape | undefined {
  const replaced = payload === undefined
    ? item
    : withDerived(NO_SHAPE, copiedFields(payload.copy, shape));
  const withNotes = (target: Shape, path: string, evaluate: JsonEvaluator | undefined): Shape =>
    withQuotientsOf(withNotesOf(target, path, evaluate?.copy, shape), path, evaluate?.flows, shape);
  const target = withNotes(replaced ?? shape, "", payload);
  const copies = fields.flatMap(({ path, evaluate }) => copiedField(path, evaluate.copy, shape));
  const result = fields.reduce(
    (next, { path, evaluate }) => withNotes(next, path, evaluate),
    withDerived(withoutFields(target, fields.map(({ path }) => path)), copies),
  );
  const isNew = replaced !== undefined || shape === NO_SHAPE;
  const hasNotes = Object.getOwnPropertySymbols(result).length > 0;
  return isNew && result.fields.length === 0 && !hasNotes ? undefined : result;
}

export function checkAssignments(map: object, parent = ""): Finding[] {
  return Object.entries(map).flatMap(([key, expression]) => [
    ...checkKey(key, parent),
    ...checkExpression(parent + formatName(key), expression),
    ...checkLiteral(parent + formatName(key), expression),
  ]);
}

/** Throws RecordError as soon as the values cannot fit into a record. */
export function evaluateFields(
  fields: Assignments["fields"],
  context: EvaluationContext,
): string[] {
  const { recordBytes, payloadBytes } = RECORD_LIMITS;
  let chars = 0;
  const values = new Array<string>(fields.length);
  for (let i = 0; i < values.length; i++) {
    const value = values[i] = (fields[i] as Assignments["fields"][number]).evaluate(context);
    if ((chars += value.length) <= payloadBytes) continue;
    throw new RecordError(`the result is larger than ${recordBytes} bytes`);
  }
  return values;
}

/** `values` are those of `fields`. Returns undefined if there are any, and `target` is no object. */
export function setFields(
  target: JsonObject | string,
  fields: Assignments["fields"],
  values: readonly string[],
): JsonObject | string | undefined {
  if (fields.length === 0) return target;
  const object = typeof target === "string" ? JsonObject.parse(target) : target;
  if (object === undefined) return undefined;
  for (let i = 0; i < fields.length; i++) {
    const { path } = fields[i] as Assignments["fields"][number];
    if (object.set(path, values[i] ?? "null")) continue;
    throw new RecordError(`cannot set ${path}: a part of the path is not a JSON object`);
  }
  return object;
}
