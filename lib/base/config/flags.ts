import { hideInArgument } from "../mod.ts";
import { type FlagSyntax, parseFlags } from "./parse_flags.ts";
import { type ConfigError, formatName, formatValue } from "./config_error.ts";
import { parseValue } from "./parse_value.ts";
import type { RawSettings, RawValue } from "./raw_settings.ts";
import { findSetting } from "./settings.ts";

/** The file that is read without `--config`. It is optional. */
export const DEFAULT_CONFIG_FILE = "config/router.yaml";

export type Flag = FlagSyntax & {
  /** The setting that the flag sets, as `section.key`. */
  readonly setting?: string;
  readonly help: string;
};

function settingFlag(setting: string, flag: Omit<Flag, "setting" | "help">): Flag {
  return { ...flag, setting, help: findSetting(setting)?.description ?? "" };
}

/** Flags of `run`. */
export const FLAGS: readonly Flag[] = [
  {
    name: "config",
    short: "c",
    value: "FILE",
    help: `Settings file (default ${DEFAULT_CONFIG_FILE}, if it exists)`,
  },
  settingFlag("node.id", { name: "node-id", short: "n", value: "N" }),
  settingFlag("node.worker", { name: "worker" }),
  settingFlag("node.listen_addr", { name: "listen-addr", short: "l", value: "HOST:PORT" }),
  settingFlag("node.raft_addr", { name: "raft-addr", value: "HOST:PORT" }),
  settingFlag("node.raft_advertise_addr", { name: "raft-advertise-addr", value: "HOST:PORT" }),
  settingFlag("node.peers", { name: "peers", value: "HOST:PORT,..." }),
  settingFlag("node.data_dir", { name: "data-dir", value: "DIR" }),
  settingFlag("node.pipelines_dir", { name: "pipelines", value: "DIR" }),
  settingFlag("http.listen_addr", { name: "http-addr", value: "HOST:PORT" }),
  settingFlag("dns.listen_addr", { name: "dns-addr", value: "HOST:PORT" }),
  settingFlag("dns.allowed_networks", { name: "dns-allow", value: "NETWORK,..." }),
  settingFlag("tls.cert", { name: "tls-cert", value: "FILE" }),
  settingFlag("tls.key", { name: "tls-key", value: "FILE" }),
  settingFlag("tls.ca", { name: "tls-ca", value: "FILE" }),
  settingFlag("security.admin_token_file", { name: "admin-token-file", value: "FILE" }),
  settingFlag("security.insecure", { name: "insecure" }),
  settingFlag("log.level", { name: "log-level", value: "LEVEL" }),
  settingFlag("log.format", { name: "log-format", value: "FORMAT" }),
  { name: "help", short: "h", help: "Show help" },
  { name: "version", short: "V", help: "Show the version" },
];

export type CommandLine = RawSettings & {
  readonly help: boolean;
  readonly version: boolean;
  /** Value of `--config`. */
  readonly configFile: string | undefined;
};

const VALUE_FLAGS = FLAGS.filter((flag) => flag.value !== undefined);

/** Parses the command line of `run`. The last occurrence of a flag wins. */
export function readFlags(rawArgs: readonly string[]): CommandLine {
  const args = attachBlankValues(rawArgs);
  const errors: ConfigError[] = [];
  const { flagValues } = parseFlags(
    FLAGS,
    args,
    (name, message) => errors.push({ path: formatName(name), message }),
    (arg) => errors.push(unexpectedArgument(arg)),
  );
  const withoutValue = flagsWithoutValue(args);
  errors.push(...withoutValue.map(missingValue), ...argsAfterDashes(args).map(unexpectedArgument));
  const lastValue = (name: string) =>
    withoutValue.some((flag) => flag.name === name) ? undefined : flagValues.get(name)?.at(-1);
  const values = new Map<string, RawValue>();
  for (const { name, value: placeholder, setting: path = "" } of FLAGS) {
    const [setting, text] = [findSetting(path), lastValue(name)];
    if (setting === undefined || !flagValues.has(name)) continue;
    const source = { kind: "flag", name: `--${name}` } as const;
    if (placeholder === undefined) values.set(path, { value: true, source });
    else if (text !== undefined) {
      values.set(path, { value: parseValue(setting.type, text), source });
    }
  }
  const [help, version] = [flagValues.has("help"), flagValues.has("version")];
  return { values, errors, help, version, configFile: lastValue("config") };
}

/** Changes `--peers ""` to `--peers=`: the parser does not accept a blank argument as a value. */
function attachBlankValues(args: readonly string[]): string[] {
  const result: string[] = [];
  for (const arg of args) {
    const previous = result.at(-1);
    const isValue = arg.trim() === "" &&
      VALUE_FLAGS.some(({ name, short }) =>
        previous === `--${name}` || (short !== undefined && previous === `-${short}`)
      );
    if (isValue) result[result.length - 1] = `${previous}=${arg}`;
    else result.push(arg);
  }
  return result;
}

/** The parser reads a flag without a value as "", but an empty `--peers` is a cluster of one. */
function flagsWithoutValue(args: readonly string[]): Flag[] {
  const end = args.indexOf("--");
  const flagArgs = end < 0 ? args : args.slice(0, end);
  return VALUE_FLAGS.filter(({ name, short }) =>
    flagArgs.some((arg, i) => {
      const next = flagArgs[i + 1];
      const isFlag = arg === `--${name}` || (short !== undefined && arg === `-${short}`);
      return isFlag && (next === undefined || /^-./.test(next));
    })
  );
}

function argsAfterDashes(args: readonly string[]): readonly string[] {
  const end = args.indexOf("--");
  return end < 0 ? [] : args.slice(end + 1);
}

function missingValue(flag: Flag): ConfigError {
  return { path: `--${flag.name}`, message: `requires a value: --${flag.name} ${flag.value}` };
}

function unexpectedArgument(arg: string): ConfigError {
  return { path: formatValue(hideInArgument(arg)), message: "unexpected argument" };
}
