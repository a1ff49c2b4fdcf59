/** Finds passwords that are written literally: they would be stored and printed. */
import { type FieldError, passwordsIn, percentDecoded, tokensIn } from "../../base/mod.ts";
import { formatPath } from "../../base/config/mod.ts";
import type { Finding, StepKind } from "../step.ts";
import { asReference } from "./reference.ts";
import { basicCredentials } from "./secret_forms.ts";

/** Names of parameters, headers and fields that usually hold a credential. */
const KEY_NAME =
  /^(key|auth|pass|pwd|code|jwt|appid|hapikey)$|(api|access|auth|app|client|consumer|developer|functions?|license|master|private|secret|service|subscription|user)[-_.]?key$|(^|[-_.])(auth|sig|signature|credentials?|passwd)$|(password|secret|token)$/i;
/** Names of cursors. */
const PAGE_NAME = /(page|next|continuation|skip|sync|delta)[-_]?token$/i;
/** Shorter values of such names are settings, such as `code=DE`. */
const MIN_KEY_CHARS = 8;
/** Generated keys have at least this length, and nearly always a digit. */
const MIN_RANDOM_CHARS = 16;
const AUTHORIZATION = /^\s*(?:bearer|basic|token) +(\S+)\s*$/i;
/** The webhooks of Slack and Discord, and bots of Telegram. */
const KEY_IN_PATH =
  /\/services\/T\w+\/B\w+\/\w{8}|\/api\/webhooks\/\d+\/[\w-]{8}|\/bot\d+:[\w-]{8}/;

/** Parts of a resolved value that must not appear in messages, even if they are short. */
export function secretParts(text: string): string[] {
  const parts = [
    ...passwordsIn(text),
    // A short name is more likely a user, and would hide parts of words.
    ...tokensIn(text).filter((token) => token.length >= MIN_KEY_CHARS),
    ...AUTHORIZATION.exec(text)?.slice(1) ?? [],
    ...keysInQuery(text),
    ...basicCredentials(text).map((pair) => pair.slice(pair.indexOf(":") + 1)),
  ];
  return [text, ...parts, ...parts.map(percentDecoded)];
}

export function isKeyName(name: string): boolean {
  return KEY_NAME.test(name) && !PAGE_NAME.test(name);
}

function keysInQuery(url: string): string[] {
  return [...URL.parse(url)?.searchParams ?? []].filter(([name]) => isKeyName(name))
    .map(([, value]) => value);
}

/** An error for each literal secret. The errors do not contain it. */
export function literalSecrets(kind: StepKind, options: unknown): FieldError[] {
  const errors: FieldError[] = [];
  visitStrings(options, [], (path, text) => {
    const name = formatPath(path);
    if (text === "" || !(passwordsIn(text).length > 0 || kind.secrets?.test(name))) return;
    errors.push({ path: name, message: `contains a secret, ${remedy(kind, path)}` });
  });
  return errors;
}

/** The passwords in options that an older version has stored. */
export function literalPasswords(options: unknown): string[] {
  const passwords: string[] = [];
  visitStrings(options, [], (_, text) => passwords.push(...passwordsIn(text)));
  return passwords;
}

/**
 * An error for each value that has the name and the form of a key. A short value or one without a digit can be a
 * setting, such as `key=customer_id`, and gets a warning.
 */
export function likelySecrets(kind: StepKind, options: unknown): Finding[] {
  const findings: Finding[] = [];
  const hasPassword = Object(options).password !== undefined;
  visitStrings(options, [], (path, text) => {
    // A transform that calls out has the options of its system in a map.
    const own = kind.role !== "transform" ? path : "callsOut" in kind ? path.slice(1) : undefined;
    const isSent = own !== undefined && own.length > 1 &&
      (own[0] === "headers" || own[0] === "body");
    const isUrl = path[0] === "url" || own?.[0] === "url";
    const keys = [
      ...isSent ? keysInField(String(path.at(-1)), text).filter(canBeKey) : [],
      ...isUrl ? keysInQuery(text).filter(canBeKey) : [],
      ...!hasPassword && path[0] === "url" ? tokensIn(text) : [],
    ];
    if (keys.some(isRandom) || (isUrl && KEY_IN_PATH.test(text))) {
      const message = `contains a secret, ${remedy(kind, path)}`;
      findings.push({ severity: "error", path: formatPath(path), message });
    } else if (keys.length > 0) {
      const message = `seems to contain a secret, ${remedy(kind, path)}`;
      findings.push({ severity: "warning", path: formatPath(path), message });
    }
  });
  return findings;
}

function keysInField(name: string, value: string): string[] {
  return isKeyName(name) || AUTHORIZATION.test(value) ? [value] : [];
}

function canBeKey(value: string): boolean {
  return value.length >= MIN_KEY_CHARS && !value.includes("${");
}

function isRandom(value: string): boolean {
  return value.length >= MIN_RANDOM_CHARS && /\d/.test(value);
}

function remedy(kind: StepKind, path: readonly PropertyKey[]): string {
  const variable = variableFor(kind, path);
  return `which would be stored and shown; write \`${
    String(path.at(-1))
  }: { env: ${variable} }\` ` +
    `and set ${variable} where the node runs`;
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
