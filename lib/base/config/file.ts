/** The settings file: YAML with one map per section. */
import { parse } from "@std/yaml";
import { isMap } from "../mod.ts";
import { closestMatch, didYouMean } from "./closest_match.ts";
import { type ConfigError, formatName, formatValue, type Source } from "./config_error.ts";
import { CONFIG_LIMITS } from "./limits.ts";
import type { RawSettings, RawValue } from "./raw_settings.ts";
import { findSetting, SECTIONS, SETTINGS } from "./settings.ts";

/** Reads settings from the content of a file. `name` is used in errors. */
export function readSettingsFile(name: string, content: string): RawSettings {
  if (content.length > CONFIG_LIMITS.fileChars) {
    const message = `is ${content.length} characters, the limit is ${CONFIG_LIMITS.fileChars}`;
    return failed({ path: name, message });
  }
  const document = parseYaml(content);
  if (!document.ok) return failed({ path: name, message: document.error });
  const root = document.value;
  if (root === null || root === undefined) return { values: new Map(), errors: [] };
  if (!isMap(root)) {
    return failed({ path: name, value: formatValue(root), message: "must be a map of sections" });
  }
  return readSections(name, root);
}

function failed(error: ConfigError): RawSettings {
  return { values: new Map(), errors: [error] };
}

function parseYaml(content: string): { ok: true; value: unknown } | { ok: false; error: string } {
  try {
    return { ok: true, value: parse(content, { schema: "core" }) };
  } catch (error) {
    // The parser is recursive: deep nesting overflows the stack.
    const reason = error instanceof RangeError ? "nested too deeply" : String(error);
    const firstLine = reason.replace(/^\w*Error: /, "").split("\n")[0]?.replace(/:$/, "");
    return { ok: false, error: `invalid YAML: ${firstLine ?? reason}` };
  }
}

function readSections(name: string, root: Record<string, unknown>): RawSettings {
  const source = { kind: "file", name } as const;
  const values = new Map<string, RawValue>();
  const errors: ConfigError[] = [];
  for (const [section, content] of Object.entries(root)) {
    if (!SECTIONS.some((known) => known.name === section)) {
      errors.push({ path: formatName(section), source, message: unknownSection(section) });
    } else if (isMap(content)) {
      readKeys(section, content, source, { values, errors });
    } else if (content !== null) {
      const message = "must be a map of keys";
      errors.push({ path: section, value: formatValue(content), source, message });
    }
  }
  return { values, errors };
}

function readKeys(
  section: string,
  content: Record<string, unknown>,
  source: Source,
  result: { readonly values: Map<string, RawValue>; readonly errors: ConfigError[] },
): void {
  for (const [key, value] of Object.entries(content)) {
    const path = `${section}.${key}`;
    if (findSetting(path)) {
      result.values.set(path, { value, source });
    } else {
      const message = unknownKey(section, key);
      result.errors.push({ path: formatName(path), value: formatValue(value), source, message });
    }
  }
}

function unknownSection(section: string): string {
  const settingWithoutSection = SETTINGS.find((setting) => setting.key === section);
  const match = settingWithoutSection?.path ??
    closestMatch(section, SECTIONS.map((known) => known.name));
  return `unknown section${didYouMean(match)}`;
}

/** Suggests the same key of another section, or a similar key of the same section. */
function unknownKey(section: string, key: string): string {
  const keys = SETTINGS.filter((setting) => setting.section === section).map(({ key }) => key);
  const similarKey = closestMatch(key, keys);
  const match = SETTINGS.find((setting) => setting.key === key)?.path ??
    (similarKey === undefined ? undefined : `${section}.${similarKey}`);
  return `unknown key${didYouMean(match)}`;
}
