import { hash } from "node:crypto";
import * as z from "zod";
import { DELIVERY_LIMITS } from "../base/mod.ts";
import { transform } from "../steps/define_step.ts";
import { cachedByShape, itemsOf, RecordError, type StepRecord } from "../model/record/mod.ts";
import { field, jsonExpression } from "../steps/options/schema.ts";
import { checkPath, fieldPath, PAYLOAD } from "../steps/options/field_paths.ts";
import type { MissingFields } from "../steps/missing_fields.ts";
import { readText } from "../steps/options/read_text.ts";
import { itemFields } from "./copies.ts";
import { assignedShape, checkAssignments, setFields, toAssignments } from "./set_fields.ts";
import { transformEach } from "./transform_each.ts";

export const SPLIT = transform({
  name: "split",
  since: 1,
  summary: "Makes a record of every item of a list",
  details:
    `The items become the payloads. Fields of the record itself are gone, unless \`set\` adds them
to each item; its expressions see the record as it was. \`field: .\` splits a payload that is a list.

A path goes through lists: \`orders.items\` gives the items of all orders. An empty list drops the record.
Items and copied fields keep their digits and [types](../types.md).`,
  example: `split:
  field: items
  set: { order_id: record.json.id }`,
  shorthand: "field",
  options: z.strictObject({
    field: field().meta({ description: "Field that holds the list" }),
    set: z.record(z.string().min(1), jsonExpression(readText), {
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
      assignedShape(assignments, shape, itemFields(path, shape))
    );
    return transformEach(context, (record, missing, ofRecord) => {
      const items = itemsAt(record, path, missing);
      if (items.length === 0) return [];
      const replacement = payload?.(ofRecord);
      const values = fields.map(({ evaluate }) => evaluate(ofRecord));
      const labels = labelsOf(items, record.delivery?.splitVersion);
      const shape = record.shape && shapeOf(record.shape);
      return items.map((item, i) => {
        const text = setFields(replacement ?? item, fields, values);
        if (text === undefined) {
          throw new RecordError("only items that are JSON objects can get fields");
        }
        const output = record.withPayload(text, i + 1, labels[i]);
        output.adoptShape(shape);
        return output;
      });
    });
  },
});

/** After an edit, `exactlyOnce` knows an item by its content. Equal items are told apart by counting them. */
function labelsOf(items: readonly string[], version: string | undefined): string[] {
  if (version === undefined) return [];
  const counts = new Map<string, number>();
  return items.map((item) => {
    const count = counts.get(item) ?? 0;
    counts.set(item, count + 1);
    return `=${version}.${hash("sha256", `${count} ${item}`, "base64url").slice(0, 10)}`;
  });
}

function itemsAt(record: StepRecord, path: string, missing: MissingFields): string[] {
  // The source `file` has split the list of its file already.
  if (path === PAYLOAD && record.metadata.has("array_item") && !record.text.startsWith("[")) {
    return [record.text];
  }
  const lists = path === PAYLOAD ? [record.text] : valuesAt(record, path);
  missing.note(path, lists.length > 0, record);
  if (lists.length === 0 && !leadsThroughEmptyList(record, path)) {
    throw new RecordError(`the record has no "${path}"`);
  }
  const items = lists.flatMap((list) => {
    const items = itemsOf(list);
    if (items === undefined) throw new RecordError(`${path} is not a list`);
    return items;
  });
  const { outputsPerRecord } = DELIVERY_LIMITS;
  if (items.length <= outputsPerRecord) return items.map(({ text }) => text);
  throw new RecordError(`${path} has ${items.length} items, the limit is ${outputsPerRecord}`);
}

function valuesAt({ object }: StepRecord, path: string): string[] {
  const values: string[] = [];
  object.edit(path, (value) => {
    values.push(value);
    return value;
  });
  return values;
}

function leadsThroughEmptyList(record: StepRecord, path: string): boolean {
  const dot = path.lastIndexOf(".");
  if (dot < 0) return false;
  const parents = valuesAt(record, path.slice(0, dot));
  if (parents.length === 0) return leadsThroughEmptyList(record, path.slice(0, dot));
  return parents.every((value) => /^\[\s*\]$/.test(value));
}
