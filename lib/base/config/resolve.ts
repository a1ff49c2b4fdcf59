import type { z } from "zod";
import { messageOf } from "../mod.ts";
import { type Config, toConfig } from "./config.ts";
import { type ConfigError, formatValue } from "./config_error.ts";
import { readEnv, variableOf } from "./env.ts";
import { readSettingsFile } from "./file.ts";
import { type CommandLine, DEFAULT_CONFIG_FILE, FLAGS, readFlags } from "./flags.ts";
import { runHelp } from "./help.ts";
import type { RawSettings, RawValue } from "./raw_settings.ts";
import { configSchema, RULE } from "./schema.ts";
import { findSetting, SECTIONS, type Setting } from "./settings.ts";

export type ConfigInput = {
  /** Command line arguments of `run`. */
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** Returns undefined if the file does not exist; throws if it cannot be read. */
  readonly readFile: (path: string) => string | undefined;
};

export type Resolution =
  | { readonly kind: "run"; readonly config: Config }
  | { readonly kind: "help"; readonly text: string }
  | { readonly kind: "version" }
  | { readonly kind: "invalid"; readonly errors: readonly ConfigError[] };

/** With these, a worker starts beside a node that has the defaults. `id` only satisfies the schema. */
const WORKER_DEFAULTS = {
  id: 1,
  listen_addr: "127.0.0.1:0",
  raft_addr: "127.0.0.1:0",
  data_dir: "./worker-data",
} as const;

/**
 * Resolves the configuration of a node. Flags override environment variables, which override the
 * file, which overrides the defaults; overridden values are not validated. Never throws.
 */
export function resolveConfig({ args, env, readFile }: ConfigInput): Resolution {
  const flags = readFlags(args);
  if (flags.help) return { kind: "help", text: runHelp() };
  if (flags.version) return { kind: "version" };
  const environment = readEnv(env);
  const file = readFileOf(flags, readFile);
  const values = new Map([...file.values, ...environment.values, ...flags.values]);
  const isWorker = values.get("node.worker")?.value === true;
  // The generated settings file spells out the defaults of a voter.
  for (const [path, raw] of isWorker ? file.values : []) {
    if (values.get(path) === raw && raw.value === findSetting(path)?.default) values.delete(path);
  }
  const sections = bySection(values);
  if (isWorker) sections["node"] = { ...WORKER_DEFAULTS, ...sections["node"] };
  const parsed = configSchema.safeParse(sections);
  const errors = [
    ...flags.errors,
    ...environment.errors,
    ...file.errors,
    ...(parsed.success ? [] : toConfigErrors(parsed.error.issues, values)),
  ];
  if (!parsed.success || errors.length > 0) return { kind: "invalid", errors };
  const config = toConfig(parsed.data, flags.configFile ?? DEFAULT_CONFIG_FILE);
  if (isWorker) errors.push(...checkWorker(config, flags));
  return errors.length > 0 ? { kind: "invalid", errors } : { kind: "run", config };
}

/** An id in the file or the environment is ignored, since voters can share these with workers. */
function checkWorker({ node }: Config, flags: CommandLine): ConfigError[] {
  const errors: ConfigError[] = [];
  if (flags.values.has("node.id")) {
    errors.push({
      path: "--node-id",
      message: "a worker gets its id from the cluster; leave it out",
    });
  }
  if (node.peers.length === 0) {
    const message = "a worker needs the Raft address of another node; set --peers HOST:PORT";
    errors.push({ path: "node.peers", message });
  }
  return errors;
}

function readFileOf(flags: CommandLine, readFile: ConfigInput["readFile"]): RawSettings {
  const name = flags.configFile ?? DEFAULT_CONFIG_FILE;
  const fail = (message: string): RawSettings => ({
    values: new Map(),
    errors: [{ path: "--config", value: formatValue(name), message }],
  });
  if (name === "") return fail("must be the path of a file");
  try {
    const content = readFile(name);
    if (content !== undefined) return readSettingsFile(name, content);
    return flags.configFile === undefined ? { values: new Map(), errors: [] } : fail("not found");
  } catch (error) {
    return fail(`cannot be read: ${messageOf(error)}`);
  }
}

function bySection(
  values: ReadonlyMap<string, RawValue>,
): Record<string, Record<string, unknown>> {
  const sections: Record<string, Record<string, unknown>> = {};
  for (const { name } of SECTIONS) sections[name] = {};
  for (const [path, { value }] of values) {
    const setting = findSetting(path);
    const section = setting && sections[setting.section];
    if (section) section[setting.key] = value;
  }
  return sections;
}

/** Several issues of one value, such as a wrong type and range, become one error. */
function toConfigErrors(
  issues: readonly z.core.$ZodIssue[],
  values: ReadonlyMap<string, RawValue>,
): ConfigError[] {
  const errors = new Map<string, ConfigError>();
  for (const issue of issues) {
    const path = issue.path.slice(0, 2).join(".");
    const setting = findSetting(path);
    if (!setting) throw new Error(`schema issue for unknown setting ${path}`);
    const isRule = issue.code === "custom" && issue.params?.["rule"] === RULE.rule;
    const message = isRule ? issue.message : `must be ${setting.allowed}`;
    errors.set(`${path} ${message}`, toConfigError(setting, message, values.get(path)));
  }
  return [...errors.values()];
}

function toConfigError(
  setting: Setting,
  message: string,
  rawValue: RawValue | undefined,
): ConfigError {
  const { path } = setting;
  if (rawValue) {
    const value = setting.isSecret ? "(secret)" : formatValue(rawValue.value);
    return { path, value, source: rawValue.source, message };
  }
  if (setting.default === undefined) {
    return { path, message: `is required; set ${waysToSet(setting)}` };
  }
  return { path, value: formatValue(setting.default), source: { kind: "default" }, message };
}

function waysToSet(setting: Setting): string {
  const flag = FLAGS.find((one) => one.setting === setting.path);
  const withFlag = flag ? `--${flag.name} ${flag.value}, ` : "";
  return `${withFlag}${variableOf(setting)}, or ${setting.path} in the settings file`;
}
