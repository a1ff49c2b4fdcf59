import { RecordError } from "../model/record/mod.ts";
import { transform } from "../steps/define_step.ts";
import { checkExpression } from "../steps/options/check_expression.ts";
import { condition, nonEmptyMap } from "../steps/options/schema.ts";
import { evaluating, isRecordError, transformEach } from "./transform_each.ts";

export const CHECK = transform({
  name: "check",
  since: 9,
  summary: "Makes a dead letter of each record that breaks a rule",
  details:
    `Each key is a reason, and its value is a condition that a good record meets. A record becomes a dead letter with the reasons of
all its false conditions. A condition that cannot be evaluated, as on a missing field, counts as false. For a field that can be missing or null, write
\`record.json.?price.orValue(null) == null || record.json.price >= 0\`.

Other records pass unchanged, with their [types](../types.md). So do the deletes and truncates of a [mirror](../mirror.md).`,
  example: `check:
  price is negative: record.json.price >= 0
  email lacks an @: record.json.email.contains("@")`,
  options: nonEmptyMap(
    condition(),
    "must be a map from reasons to conditions, such as { price is negative: record.json.price >= 0 }",
  ),
  check: (written) =>
    Object.entries(written).flatMap(([reason, it]) => checkExpression(reason, it)),
  rows: { reshape: (shape) => shape, listsAllFields: () => true, addedFields: () => [] },
  create: (options, context) => {
    const rules = Object.entries(options);
    return transformEach(
      context,
      evaluating((record, _, values) => {
        if (record.mayBeChange && /^(delete|truncate)$/.test(record.change.op ?? "")) {
          return [record];
        }
        const reasons: string[] = [];
        for (const [reason, holds] of rules) {
          try {
            if (!holds(values)) reasons.push(reason);
          } catch (error) {
            if (!isRecordError(error)) throw error;
            reasons.push(`${reason}: cannot be checked: ${error.message}`);
          }
        }
        if (reasons.length === 0) return [record];
        throw new RecordError(reasons.join("; "));
      }),
    );
  },
});
