/** The option `key` of `dedupe` and `lookup`: a field or an expression, or a list of them. */
import * as z from "zod";
import { PIPELINE_LIMITS, tryParseJson } from "../../base/mod.ts";
import {
  compileJson,
  type ConditionRecord,
  EvaluationContext,
  type Evaluator,
} from "../../model/expressions/mod.ts";
import { itemsOf as scanItems, RecordError } from "../../model/record/mod.ts";
import type { Finding } from "../step.ts";
import { checkExpression } from "./check_expression.ts";
import { jsonExpression } from "./schema.ts";
import { suggestKeyList, toKeyExpression, toKeyExpressions } from "../../model/aliases/mod.ts";

export type RecordKey = {
  /** Returns JSON text; an array for a list. */
  readonly evaluate: Evaluator<string>;
  /** Expressions of a list; undefined for a single one. */
  readonly itemCount: number | undefined;
  /** Whether all records get the same key. */
  readonly isConstant: boolean;
};

export const CONSTANT_KEY =
  "is the same for every record; name a field such as id, or a list such as [shop, id]";

export function recordKey(): z.ZodType<RecordKey> {
  const error = "must be a field or a CEL expression on the variable `record`, or a list of them";
  const item = z.string().meta({ holds: "expression" });
  return z.union([z.string(), z.number(), z.boolean(), z.array(item)], { error })
    .transform((written, context): RecordKey => {
      const items = expressionsOf(written)?.map(compile);
      if (items?.every((one) => one !== undefined)) {
        return {
          evaluate: (values) => `[${items.map((evaluate) => evaluate(values)).join()}]`,
          itemCount: items.length,
          isConstant: items.every(isConstant),
        };
      }
      // Also a list with an invalid item, which stored pipelines can have. `checkRecordKey` names the item.
      const whole = jsonExpression("key", suggestKeyList).safeParse(
        Array.isArray(written) ? JSON.stringify(written) : toKeyExpression(written),
      );
      if (whole.success) {
        return { evaluate: whole.data, itemCount: undefined, isConstant: isConstant(whole.data) };
      }
      const message = whole.error.issues[0]?.message ?? error;
      context.issues.push({ code: "custom", input: written, message });
      return z.NEVER;
    }).meta({ holds: "expression" });
}

/** `written` is the value of `key`, or a reference. */
export function checkRecordKey(written: unknown): Finding[] {
  const findings = expressionsOf(written)?.flatMap((item, i): Finding[] => {
    const [path, message] = [
      `key[${i}]`,
      jsonExpression().safeParse(item).error?.issues[0]?.message,
    ];
    return message === undefined
      ? checkExpression(path, item)
      : [{ severity: "error", path, message }];
  }) ?? checkExpression("key", written);
  if (findings.length > 0 || !recordKey().safeParse(written).data?.isConstant) return findings;
  return [{ severity: "error", path: "key", message: CONSTANT_KEY + suggestKeyList(written) }];
}

/** The items of a list, which is JSON text in the config of a stage. */
export function itemsOf(written: unknown): readonly unknown[] | undefined {
  if (Array.isArray(written)) return written;
  if (typeof written !== "string" || !written.startsWith("[")) return undefined;
  return tryParseJson(written) as unknown[] | undefined;
}

function expressionsOf(written: unknown): readonly unknown[] | undefined {
  const items = itemsOf(written);
  return items && toKeyExpressions(items);
}

function compile(item: unknown): Evaluator<string> | undefined {
  if (typeof item === "object") return undefined;
  const budget = { instructions: PIPELINE_LIMITS.patternInstructions };
  const compiled = compileJson(String(item), budget, "key");
  return compiled.ok ? compiled.value : undefined;
}

/** A constant has a result without a look at the record or the time. */
function isConstant(evaluate: Evaluator<string>): boolean {
  let isRead = false;
  const record = new Proxy({}, { get: () => void (isRead = true) }) as ConditionRecord;
  try {
    evaluate(new EvaluationContext(record));
    return !isRead;
  } catch {
    return false;
  }
}

/** Returns the JSON of the key's value for each of `count` columns. Throws RecordError or EvaluationError. */
export function evaluateParts(
  { evaluate, itemCount }: RecordKey,
  count: number,
  values: EvaluationContext,
): string[] {
  const json = evaluate(values);
  const isList = count > 1 || itemCount === 1;
  const parts = isList ? scanItems(json)?.map(({ text }) => text) : [json];
  if (parts?.length === count) return parts;
  throw new RecordError(`the key ${json} must be a list with ${count} values`);
}
