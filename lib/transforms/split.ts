import { hash } from "node:crypto";
import * as z from "zod";
import { DELIVERY_LIMITS, type Work } from "../base/mod.ts";
import { transform } from "../steps/define_step.ts";
import {
  cachedByShape,
  itemsYielding,
  NO_SHAPE,
  openerOf,
  RecordError,
  type Shape,
  type StepRecord,
  withDerived,
} from "../model/record/mod.ts";
import { field, jsonExpression } from "../steps/options/schema.ts";
import { checkPath, fieldPath, PAYLOAD } from "../steps/options/field_paths.ts";
import type { MissingFields } from "../steps/missing_fields.ts";
import { itemFields } from "./copies.ts";
import { withQuotientsOf } from "./quotients.ts";
import {
  assignedShape,
  checkAssignments,
  evaluateFields,
  setFields,
  toAssignments,
} from "./set_fields.ts";
import { transformEach } from "./transform_each.ts";

export const SPLIT = transform({
  name: "split",
  summary: "Makes a record of every item of a list",
  details:
    `The items become the payloads. Fields of the record itself are gone, unless \`set\` adds them
to each item; its expressions see the record as it was. \`field: .\` splits a payload that is a list.

A path goes through lists: \`orders.items\` gives the items of all orders. An empty list drops the record.`,
  example: `split:
  field: items
  set: { order_id: record.json.id }`,
  shorthand: "field",
  options: z.strictObject({
    field: field().meta({ description: "Field that holds the list" }),
    set: z.record(z.string().min(1), jsonExpression(), {
      error: "must be a map from fields to expressions",
    }).default({}).meta({ description: "Fields to add to each item, as CEL expressions" }),
  }),
  check: ({ field, set = {} }) => [
    ...(field === PAYLOAD ? [] : checkPath("field", field)),
    ...checkAssignments(set as object, "set."),
  ],
  splitsRecords: true,
  create: ({ field, set }, context) => {
    const path = fieldPath(field);
    const assignments = toAssignments(set);
    const { payload, fields } = assignments;
    const shapeOf = cachedByShape((shape) =>
      assignedShape(assignments, shape, itemShape(path, shape))
    );
    const hasExpressions = payload !== undefined || fields.length > 0;
    return transformEach(context, function* (record, missing, ofRecord) {
      const items = yield* itemsAt(record, path, missing);
      if (items.length === 0) return;
      if (hasExpressions && record.isLarge) yield* record.prepareJson();
      const replacement = payload?.(ofRecord);
      const values = evaluateFields(fields, ofRecord);
      // Later steps must not see the first items of a record that then fails.
      if (fields.length > 0 && items.some((item) => openerOf(replacement ?? item) !== "{")) {
        throw new RecordError(NO_OBJECT);
      }
      const labelOf = labeler(record.delivery?.splitVersion);
      const shape = shapeOf(record.shape ?? NO_SHAPE);
      for (let i = 0; i < items.length; i++) {
        const item = items[i] as string;
        const text = setFields(replacement ?? item, fields, values);
        if (text === undefined) throw new RecordError(NO_OBJECT);
        const output = record.withPayload(text, i + 1, labelOf?.(item));
        output.adoptShape(shape);
        yield output;
      }
    });
  },
});

function itemShape(path: string, shape: Shape): Shape {
  const copy = { kind: "copy", from: path === PAYLOAD ? [] : path.split("."), to: [] } as const;
  return withQuotientsOf(withDerived(NO_SHAPE, itemFields(path, shape)), "", [copy], shape);
}

const NO_OBJECT = "only items that are JSON objects can get fields";

/** After an edit, `exactlyOnce` knows an item by its content. Equal items are told apart by counting them. */
function labeler(version: string | undefined): ((item: string) => string) | undefined {
  if (version === undefined) return undefined;
  const counts = new Map<string, number>();
  return (item) => {
    const count = counts.get(item) ?? 0;
    counts.set(item, count + 1);
    return `=${version}.${hash("sha256", `${count} ${item}`, "base64url").slice(0, 10)}`;
  };
}

function* itemsAt(record: StepRecord, path: string, missing: MissingFields): Work<string[]> {
  // The source `file` has split the list of its file already.
  if (path === PAYLOAD && record.metadata.has("array_item") && !record.text.startsWith("[")) {
    return [record.text];
  }
  const lists = path === PAYLOAD ? [record.text] : yield* valuesAt(record, path);
  missing.note(path, lists.length > 0, record);
  if (lists.length === 0 && !(yield* leadsThroughEmptyList(record, path))) {
    throw new RecordError(`the record has no "${path}"`);
  }
  const { outputsPerRecord } = DELIVERY_LIMITS;
  const items: string[] = [];
  let count = 0;
  for (const list of lists) {
    if (openerOf(list) !== "[") throw new RecordError(`${path} is not a list`);
    const found = yield* itemsYielding(list, outputsPerRecord - count);
    for (const text of found.texts) items.push(text);
    count += found.count;
    if (record.isLarge) yield;
  }
  if (count <= outputsPerRecord) return items;
  throw new RecordError(`${path} has ${count} items, the limit is ${outputsPerRecord}`);
}

function* valuesAt({ object, isLarge }: StepRecord, path: string): Work<string[]> {
  const values: string[] = [];
  const collect = (value: string): string => {
    values.push(value);
    return value;
  };
  if (isLarge) yield* object.editYielding(path, collect);
  else object.edit(path, collect);
  return values;
}

function* leadsThroughEmptyList(record: StepRecord, path: string): Work<boolean> {
  const dot = path.lastIndexOf(".");
  if (dot < 0) return false;
  const parents = yield* valuesAt(record, path.slice(0, dot));
  if (parents.length === 0) return yield* leadsThroughEmptyList(record, path.slice(0, dot));
  return parents.every((value) => /^\[\s*\]$/.test(value));
}
