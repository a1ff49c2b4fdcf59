import { z } from "zod";
import { transform } from "../define_step.ts";
import { checkExpression } from "../options/check_expression.ts";
import { condition } from "../options/schema.ts";
import { transformEach } from "./transform_each.ts";

export const FILTER = transform({
  name: "filter",
  since: 1,
  summary: "Keeps the records for which an expression is true",
  details: "If the expression cannot be evaluated, the record becomes a dead letter. " +
    '`record.json.status != "new"` fails if `status` is missing: write ' +
    "`has(record.json.status) && …` for an optional field. Comparing a number with a " +
    'string such as `"5"` fails too: the values of a CSV file need [parse](parse.md) first.',
  example: `filter: record.json.status != "cancelled"`,
  shorthand: "where",
  options: z.strictObject({
    where: condition().meta({
      description: "CEL expression; records for which it is false are dropped",
    }),
  }),
  check: ({ where }) => checkExpression("where", where),
  filtersByPayload: (config) => /record\.json/.test([...config.values()].join()),
  create: ({ where }, context, previous) =>
    transformEach(context, previous, (record, _, values) => where(values) ? [record] : []),
});
