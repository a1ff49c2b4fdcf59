/** Refuses and hides secrets in the `config` of a service. */
import { type FieldError, hidePasswords, tryParseJson } from "../../base/mod.ts";
import type { Stage } from "../../model/pipeline/mod.ts";
import { asReference, referenceError } from "../../steps/mod.ts";
import { isMapOrList, referencesIn, type ServiceUse } from "./service_references.ts";
import { isSecretSetting } from "./setting_secrets.ts";

/** The name of a setting, then the fields and indexes within its value. */
type Path = readonly (string | number)[];

/** Replaces a secret for display. Applied again, it must not replace the secret itself, so it is refused. */
const HIDDEN = "<hidden secret>";

/** Errors of a service's `config`, with paths below the stage. They contain no secret. */
export function validateServiceConfig({ stageType, config }: ServiceUse): FieldError[] {
  return [...config].flatMap(([name, text]) => {
    const references = stageType === "transform" ? [...referencesIn(text).values()] : [];
    const messages = references.flatMap((reference) => referenceError(reference) ?? []);
    const secret = findSecret(name, text);
    if (secret !== undefined) messages.push(explainSecret(stageType, secret));
    return messages.map((message) => ({ path: `config.${name}`, message }));
  });
}

/** Replaces each secret of a service's `config` for display. */
export function hideServiceSecrets(config: Stage["config"]): Map<string, string> {
  return new Map(Array.from(config, ([name, text]) => {
    if (findSecret(name, text) === undefined) return [name, text];
    // A URL stays readable if it has no other secret.
    const url = hidePasswords(text);
    const isClean = url !== text && findSecret(name, url.replaceAll("***", "")) === undefined;
    return [name, isClean ? url : HIDDEN];
  }));
}

function findSecret(name: string, text: string): Path | undefined {
  if (text === HIDDEN) return [name];
  const value = isMapOrList(text) ? tryParseJson(text) : text;
  const pending: [path: Path, value: unknown][] = [[[name], value]];
  for (const [path, item] of pending) {
    if (typeof item === "string" || typeof item === "number") {
      const names = path.filter((key) => typeof key === "string");
      if (isSecretSetting(names, String(item))) return path;
    } else if (typeof item === "object" && item !== null && asReference(item) === undefined) {
      for (const [key, inner] of Array.isArray(item) ? item.entries() : Object.entries(item)) {
        pending.push([[...path, key], inner]);
      }
    }
  }
  return undefined;
}

function explainSecret(stageType: Stage["stageType"], path: Path): string {
  const variable = path.join("_").replaceAll(/\W+/g, "_").toUpperCase();
  const value = path.slice(1).reduceRight<string>(
    (inner, key) => typeof key === "number" ? `[${inner}]` : `{ ${key}: ${inner} }`,
    `{ env: ${variable} }`,
  );
  const remedy = stageType === "transform"
    ? `write \`${path[0]}: ${value}\` and set ${variable} where the node runs`
    : `remove it, and give it to the service itself: a ${stageType} does not receive its config`;
  return `contains a secret, which would be stored and shown; ${remedy}`;
}
