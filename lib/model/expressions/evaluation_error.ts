import { Optional } from "@marcbachmann/cel-js";
import { messageOf } from "../../base/mod.ts";
import { PARSE_HINT } from "./cel_text_numbers.ts";
import { kindOf } from "./cel_values.ts";

const SHOWN_CHARS = 120;

/** An expression or condition cannot be evaluated for a record. The message says why. */
export class EvaluationError extends Error {
  override readonly name = "EvaluationError";
}

/** The EvaluationError of a whole expression. `cause` is the error of the part that has failed. */
export class ExpressionError extends EvaluationError {
  constructor(expression: string, readonly reason: string, cause?: unknown) {
    super(`cannot evaluate ${expression}: ${reason}`, { cause });
  }
}

/** A map lacks a key, which is the message. */
export class MissingKeyError extends Error {
  override readonly name = "MissingKeyError";

  explain(owner: string): string {
    return `${owner} has no ${JSON.stringify(this.message)}; test optional fields with has()`;
  }
}

/** An operator or function does not take values of these types. */
export class OverloadError extends Error {
  override readonly name = "OverloadError";
}

export function toBool(value: unknown, role: string): boolean {
  if (typeof value === "boolean") return value;
  throw new RangeError(`${role} must be true or false, got ${kindOf(value)}`);
}

export function toOptional(value: unknown, role: string): Optional {
  if (value instanceof Optional) return value;
  throw new RangeError(`${role} must be optional, as record.json.?name is; got ${kindOf(value)}`);
}

/** `whyNotJson` returns undefined if the record's payload is JSON. */
export function evaluationError(
  expression: string,
  error: unknown,
  whyNotJson: () => string | undefined,
): EvaluationError {
  const shown = expression.length > SHOWN_CHARS
    ? `${expression.slice(0, SHOWN_CHARS)}…`
    : expression;
  return new ExpressionError(shown, reasonOf(error, whyNotJson), error);
}

const TEXT_FOR_NUMBER =
  /string [-+*/%<>=]+ (u?int|double)|(int|double) [-+*/%<>=]+ string|(round|math\.\w+)\(string|string [-*/%] string/;

function reasonOf(error: unknown, whyNotJson: () => string | undefined): string {
  const message = messageOf(error);
  if (error instanceof MissingKeyError) {
    return whyNotJson() ?? error.explain("the record");
  }
  if (error instanceof OverloadError && TEXT_FOR_NUMBER.test(message)) {
    return `${message}; if a number is meant, ${PARSE_HINT}, or with double() if it can be NaN`;
  }
  const isStackOverflow = error instanceof RangeError && message.includes("call stack");
  return isStackOverflow ? "the payload is nested too deeply" : message;
}
