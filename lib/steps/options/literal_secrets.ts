/** Finds passwords that are written literally: they would be stored and printed. */
import type { FieldError } from "../../base/mod.ts";
import { formatPath } from "../../config/mod.ts";
import type { StepKind } from "../step.ts";
import { asReference } from "./reference.ts";

/** The password of `scheme://user:password@host`. */
const URL_PASSWORD = /^[a-z][a-z0-9+.-]*:\/\/[^/?#@:]*:([^/?#]+)@/i;
/** A URL parameter that holds a secret. */
const SECRET_PARAMETER =
  /^[a-z][a-z0-9+.-]*:\/\/[^#]*[?&][\w-]*(?:password|secret|token|api_?key)=([^&#]+)/i;

/** With `/`, `?` or `#` in it, which makes the URL invalid. What follows a port is no password. */
const UNESCAPED_PASSWORD = /^[a-z][a-z0-9+.-]*:\/\/[^/?#@:[]*:(?!\d*[/?#,])([^@]+)@/i;
const PATTERNS = [URL_PASSWORD, UNESCAPED_PASSWORD, SECRET_PARAMETER];

function hasPassword(text: string): boolean {
  return PATTERNS.some((pattern) => pattern.test(text));
}

/** Parts of a resolved value that must not appear in messages. */
export function secretParts(text: string): string[] {
  const parts = PATTERNS.flatMap((pattern) => pattern.exec(text)?.[1] ?? []);
  return [text, ...parts, ...parts.map(decodePart)];
}

function decodePart(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}

/** An error for each literal secret. The errors do not contain it. */
export function literalSecrets(kind: StepKind, options: unknown): FieldError[] {
  const errors: FieldError[] = [];
  visitStrings(options, [], (path, text) => {
    const name = formatPath(path);
    if (text === "" || !(hasPassword(text) || kind.secrets?.test(name))) return;
    const variable = variableFor(kind, path);
    errors.push({
      path: name,
      message: `contains a secret, which would be stored and shown; write ` +
        `\`${String(path.at(-1))}: { env: ${variable} }\` and set ${variable} where the node runs`,
    });
  });
  return errors;
}

function visitStrings(
  value: unknown,
  path: readonly PropertyKey[],
  visit: (path: readonly PropertyKey[], text: string) => void,
): void {
  if (typeof value === "string" || typeof value === "number") return visit(path, String(value));
  if (typeof value !== "object" || value === null || asReference(value)) return;
  for (const [key, item] of Object.entries(value)) visitStrings(item, [...path, key], visit);
}

/** For example POSTGRES_URL. */
function variableFor({ name }: StepKind, path: readonly PropertyKey[]): string {
  return `${name}_${String(path.at(-1))}`.replaceAll(/\W+/g, "_").toUpperCase();
}
