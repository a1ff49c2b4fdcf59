/**
 * Validates the options of a step. Any option can be a reference instead of a value; what the schema
 * does not accept and looks like a reference is one.
 */
import { type FieldError, tryParseJson } from "../../base/mod.ts";
import {
  closestMatch,
  didYouMean,
  formatName,
  formatPath,
  issueMessage,
  valueAt,
  withoutValue,
} from "../../base/config/mod.ts";
import type { z } from "zod";
import type { Config, Finding, StepKind, Written } from "../step.ts";
import { likelySecrets, literalSecrets } from "./literal_secrets.ts";
import { optionNames } from "./json_schema.ts";
import { findUnusedTemplates } from "./unused_templates.ts";
import { withValueAt } from "./with_value_at.ts";
import { asReference, type Reference, referenceError } from "./reference.ts";
import { fromStageConfig } from "./stage_config.ts";
import { aliasScopeOf, explainOldName, toCurrent } from "../../model/aliases/mod.ts";
import { isMap } from "./schema.ts";

export type Located = { readonly path: readonly PropertyKey[]; readonly reference: Reference };

type Parsed =
  | { readonly ok: true; readonly options: unknown; readonly value: unknown }
  | { readonly ok: false; readonly issues: readonly z.core.$ZodIssue[]; readonly value: unknown };

/** `value` as in a manifest, or with strings in place of other values, as in a stage's config. */
export function validateOptions(kind: StepKind, value: unknown): FieldError[] {
  const parsed = parse(kind, withShorthand(kind, value));
  // Only now are the maps of a stage's config more than text.
  const secrets = literalSecrets(kind, parsed.value);
  if (parsed.ok) return secrets;
  const references = referencesIn(parsed);
  const others = parsed.issues.filter(({ path }) => !references.some((one) => contains(one, path)));
  return [
    ...secrets,
    ...others.flatMap((issue) => fieldErrors(kind, issue, parsed.value))
      .filter(({ path }) => !secrets.some((secret) => secret.path === path)),
    ...references.flatMap(({ path, reference }) => {
      const message = referenceError(reference);
      return message === undefined ? [] : [{ path: formatPath(path), message }];
    }),
  ];
}

/** Likely mistakes in options that the schema accepts. */
export function checkOptions(kind: StepKind, value: unknown): readonly Finding[] {
  const written = parse(kind, withShorthand(kind, value)).value as Written;
  return [
    ...kind.check?.(written) ?? [],
    ...likelySecrets(kind, written),
    ...findUnusedTemplates(kind, written),
  ];
}

/** Returns the errors for literal secrets, also in options that are otherwise invalid. */
export function findSecrets(kind: StepKind, value: unknown): FieldError[] {
  const written = parse(kind, value).value;
  const likely = likelySecrets(kind, written).filter(({ severity }) => severity === "error");
  return [...literalSecrets(kind, written), ...likely];
}

/** Returns the valid options of a stage as its manifest has them. */
export function writtenOptions(kind: StepKind, config: Config): Written {
  return parse(kind, fromStageConfig(config)).value as Written;
}

/** Parses valid options with a placeholder for each reference. Returns them as written if that does not fit. */
export function optionsWithoutValues(kind: StepKind, config: Config): unknown {
  const parsed = parse(kind, fromStageConfig(config));
  if (parsed.ok) return parsed.options;
  const filled = referencesIn(parsed)
    .reduce((value, { path }) => withValueAt(value, path, "x"), parsed.value);
  const again = parse(kind, filled);
  return again.ok ? again.options : parsed.value;
}

/** Parses valid options and resolves their references. Throws what `resolve` throws. */
export async function resolveOptions(
  kind: StepKind,
  value: unknown,
  resolve: (reference: Reference, path: string) => Promise<string>,
): Promise<unknown> {
  const given = withShorthand(kind, value);
  const parsed = parse(kind, given);
  if (parsed.ok) return parsed.options;
  let resolved = parsed.value;
  const references = referencesIn(parsed);
  for (const { path, reference } of references) {
    const text = await resolve(reference, path.join("."));
    resolved = withValueAt(resolved, path, kind.fromReference?.(text) ?? text);
  }
  const again = parse(kind, resolved);
  if (again.ok) return again.options;
  // The value of a reference with an old name is now under another one.
  const hasMoved = references.some(({ path }) => valueAt(again.value, path) === undefined);
  throw new OptionsError(again.issues.flatMap((issue) => {
    const isSecret = hasMoved || references.some((one) => contains(one, issue.path));
    return fieldErrors(kind, issue, again.value, isSecret);
  }));
}

/** The options are invalid. */
export class OptionsError extends Error {
  override readonly name = "OptionsError";

  constructor(readonly errors: readonly FieldError[]) {
    super(errors.map(({ path, message }) => `${path}: ${message}`).join("; "));
  }
}

/** The options as a map, also if only the value of one was given. */
export function withShorthand({ shorthand }: StepKind, value: unknown): unknown {
  const isMap = typeof value === "object" && value !== null && !Array.isArray(value);
  return isMap || shorthand === undefined ? value : { [shorthand]: value };
}

/** A string that the schema does not accept may be JSON, as in a stage's config. */
function parse(kind: StepKind, given: unknown): Parsed {
  const value = toCurrent(aliasScopeOf(kind), given);
  const parsed = kind.options.safeParse(value);
  if (parsed.success) return { ok: true, options: parsed.data, value };
  const issues = parsed.error.issues.flatMap((issue) => withinUnion(issue, value))
    .flatMap((issue) => atOldNames(kind, issue, value));
  let decoded = value;
  for (const { path } of issues) {
    const json = parseJson(valueAt(value, path));
    if (json !== undefined) decoded = withValueAt(decoded, path, json);
  }
  return decoded === value ? { ok: false, issues, value } : parse(kind, decoded);
}

/** The old name in a stored pipeline remains if its value is invalid, or is a reference that is converted once it is resolved. */
function atOldNames(kind: StepKind, issue: z.core.$ZodIssue, value: unknown): z.core.$ZodIssue[] {
  if (issue.code !== "unrecognized_keys") return [issue];
  const scope = [aliasScopeOf(kind), ...issue.path].join(".");
  return issue.keys.map((key) => {
    const message = explainOldName(scope, key, valueAt(value, issue.path));
    if (message === undefined) return { ...issue, keys: [key] };
    return { code: "custom", path: [...issue.path, key], message };
  });
}

/** A union reports one issue for itself. The issues of an alternative count if it fails at a reference, or alone takes a map. */
function withinUnion(issue: z.core.$ZodIssue, value: unknown): z.core.$ZodIssue[] {
  if (issue.code !== "invalid_union") return [issue];
  const alternatives = issue.errors.map((issues) =>
    issues.flatMap((one) => withinUnion({ ...one, path: [...issue.path, ...one.path] }, value))
  );
  const ofSameType = alternatives.filter((issues) =>
    issues.every(({ code, path }) =>
      code === "unrecognized_keys" || path.length > issue.path.length
    )
  );
  if (ofSameType.length === 1 && isMap({ value: valueAt(value, issue.path) })) {
    return ofSameType.flat();
  }
  const isAtReference = ({ path }: z.core.$ZodIssue) =>
    path.length > issue.path.length && asReference(valueAt(value, path)) !== undefined;
  return alternatives.find((issues) => issues.every(isAtReference)) ??
    alternatives.find((issues) => issues.some(isAtReference)) ?? [issue];
}

function parseJson(text: unknown): unknown {
  if (typeof text !== "string") return undefined;
  const value = tryParseJson(text);
  return typeof value === "string" ? undefined : value;
}

function referencesIn({ issues, value }: Parsed & { readonly ok: false }): Located[] {
  const references = new Map<string, Located>();
  for (const issue of issues) {
    for (let end = issue.path.length; end > 0; end--) {
      const path = issue.path.slice(0, end);
      const reference = asReference(valueAt(value, path));
      if (reference !== undefined) references.set(formatPath(path), { path, reference });
    }
  }
  return [...references.values()];
}

function contains({ path: outer }: Located, path: readonly PropertyKey[]): boolean {
  return outer.every((part, i) => part === path[i]);
}

/** Errors do not contain the value if it `isSecret`. */
function fieldErrors(
  kind: StepKind,
  issue: z.core.$ZodIssue,
  value: unknown,
  isSecret = false,
): FieldError[] {
  if (issue.code === "unrecognized_keys") {
    return issue.keys.map((key) => ({
      path: formatPath([...issue.path, formatName(key)]),
      message: `unknown option${didYouMean(closestMatch(key, optionNames(kind)))}`,
    }));
  }
  const message = issueMessage(issue, valueAt(value, issue.path));
  // An invalid URL can have a password anywhere.
  const shown = isSecret || issue.path.at(-1) === "url" ? withoutValue(message) : message;
  return [{ path: formatPath(issue.path), message: shown }];
}
