import { withoutFields } from "../model/record/mod.ts";
import { transform } from "../steps/define_step.ts";
import type { LookupSystem } from "./lookup_systems/system.ts";
import { fieldPath } from "../steps/options/field_paths.ts";
import type { Config, TransformKind } from "../steps/step.ts";
import { DETAILS } from "./lookup/details.ts";
import { type FileOptions, lookUpInFile } from "./lookup/file_lookup.ts";
import { cacheLimitsOf, checkLookup, findSystem, lookupOptions } from "./lookup/options.ts";
import { SystemLookup } from "./lookup/system_lookup.ts";

/** Declares `lookup`, which reads a file or asks one of the systems of the connectors. */
export function declareLookup(systems: readonly LookupSystem[]): TransformKind {
  const asksSystem = (config: Config): boolean => systems.some(({ name }) => config.has(name));
  return transform({
    name: "lookup",
    summary: "Adds what a file, a database or an API has for the record's key",
    details: DETAILS,
    example: `lookup:
  postgres: { url: { env: CRM }, table: customers }
  column: id
  key: customer
  into: buyer`,
    options: lookupOptions(systems),
    secrets: secretsOf(systems),
    check: (written) => checkLookup(systems, written),
    files: { inputPaths: (config) => [config.get("file") ?? []].flat() },
    callsOut: asksSystem,
    rows: {
      hasReshape: asksSystem,
      addedFields: ({ into }) =>
        typeof into === "string" ? [into, into.split(".")[0] as string] : undefined,
      reshape: (shape, { into }) =>
        typeof into === "string" ? withoutFields(shape, [fieldPath(into)]) : undefined,
    },
    async inspect(options, context, signal) {
      const system = findSystem(systems, options);
      await system?.inspect?.(options[system.name], context, signal);
    },
    async create(options, context) {
      const system = findSystem(systems, options);
      if (system === undefined) return lookUpInFile(options as FileOptions, context);
      const match = { columns: options.column ?? [], key: options.key };
      return new SystemLookup(await system.open(options[system.name], match, context), {
        into: fieldPath(options.into),
        isMissDead: options.missing === "dead_letter",
        cache: cacheLimitsOf(options),
      }, context);
    },
  });
}

/** Puts the name of each system before the paths of its secrets. */
function secretsOf(systems: readonly LookupSystem[]): RegExp {
  const sources = systems.flatMap(({ name, secrets }) =>
    secrets?.source.replaceAll(/(?<=^|\|)\^/g, `^${name}\\.`) ?? []
  );
  return new RegExp(sources.join("|"), "i");
}
