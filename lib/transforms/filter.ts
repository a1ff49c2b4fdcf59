import * as z from "zod";
import { transform } from "../steps/define_step.ts";
import { checkExpression } from "../steps/options/check_expression.ts";
import { condition } from "../steps/options/schema.ts";
import { filterChanges } from "./filter_changes.ts";
import { evaluating, transformEach } from "./transform_each.ts";

export const FILTER = transform({
  name: "filter",
  summary: "Keeps the records for which an expression is true",
  details: "If the expression cannot be evaluated, the record becomes a dead letter. " +
    '`record.json.status != "new"` fails if `status` is missing: write ' +
    "`has(record.json.status) && …` for an optional field. Comparing a number with a " +
    'string such as `"5"` fails too: the values of a CSV file need [parse](parse.md) first.' + `

A [mirror](../mirror.md) has only the rows that pass, unless \`deletes\` is false. An \`update\` or \`read\` that does not pass becomes a
\`delete\` of its key. Deletes and truncates pass without a guard; in a table without a key, a delete is filtered as its
row was. If an update lacks large values, the source reads its row again, which needs PostgreSQL 14;
\`alter table TABLE replica identity full\` avoids that. After an edit of \`where\`, \`apply\` asks you to run \`reread\`.`,
  example: `filter: record.json.status != "cancelled"`,
  shorthand: "where",
  options: z.strictObject({
    where: condition().meta({
      description: "CEL expression; records for which it is false are dropped",
    }),
    deletes: z.boolean().optional().meta({
      description:
        "Whether a changed row that does not pass is deleted in the sink; true by default if all sinks are mirrors",
    }),
  }),
  check: ({ where }) => checkExpression("where", where),
  rows: {
    keepsTables: (config) => !/metadata/.test([...config.values()].join()),
    passesIf: (config) => config.get("where"),
    filtersByPayload: (config) =>
      !config.has("deletes") && /record\.json/.test([...config.values()].join()),
  },
  create: ({ where, deletes }, context) =>
    deletes
      ? filterChanges(where, context)
      : transformEach(context, evaluating((record, _, values) => where(values) ? [record] : [])),
});
