/** Messages for validation errors of user input, from the issues that zod finds. */
import type { z } from "zod";
import { formatValue } from "./config_error.ts";

const GOT = ", got ";

/** `value` is the invalid value. */
export function issueMessage(issue: z.core.$ZodIssue, value: unknown): string {
  if (issue.code === "custom") return issue.message;
  if (value === undefined) return "is missing";
  if (issue.message.startsWith("must be")) return expectation(issue.message, value);
  switch (issue.code) {
    case "invalid_type":
      return expectation(`must be ${TYPES[issue.expected] ?? issue.expected}`, value);
    case "invalid_value":
      return expectation(`must be ${issue.values.join(" or ")}`, value);
    case "too_small":
      return issue.minimum === 1 && /^Too small: expected (string|array)/.test(issue.message)
        ? "must not be empty"
        : issue.message;
    default:
      return issue.message;
  }
}

/** For example `must be a string, got 5`. */
export function expectation(rule: string, value: unknown): string {
  return value === undefined ? `is missing; ${rule}` : `${rule}${GOT}${formatValue(value)}`;
}

/** Cuts the value off an `expectation`, for a secret. */
export function withoutValue(message: string): string {
  return message.split(GOT, 1)[0] ?? "";
}

const TYPES: Readonly<Record<string, string>> = {
  array: "a list",
  boolean: "true or false",
  object: "a map",
  record: "a map",
  string: "a string",
};

/** Undefined if there is no value at `path`. */
export function valueAt(root: unknown, path: readonly PropertyKey[]): unknown {
  let value = root;
  for (const part of path) {
    if (typeof value !== "object" || value === null) return undefined;
    value = (value as Record<PropertyKey, unknown>)[part];
  }
  return value;
}

/** Formats `["spec", "steps", 0]` as `spec.steps[0]`. */
export function formatPath(path: readonly PropertyKey[]): string {
  const parts = path.map((part) => typeof part === "number" ? `[${part}]` : `.${String(part)}`);
  return parts.join("").replace(/^\./, "");
}
