/** The settings as a flat list, derived from the schema. */
import type { z } from "zod";
import { configSchema } from "./schema.ts";
import type { SettingMeta } from "./setting_types.ts";

export type Section = { readonly name: string; readonly description: string };

export type Setting = {
  /** `section.key` */
  readonly path: string;
  readonly section: string;
  readonly key: string;
  readonly type: "number" | "string" | "boolean" | "list";
  /** Allowed values, to complete "must be …". */
  readonly allowed: string;
  /** One line without a full stop. */
  readonly description: string;
  /** Further sentences, or "". */
  readonly details: string;
  /** As in the settings file; undefined if the setting is required. */
  readonly default: string | number | boolean | readonly string[] | undefined;
  /** The value must not be shown. */
  readonly isSecret: boolean;
};

/** Returns the type of a setting, without its default. */
function unwrapDefault(schema: z.ZodType): { type: z.ZodType; defaultValue: unknown } {
  const def = schema.def as { type: string; innerType?: z.ZodType; defaultValue?: unknown };
  const hasDefault = def.type === "default" || def.type === "prefault";
  if (!hasDefault || !def.innerType) return { type: schema, defaultValue: undefined };
  return { type: def.innerType, defaultValue: def.defaultValue };
}

function typeName(schema: z.ZodType): Setting["type"] {
  if (schema.def.type === "number" || schema.def.type === "boolean") return schema.def.type;
  return schema.def.type === "array" ? "list" : "string";
}

function metaOf(schema: z.ZodType): SettingMeta {
  return (schema.meta() ?? {}) as SettingMeta;
}

function toSetting(section: string, key: string, schema: z.ZodType): Setting {
  const { type, defaultValue } = unwrapDefault(schema);
  const { description = "", details = "", isSecret = false } = metaOf(schema);
  const { allowed = "" } = metaOf(type);
  return {
    path: `${section}.${key}`,
    section,
    key,
    type: typeName(type),
    allowed,
    description,
    details,
    default: defaultValue as Setting["default"],
    isSecret,
  };
}

export const SECTIONS: readonly Section[] = Object.entries(configSchema.shape).map(
  ([name, schema]) => ({ name, description: schema.description ?? "" }),
);

/** All settings, in the order of the schema. */
export const SETTINGS: readonly Setting[] = Object.entries(configSchema.shape).flatMap(
  ([section, schema]) =>
    Object.entries(schema.shape).map(([key, inner]) => toSetting(section, key, inner)),
);

const byPath = new Map(SETTINGS.map((setting) => [setting.path, setting]));

/** Finds a setting by `section.key`. */
export function findSetting(path: string): Setting | undefined {
  return byPath.get(path);
}
