/** Parses one YAML document as a manifest. References to other manifests are checked later. */
import type { z } from "zod";
import {
  closestMatch,
  didYouMean,
  expectation,
  formatName,
  formatPath,
  formatValue,
  issueMessage,
  valueAt,
} from "../../base/config/mod.ts";
import type { Location, ManifestError } from "./manifest_error.ts";
import { API_VERSIONS, type Kind, KINDS, KNOWN_KEYS, type Manifest, SCHEMAS } from "./schema.ts";
import { DEFAULT_NAMESPACE } from "./pipeline_id.ts";
import type { YamlDocument } from "./yaml.ts";

export type ParsedManifest = { readonly manifest: Manifest; readonly document: YamlDocument };

export type ParseResult =
  | { readonly ok: true; readonly parsed: ParsedManifest }
  | {
    readonly ok: false;
    readonly errors: readonly ManifestError[];
    /** See `manifestKey`; undefined if the kind is invalid. */
    readonly key: string | undefined;
    /** The manifest without its unknown keys, if that is valid. It serves only to find more errors. */
    readonly rest?: ParsedManifest | undefined;
  };

/** What other tools and earlier releases call a key, for suggestions. */
const SYNONYMS: ReadonlyMap<string, string> = new Map([
  ["size", "maxRecords"],
  ["wait", "maxWait"],
  ["rateLimit", "maxRecordsPerSecond"],
  ["attempts", "maxRetries"],
  ["backoffMs", "backoff"],
  ["maxBackoffMs", "maxBackoff"],
  ["maxWaitMs", "maxWait"],
]);

/** Identifies a manifest. */
export function manifestKey(kind: Kind, namespace: string, name: string): string {
  return `${kind} ${namespace}/${name}`;
}

export function parseManifest(document: YamlDocument): ParseResult {
  const { value } = document;
  if (typeof value !== "object" || value === null || Array.isArray(value)) {
    const message = `must be a map with apiVersion, kind, metadata and spec, got ${
      formatValue(value)
    }`;
    const error = { ...document.locationOf([]), path: "", message };
    return { ok: false, errors: [error], key: undefined };
  }
  const { kind } = value as { readonly kind?: unknown };
  if (!isKind(kind)) {
    return { ok: false, errors: checkTypeFields(document, value, kind), key: undefined };
  }
  const parsed = SCHEMAS[kind].safeParse(value);
  if (parsed.success) return { ok: true, parsed: { manifest: parsed.data, document } };
  const errors = parsed.error.issues.flatMap((issue) => toManifestErrors(issue, document));
  const name = valueAt(value, ["metadata", "name"]);
  const namespace = valueAt(value, ["metadata", "namespace"]) ?? DEFAULT_NAMESPACE;
  const key = manifestKey(kind, String(namespace), String(name));
  const manifest = SCHEMAS[kind].safeParse(withoutUnknownKeys(value, parsed.error.issues)).data;
  return { ok: false, errors, key, rest: manifest && { manifest, document } };
}

function withoutUnknownKeys(value: object, issues: readonly z.core.$ZodIssue[]): object {
  const copy = structuredClone(value);
  for (const issue of issues) {
    if (issue.code !== "unrecognized_keys") continue;
    for (const key of issue.keys) Reflect.deleteProperty(Object(valueAt(copy, issue.path)), key);
  }
  return copy;
}

function isKind(kind: unknown): kind is Kind {
  return KINDS.some((known) => known === kind);
}

/** Errors of `kind` and `apiVersion`. Without a valid kind there is no schema for the rest. */
function checkTypeFields(document: YamlDocument, value: object, kind: unknown): ManifestError[] {
  const match = typeof kind === "string" ? closestMatch(kind, KINDS) : undefined;
  const allowed = `must be one of ${KINDS.join(", ")}`;
  const errors: ManifestError[] = [{
    ...document.locationOf(["kind"]),
    path: "kind",
    message: `${expectation(allowed, kind)}${didYouMean(match)}`,
  }];
  const { apiVersion } = value as { readonly apiVersion?: unknown };
  if (!API_VERSIONS.some((known) => known === apiVersion)) {
    errors.push({
      ...document.locationOf(["apiVersion"]),
      path: "apiVersion",
      message: expectation(`must be ${API_VERSIONS.join(" or ")}`, apiVersion),
    });
  }
  return errors;
}

function toManifestErrors(issue: z.core.$ZodIssue, document: YamlDocument): ManifestError[] {
  if (issue.code !== "unrecognized_keys") {
    const message = issueMessage(issue, valueAt(document.value, issue.path));
    return [{ ...document.locationOf(issue.path), path: formatPath(issue.path), message }];
  }
  return issue.keys.map((key): ManifestError => {
    const location: Location = document.keyLocationOf([...issue.path, key]);
    return {
      ...location,
      path: formatPath([...issue.path, formatName(key)]),
      message: KNOWN_KEYS.includes(key)
        ? "is not supported here"
        : `unknown key${didYouMean(SYNONYMS.get(key) ?? closestMatch(key, KNOWN_KEYS))}`,
    };
  });
}
