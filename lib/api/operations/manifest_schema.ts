import { toManifestSchema } from "../../model/manifest/mod.ts";
import { DEFINITIONS, stepSchema } from "../../steps/mod.ts";
import { STEPS } from "../../engine/catalog/mod.ts";

/** Its name in the package, and beside the manifests of `init`. */
export const SCHEMA_FILE = "manifest.schema.json";

/** The JSON Schema of manifests with the built-in steps of this version. */
export function manifestSchema(): Readonly<Record<string, unknown>> {
  const steps = STEPS.map((kind) => ({ ...kind, schema: stepSchema(kind) }));
  return toManifestSchema(steps, DEFINITIONS);
}

export function formatManifestSchema(): string {
  return `${JSON.stringify(manifestSchema(), null, 2)}\n`;
}
