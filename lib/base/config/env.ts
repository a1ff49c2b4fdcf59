/** Environment variables: `CONVEYOR_`, section, `__` and key, in upper case. */
import { closestMatch, didYouMean } from "./closest_match.ts";
import { type ConfigError, formatName, formatValue } from "./config_error.ts";
import { parseValue } from "./parse_value.ts";
import type { RawSettings, RawValue } from "./raw_settings.ts";
import { type Setting, SETTINGS } from "./settings.ts";

const PREFIX = "CONVEYOR_";

/** Kubernetes sets these in every pod if there is a Service named `conveyor` or `conveyor-…`. */
const KUBERNETES_VARIABLE =
  /^CONVEYOR(_[A-Z0-9]+)*_(SERVICE_(HOST|PORT(_[A-Z0-9_]+)?)|PORT(_\d+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?)?)$/;

/** Variables of the other commands. A node ignores them. */
const CLIENT_VARIABLES: readonly string[] = [
  "CONVEYOR_SERVER",
  "CONVEYOR_TOKEN",
  "CONVEYOR_TOKEN_FILE",
];

/** Name of the environment variable of a setting. */
export function variableOf(setting: Setting): string {
  return `${PREFIX}${setting.section}__${setting.key}`.toUpperCase();
}

const BY_VARIABLE = new Map(SETTINGS.map((setting) => [variableOf(setting), setting]));

/** Reads settings from the environment. Unknown `CONVEYOR_` variables are errors. */
export function readEnv(env: Readonly<Record<string, string>>): RawSettings {
  const values = new Map<string, RawValue>();
  const errors: ConfigError[] = [];
  for (const [name, value] of Object.entries(env)) {
    if (!name.startsWith(PREFIX)) continue;
    const setting = BY_VARIABLE.get(name);
    if (setting) {
      const source = { kind: "env", name } as const;
      values.set(setting.path, { value: parseValue(setting.type, value), source });
    } else if (!CLIENT_VARIABLES.includes(name) && !KUBERNETES_VARIABLE.test(name)) {
      const match = closestMatch(name, [...BY_VARIABLE.keys()]);
      errors.push({
        path: formatName(name),
        value: formatValue(value),
        message: `unknown environment variable${didYouMean(match)}`,
      });
    }
  }
  return { values, errors };
}
