/** Secrets in the `config` of a service. The node resolves references for a transform; no other service receives its `config`. */
import { type FieldError, hidePasswords, passwordsIn, tryParseJson } from "../../base/mod.ts";
import type { Stage } from "../../model/pipeline/mod.ts";
import { asReference, isSecretField, type Reference, referenceError } from "../../steps/mod.ts";

type ServiceUse = Pick<Stage, "stageType" | "builtin" | "config">;

/** Replaces a secret for display. Applied again, it must not replace the secret itself, so it is refused. */
const HIDDEN = "<hidden secret>";

/** By the name of the setting. Empty for a built-in step. */
export function referencesOf({ stageType, builtin, config }: ServiceUse): Map<string, Reference> {
  const references = new Map<string, Reference>();
  if (stageType !== "transform" || builtin !== "") return references;
  for (const [name, text] of config) {
    const reference = text.startsWith("{") ? asReference(tryParseJson(text)) : undefined;
    if (reference !== undefined) references.set(name, reference);
  }
  return references;
}

/** Errors of a service's `config`, with paths below the stage. They contain no secret. */
export function validateServiceConfig(stage: ServiceUse): FieldError[] {
  const references = referencesOf(stage);
  return [...stage.config].flatMap(([name, text]) => {
    const reference = references.get(name);
    const message = reference === undefined
      ? hasSecret(name, text) ? explainSecret(stage, name) : undefined
      : referenceError(reference);
    return message === undefined ? [] : { path: `config.${name}`, message };
  });
}

/** Replaces each secret of a service's `config` for display. */
export function hideServiceSecrets(config: Stage["config"]): Map<string, string> {
  return new Map(Array.from(config, ([name, text]) => {
    if (!hasSecret(name, text)) return [name, text];
    return [name, passwordsIn(text).length > 0 ? hidePasswords(text) : HIDDEN];
  }));
}

/** A map or list is stored as JSON. */
function hasSecret(name: string, text: string): boolean {
  const value = /^[[{]/.test(text) ? tryParseJson(text) ?? text : text;
  if (text === HIDDEN) return true;
  const pending: [name: string, value: unknown][] = [[name, value]];
  for (const [field, item] of pending) {
    if (typeof item === "string" || typeof item === "number") {
      if (isSecretField(field, String(item)) || passwordsIn(String(item)).length > 0) return true;
    } else if (typeof item === "object" && item !== null && asReference(item) === undefined) {
      for (const [key, inner] of Object.entries(item)) {
        pending.push([Array.isArray(item) ? field : key, inner]);
      }
    }
  }
  return false;
}

function explainSecret({ stageType }: ServiceUse, name: string): string {
  const variable = name.replaceAll(/\W+/g, "_").toUpperCase();
  const remedy = stageType === "transform"
    ? `write \`${name}: { env: ${variable} }\` and set ${variable} where the node runs`
    : `remove it, and give it to the service itself: a ${stageType} does not receive its config`;
  return `contains a secret, which would be stored and shown; ${remedy}`;
}
