import { transform } from "../steps/define_step.ts";
import { jsonExpression, nonEmptyMap } from "../steps/options/schema.ts";
import { NO_SHAPE, RecordError, type Shape, withoutFields } from "../model/record/mod.ts";
import { fieldPath, PAYLOAD } from "../steps/options/field_paths.ts";
import {
  assignedShape,
  checkAssignments,
  evaluateFields,
  setFields,
  toAssignments,
} from "./set_fields.ts";
import { evaluating, reshapeEach } from "./transform_each.ts";

export const SET = transform({
  name: "set",
  summary: "Sets fields of the JSON payload to the results of expressions",
  details:
    `Each key is a field, or a path such as \`customer.name\`. All expressions see the record as
it was before the step. A string needs quotes of its own: \`country: '"DE"'\`. A reference such as
\`region: { env: REGION }\` sets the value of that variable.

A YAML list or map is a literal, whose items are not evaluated. Write one with expressions in quotes:
\`ids: '[record.json.a, record.json.b]'\`.

The key \`.\` replaces the whole payload:
\`".": '{"id": record.json.id}'\`. Other keys are set in the new one.

[Numbers](../expressions.md#numbers-and-their-digits) keep their digits, and a copied field keeps its [type](../types.md).`,
  example: `set:
  gross: round(record.json.net * 1.19, 2)
  customer.name: record.json.first + " " + record.json.last`,
  fromReference: (text) => JSON.stringify(text),
  options: nonEmptyMap(
    jsonExpression(),
    "must be a map from fields to expressions, such as { gross: record.json.net * 1.19 }",
  ),
  check: (written) => checkAssignments(written),
  rows: {
    reshape: (shape, members) => setIn(shape, members),
    addedFields: (members) =>
      Object.keys(members).flatMap((key) => [key, key.split(".")[0] as string]),
  },
  create: (members, context) => {
    const assignments = toAssignments(members);
    const { payload, fields } = assignments;
    return reshapeEach(
      context,
      (shape) => assignedShape(assignments, shape),
      evaluating((record, _, values) => {
        const target = payload?.(values) ?? record.object;
        const changed = setFields(target, fields, evaluateFields(fields, values));
        if (changed !== undefined) return [record.withPayload(changed)];
        throw new RecordError('the result for "." is not a JSON object, so it cannot get fields');
      }),
      assignedShape(assignments, NO_SHAPE),
    );
  },
});

function setIn(shape: Shape, members: object): Shape | undefined {
  return PAYLOAD in members ? undefined : withoutFields(shape, Object.keys(members).map(fieldPath));
}
