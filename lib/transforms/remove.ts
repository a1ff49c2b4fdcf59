import * as z from "zod";
import { withoutFields } from "../model/record/mod.ts";
import { transform } from "../steps/define_step.ts";
import { fields } from "../steps/options/schema.ts";
import { checkFields, fieldPath } from "../steps/options/field_paths.ts";
import { editFields } from "./edit_fields.ts";
import { reshapeEach } from "./transform_each.ts";

export const REMOVE = transform({
  name: "remove",
  since: 1,
  summary: "Removes fields of the JSON payload",
  details:
    "Fields that a record does not have are ignored. A path goes through lists: `items.price` " +
    "removes the price of every item. `test` and `describe` warn of a field that was in no record.",
  example: "remove: [card, customer.phone]",
  shorthand: "fields",
  options: z.strictObject({ fields: fields().meta({ description: "Fields to remove" }) }),
  check: checkFields,
  rows: { reshape: (shape, { fields }) => withoutFields(shape, fields.map(fieldPath)) },
  create: ({ fields }, context) => {
    const paths = fields.map(fieldPath);
    const edits = paths.map((path) => ({ path, edit: () => undefined }));
    return reshapeEach(
      context,
      (shape) => withoutFields(shape, paths),
      (record, missing) => editFields(record, edits, missing),
    );
  },
});
