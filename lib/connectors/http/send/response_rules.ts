/** The option `response`: what a response says about its request, or about each record. */
import { EvaluationError, jsonText, parseForExpression } from "../../../model/expressions/mod.ts";
import { HTTP_STEP_LIMITS } from "../limits.ts";
import { excerptOf } from "../poll/page_signs.ts";
import type { Options } from "./options.ts";
import type { ResponseExpression, Variables } from "./response_expression.ts";

type Rules = NonNullable<Options["response"]>;

export type Verdict =
  | { readonly kind: "success" }
  /** `unreadable`: the service may have stored the records. */
  | { readonly kind: "retry" | "dead" | "unreadable"; readonly reason: string };

const SUCCESS: Verdict = { kind: "success" };

/** For a 2xx to a request with `count` records. Returns one verdict for all of them, or one for each. */
export function judgeSuccess(
  rules: Rules,
  status: number,
  text: string | undefined,
  count: number,
): Verdict | readonly Verdict[] {
  if (text === undefined) {
    return unreadable(`it is larger than ${HTTP_STEP_LIMITS.responseBytes} bytes`);
  }
  const variables = variablesOf(status, text);
  if (rules.items === undefined) return judge(rules, variables);
  const json = evaluate(rules.items, variables);
  const items = typeof json === "string" ? parseForExpression(json) : undefined;
  if (Array.isArray(items) && items.length === count) {
    return items.map((item: unknown) => judge(rules, { ...variables, item }));
  }
  if (holds(rules.retry, variables)) return { kind: "retry", reason: reasonOf(rules, variables) };
  const problem = json instanceof Error
    ? json.message
    : Array.isArray(items)
    ? `response.items has ${items.length} results for ${count} records`
    : "response.items is not a list";
  return unreadable(`${problem}; it is ${excerptOf(text) || "empty"}`);
}

/** For another status. Undefined if no rule applies. */
export function judgeError(
  rules: Rules,
  status: number,
  text: string,
): "retry" | "dead" | undefined {
  const variables = variablesOf(status, text);
  if (holds(rules.retry, variables)) return "retry";
  return holds(rules.dead, variables) ? "dead" : undefined;
}

function judge(rules: Rules, variables: Variables): Verdict {
  const isSuccess = evaluate(rules.success, variables);
  if (isSuccess === true) return SUCCESS;
  const reason = reasonOf(rules, variables);
  if (holds(rules.retry, variables)) return { kind: "retry", reason };
  if (isSuccess === false) return { kind: "dead", reason };
  return unreadable(`${isSuccess.message}; it is ${reason || "empty"}`);
}

function variablesOf(status: number, text: string): Variables {
  return { status, text, body: parseForExpression(text) ?? null, item: null };
}

function reasonOf({ reason }: Rules, variables: Variables): string {
  const json = reason && evaluate(reason, variables);
  if (typeof json === "string" && json !== "null") {
    return excerptOf(json.startsWith('"') ? JSON.parse(json) : json);
  }
  return excerptOf(variables.item === null ? variables.text : jsonText(variables.item));
}

function unreadable(problem: string): Verdict {
  return { kind: "unreadable", reason: `outcome unknown, cannot read the response: ${problem}` };
}

/** A condition that fails, as on a missing field, does not hold. */
function holds(condition: ResponseExpression<boolean> | undefined, variables: Variables): boolean {
  return condition !== undefined && evaluate(condition, variables) === true;
}

function evaluate<T>(expression: ResponseExpression<T>, variables: Variables): T | Error {
  try {
    return expression(variables);
  } catch (error) {
    if (!(error instanceof EvaluationError)) throw error;
    return error;
  }
}
