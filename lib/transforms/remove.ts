import * as z from "zod";
import { REMOVE_VALUE } from "../model/record/mod.ts";
import { transform } from "../steps/define_step.ts";
import { fields } from "../steps/options/schema.ts";
import { checkFields } from "../steps/options/field_paths.ts";
import { reshapeHidden } from "./hidden_table.ts";
import { hideFields } from "./hide_fields.ts";
import { hiddenNamesOf, IGNORE_OPTION } from "./hiding_options.ts";

export const REMOVE = transform({
  name: "remove",
  summary: "Removes fields of the JSON payload",
  details:
    `A path goes through lists: \`items.price\` removes the price of every item. [Masking](../masking.md#fields) says how the names are checked.`,
  example: "remove: [card, customer.phone]",
  shorthand: "fields",
  options: z.strictObject({
    fields: fields().meta({ description: "Fields to remove" }),
    ignore: IGNORE_OPTION,
  }),
  check: checkFields,
  hides: { namesOf: hiddenNamesOf, needsFields: false },
  rows: {
    reshape: (shape, options, metadata) => reshapeHidden(shape, hiddenNamesOf(options), metadata),
    addedFields: () => [],
  },
  create: (options, context) =>
    hideFields({
      names: hiddenNamesOf(options),
      edit: REMOVE_VALUE,
      editsKeys: false,
    }, context),
});
