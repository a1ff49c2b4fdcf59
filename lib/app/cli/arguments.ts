import {
  type Address,
  closestMatch,
  didYouMean,
  parseAddress,
  parseFlags,
} from "../../base/config/mod.ts";
import { hideInArgument } from "../../base/mod.ts";
import {
  type Argument,
  type CliCommand,
  flagOf,
  flagsOf,
  fullNameOf,
  type Invocation,
} from "./command.ts";
import { commandLine } from "./command_line.ts";
import { UsageError } from "./errors.ts";
import {
  DEFAULT_SERVER,
  type FlagName,
  GRAPH_FORMATS,
  INTERVAL_SECONDS,
  LANGUAGES,
  OUTPUT_FORMATS,
  SERVER_VARIABLE,
} from "./flags.ts";
import { checkStdinReaders } from "./standard_streams.ts";

/** Parses the arguments of a command. Throws UsageError with all errors. */
export function parseArguments(
  command: CliCommand,
  rawArgs: readonly string[],
  env: Readonly<Record<string, string>>,
): Invocation {
  const flags = flagsOf(command).map((name) => flagOf(name, command));
  const errors: string[] = [];
  const onUnknownFlag = (name: string, message: string) => errors.push(`${name}: ${message}`);
  const [ownArgs, program] = splitOffProgram(command, rawArgs);
  const { args: givenArgs, flagValues } = parseFlags(flags, ownArgs, onUnknownFlag);
  if (program !== undefined && givenArgs[0]) {
    errors.push(`${JSON.stringify(hideInArgument(givenArgs[0]))}: a command must follow --`);
  }
  for (const { name, value } of flags) {
    if (!flagValues.get(name)?.includes("")) continue;
    errors.push(`--${name}: requires a value: --${name} ${value}`);
  }
  const args = program ?? normalize(command, givenArgs);
  const lastValue = (name: FlagName) => flagValues.get(name)?.at(-1);
  const help = flagValues.has("help");
  if (!help) {
    checkArguments(command, args, errors);
    for (const name of command.requiredFlags ?? []) {
      const { value, short } = flagOf(name, command);
      if (!flagValues.has(name)) {
        const flag = short === undefined ? `--${name}` : `-${short}`;
        errors.push(`--${name}: is required, for example ${flag} ${value}`);
      }
    }
  }
  const invocation: Invocation = {
    args,
    files: flagValues.get("file") ?? [],
    output: parseChoice("output", OUTPUT_FORMATS, lastValue("output"), errors),
    format: parseChoice("format", GRAPH_FORMATS, lastValue("format"), errors),
    language: parseChoice("lang", LANGUAGES, lastValue("lang"), errors),
    servers: command.flags.includes("server") ? parseServers(lastValue("server"), env, errors) : [],
    dryRun: flagValues.has("dry-run"),
    drain: flagValues.has("drain"),
    force: flagValues.has("force"),
    committed: flagValues.has("committed"),
    watch: flagValues.has("watch"),
    intervalMs: parseInterval(lastValue("interval"), errors),
    limit: parseLimit(lastValue("limit"), errors),
    input: lastValue("input"),
    reason: lastValue("reason"),
    from: lastValue("from"),
    config: lastValue("config"),
    dataDir: lastValue("data-dir"),
    scratch: lastValue("scratch") || undefined,
    partition: lastValue("partition"),
    to: lastValue("to"),
    help,
    flagValues,
  };
  checkStdinReaders(flagValues);
  if (errors.length === 0) return invocation;
  const hint = `See "${commandLine(fullNameOf(command))} --help" for usage.`;
  throw new UsageError([...errors, hint].join("\n"));
}

/** Returns the arguments before and after `--`, if the command starts a program. */
function splitOffProgram(
  command: CliCommand,
  args: readonly string[],
): [own: readonly string[], program?: readonly string[]] {
  if (!command.arguments[0]?.isProgram) return [args];
  const at = args.indexOf("--");
  return at < 0 ? [args, []] : [args.slice(0, at), args.slice(at + 1)];
}

/**
 * Accepts `get pipeline` for `get pipelines`, and `describe orders` for `describe pipeline orders`.
 * A pipeline can have the name `job`, so that word alone is a name too.
 */
function normalize({ arguments: expected }: CliCommand, args: readonly string[]): string[] {
  const { choices = [], defaultChoice } = expected[0] ?? {};
  const keyword = choices.length === 1 ? choices[0] : defaultChoice;
  const isOmitted = keyword !== undefined && args.length === expected.length - 1 &&
    !isSameWord(keyword, args[0]);
  return (isOmitted ? [keyword, ...args] : args).map((arg, i) =>
    expected[i]?.choices?.find((choice) => isSameWord(choice, arg)) ?? arg
  );
}

/** Singular and plural are the same. */
function isSameWord(choice: string, arg = ""): boolean {
  return choice === arg || choice === `${arg}s` || `${choice}s` === arg;
}

function checkArguments(command: CliCommand, args: readonly string[], errors: string[]): void {
  for (const [i, argument] of command.arguments.entries()) {
    const value = args[i];
    if (value === undefined) {
      if (argument.isRequired) errors.push(`${argument.name}: is missing${choicesHint(argument)}`);
    } else if (argument.choices !== undefined && !argument.choices.includes(value)) {
      errors.push(invalidChoice(argument.name, argument.choices, value));
    }
  }
  if (command.arguments.at(-1)?.isRepeated) return;
  const pattern = command.arguments.find(({ isPattern }) => isPattern);
  if (pattern !== undefined && args.length > command.arguments.length) {
    const names = command.arguments.map(({ name }) => name).join(" and ");
    errors.push(
      `expected ${names}, got ${args.length} arguments; if ${pattern.name} or the value of a flag ` +
        "is a pattern, put the pattern in quotes: 'in/*.csv'",
    );
    return;
  }
  for (const arg of args.slice(command.arguments.length)) {
    errors.push(`${JSON.stringify(hideInArgument(arg))}: unexpected argument`);
  }
}

function choicesHint({ choices }: Argument): string {
  return choices === undefined || choices.length === 1
    ? ""
    : `; must be one of ${choices.join(", ")}`;
}

function invalidChoice(name: string, choices: readonly string[], given: string): string {
  const value = hideInArgument(given);
  const [keyword] = choices;
  if (choices.length === 1) return `expected "${keyword}", got ${JSON.stringify(value)}`;
  const suggestion = didYouMean(closestMatch(value, choices));
  return `${name}: must be one of ${choices.join(", ")}, got ${JSON.stringify(value)}${suggestion}`;
}

function parseChoice<T extends string>(
  name: FlagName,
  choices: readonly [T, ...T[]],
  value: string | undefined,
  errors: string[],
): T {
  if (value === undefined) return choices[0];
  const choice = choices.find((one) => one === value);
  if (choice === undefined && value !== "") {
    errors.push(invalidChoice(`--${name}`, choices, value));
  }
  return choice ?? choices[0];
}

function parseServers(
  flagValue: string | undefined,
  env: Readonly<Record<string, string>>,
  errors: string[],
): Address[] {
  const [source, servers] = flagValue !== undefined
    ? ["--server", flagValue]
    : [SERVER_VARIABLE, env[SERVER_VARIABLE] || DEFAULT_SERVER];
  if (servers === "") return [];
  return servers.split(",").flatMap((server) => {
    const address = parseAddress(server.trim());
    if (address && address.port > 0) return [address];
    errors.push(`${source}: must be HOST:PORT, got ${JSON.stringify(hideInArgument(server))}`);
    return [];
  });
}

function parseInterval(value: string | undefined, errors: string[]): number {
  if (value === undefined || value === "") return INTERVAL_SECONDS.default * 1_000;
  const seconds = Number(value);
  const { min, max } = INTERVAL_SECONDS;
  if (!(seconds >= min && seconds <= max)) {
    errors.push(`--interval: must be ${min} to ${max} seconds, got ${JSON.stringify(value)}`);
  }
  return seconds * 1_000;
}

function parseLimit(value: string | undefined, errors: string[]): number {
  if (value === undefined || value === "") return Infinity;
  if (/^[1-9]\d{0,8}$/.test(value)) return Number(value);
  errors.push(`--limit: must be a positive integer, got ${JSON.stringify(value)}`);
  return Infinity;
}
