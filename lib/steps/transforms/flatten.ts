import * as z from "zod";
import { RECORD_LIMITS, STEP_LIMITS } from "../../base/mod.ts";
import { formatValue } from "../../base/config/mod.ts";
import { transform } from "../define_step.ts";
import {
  type Entry,
  mapFields,
  membersOf,
  quoteString,
  RecordError,
  type Shape,
} from "../../model/record/mod.ts";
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
    separator: z.string().min(1).default("_").meta({ description: "String between the names" }),
  }),
  create: ({ separator }, context) =>
    reshapeEach(context, withoutObjects, (record) => {
      const { fields } = record.object;
      if (!fields.some(isObject)) return [record];
      return [record.withPayload(flatten(fields, separator))];
    }),
});

function withoutObjects(shape: Shape): Shape {
  return mapFields(shape, (it) => ["json", "object"].includes(it.type.kind) ? undefined : it);
}

function isObject({ text, valueAt }: Entry): boolean {
  return text[valueAt] === "{";
}

function flatten(fields: readonly Entry[], separator: string): string {
  const names = new Set<string>();
  let flat = "";
  const add = (fields: readonly Entry[], prefix: string, depth: number): void => {
    if (depth > STEP_LIMITS.flattenDepth) {
      throw new RecordError(
        `the payload is nested too deeply: the limit is ${STEP_LIMITS.flattenDepth} objects`,
      );
    }
    for (const field of fields) {
      const { key, text, valueAt } = field;
      const name = prefix + key;
      const nested = isObject(field) ? membersOf(text.slice(valueAt)) : undefined;
      if (nested?.length) {
        add(nested, name + separator, depth + 1);
        continue;
      }
      if (names.size === names.add(name).size) {
        throw new RecordError(
          `two fields would be named ${
            formatValue(name)
          }; rename one first, or set another separator`,
        );
      }
      flat += (flat && ",") + (depth === 0 ? text : `${quoteString(name)}:${text.slice(valueAt)}`);
      // A long name is repeated for each field below it.
      if (flat.length <= RECORD_LIMITS.recordBytes) continue;
      throw new RecordError(`the result is larger than ${RECORD_LIMITS.recordBytes} bytes`);
    }
  };
  add(fields, "", 0);
  return `{${flat}}`;
}
