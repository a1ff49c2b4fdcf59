/** References in the `config` of a transform, at any depth. No other service receives its `config`. */
import { tryParseJson } from "../../base/mod.ts";
import type { Stage } from "../../model/pipeline/mod.ts";
import { asReference, type Reference } from "../../steps/mod.ts";

export type ServiceUse = Pick<Stage, "stageType" | "builtin" | "config">;

const STRING = String.raw`"[^"\\]*(?:\\.[^"\\]*)*"`;
/** An object with one string field. It also matches each other string, so that no match starts within one. */
const CANDIDATE = new RegExp(String.raw`\{\s*${STRING}\s*:\s*${STRING}\s*\}|${STRING}`, "g");

/** By their text in the config. Empty for a built-in step. */
export function referencesOf({ stageType, builtin, config }: ServiceUse): Map<string, Reference> {
  if (stageType !== "transform" || builtin !== "") return new Map();
  return new Map([...config.values()].flatMap((text) => [...referencesIn(text)]));
}

/** The references of one setting, by their text. */
export function referencesIn(text: string): Map<string, Reference> {
  const references = new Map<string, Reference>();
  if (!isMapOrList(text)) return references;
  for (const [written] of text.matchAll(CANDIDATE)) {
    const reference = asReference(tryParseJson(written));
    if (reference !== undefined) references.set(written, reference);
  }
  return references;
}

/** Replaces each reference by its entry in `values`. The JSON is not encoded again, which would round large numbers. */
export function fillReferences(text: string, values: ReadonlyMap<string, string>): string {
  if (!isMapOrList(text)) return text;
  return values.get(text.trimEnd()) ?? text.replaceAll(CANDIDATE, (written) => {
    const value = values.get(written);
    return value === undefined ? written : JSON.stringify(value);
  });
}

/** A map or list is stored as JSON. */
export function isMapOrList(text: string): boolean {
  return /^[[{]/.test(text) && tryParseJson(text) !== undefined;
}
