import { flagsHelp, formatColumns, formatFlag } from "../../base/config/mod.ts";
import { type Argument, type CliCommand, flagOf, flagsOf, fullNameOf, PROGRAM } from "./command.ts";
import { COMMAND_GROUPS } from "./command_groups.ts";
import { COMMANDS } from "./command_table.ts";
import type { FlagName } from "./flags.ts";

const LINE_WIDTH = 100;

type Topics = NonNullable<CliCommand["topics"]>;

const FIRST_TOPICS: Topics = [
  ["copy-guide", "A first job"],
  ["pipelines", "A first pipeline"],
  ["control-plane", "A first cluster"],
  ["manual", "All pages"],
  ["steps", "All sources, transforms and sinks"],
  ["--search WORDS", "The sections that have these words"],
];

function wrap(text: string): string {
  const pattern = new RegExp(`(.{1,${LINE_WIDTH}})(?: |$)`, "gm");
  return text.replace(pattern, "$1\n").replaceAll(/\n(\n|$)/g, "$1");
}

function formatArgument({ name, isRequired, isRepeated, isProgram }: Argument): string {
  const usage = `${isProgram ? "-- " : ""}${name}${isRepeated ? "..." : ""}`;
  return isRequired ? usage : `[${usage}]`;
}

export function flagRow(name: FlagName, command?: CliCommand): [string, string] {
  const flag = flagOf(name, command);
  return [formatFlag(flag), flag.help];
}

export function usageOf(command: CliCommand): string {
  const requiredFlags = (command.requiredFlags ?? []).map((name) =>
    `--${name} ${flagOf(name, command).value}`
  );
  const args = command.arguments.map(formatArgument);
  const flags = [...requiredFlags, "[flags]"];
  const words = command.arguments[0]?.isProgram ? [...flags, ...args] : [...args, ...flags];
  return [PROGRAM, command.name, ...words].join(" ");
}

export function commandHelp(command: CliCommand): string {
  const examples = command.examples.map(([comment, commandLine]) =>
    `  # ${comment}\n  ${commandLine.includes(PROGRAM) ? "" : `${PROGRAM} `}${commandLine}`
  );
  const parts = [
    `${command.summary}.`,
    ...(command.description === undefined ? [] : [wrap(command.description)]),
    `Usage:\n  ${usageOf(command)}`,
    `Examples:\n${examples.join("\n\n")}`,
    `Flags:\n${formatColumns(flagsOf(command).map((name) => flagRow(name, command)))}`,
    command.exitCodes === undefined
      ? "Exit codes: 0 success, 1 failure, 2 invalid command line"
      : `Exit codes:\n${command.exitCodes}`,
    ...(command.topics === undefined ? [] : [formatTopics(command.topics)]),
  ];
  return `${parts.join("\n\n")}\n`;
}

function formatTopics(topics: Topics): string {
  const rows = topics.map(([topic, content]) => [`${PROGRAM} help ${topic}`, content]);
  return `Manual:\n${formatColumns(rows)}`;
}

function formatCommandGroups(): string {
  const summaries = new Map<string, string>([
    ["run", "Run a node (default)"],
    ["quickstart", "Run a node with an example pipeline in ./quickstart; takes the flags of run"],
    ...COMMANDS.map((command) => [fullNameOf(command), command.summary] as const),
  ]);
  const width = Math.max(...summaries.keys().map((name) => name.length));
  return Object.entries(COMMAND_GROUPS).map(([task, names]) => {
    const rows = names.map((name) => `  ${name.padEnd(width)}  ${summaries.get(name)}`);
    return `${task}:\n${rows.join("\n")}`;
  }).join("\n\n");
}

/** Help of the program: all commands, and the flags of `run`. */
export function programHelp(): string {
  return `Moves data between files, databases, Kafka and HTTP APIs: as one job, or as pipelines on a cluster.
Its nodes are also the control plane of your own services, with a registry and checkpoints.

Usage:
  ${PROGRAM} [run] --node-id N [flags]
  ${PROGRAM} COMMAND [arguments] [flags]

${formatCommandGroups()}

Flags of run:
${flagsHelp()}

Examples:
  # Load a file into a database
  ${PROGRAM} copy orders.csv shop.db

  # Run a single node
  ${PROGRAM} run --node-id 1

  # Show the status of the cluster
  ${PROGRAM} status

${formatTopics(FIRST_TOPICS)}

Use "${PROGRAM} COMMAND --help" for details of a command.
`;
}
