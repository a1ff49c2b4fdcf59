import { formatFlag } from "./parse_flags.ts";
import { variableOf } from "./env.ts";
import { type Flag, FLAGS } from "./flags.ts";
import { findSetting, type Setting, SETTINGS } from "./settings.ts";

const PROGRAM = "conveyor-etl-router";

const EXAMPLES = `Examples:
  # Run a single node with the default settings
  ${PROGRAM} run --node-id 1

  # Change the client address and the data directory
  ${PROGRAM} run --node-id 1 --listen-addr 0.0.0.0:9000 --data-dir /var/lib/conveyor

  # Run the first of three nodes; the others use the same flags with their own addresses
  ${PROGRAM} run --node-id 1 --listen-addr 10.0.0.1:50051 --raft-addr 10.0.0.1:50052 \\
    --peers 10.0.0.2:50052,10.0.0.3:50052

  # Set an environment variable for a setting without a flag
  CONVEYOR_CLUSTER__ELECTION_TIMEOUT_MS=1000 ${PROGRAM} run --node-id 1`;

function formatDefault({ default: value }: Setting): string {
  if (value === undefined) return "required";
  return (Array.isArray(value) ? value.join(",") : String(value)) || "none";
}

export function formatColumns(rows: readonly (readonly string[])[]): string {
  const widthOf = (column: number) => Math.max(...rows.map((row) => row[column]?.length ?? 0));
  const pad = (cell: string, i: number, row: readonly string[]) =>
    i === row.length - 1 ? cell : cell.padEnd(widthOf(i));
  return rows.map((row) => `  ${row.map(pad).join("  ")}`.trimEnd()).join("\n");
}

function flagRow(flag: Flag): string[] {
  return [formatFlag(flag), `${flag.help}${defaultSuffix(flag)}`];
}

function defaultSuffix(flag: Flag): string {
  const setting = flag.setting === undefined ? undefined : findSetting(flag.setting);
  if (!setting) return "";
  const value = formatDefault(setting);
  if (value === "none") return "";
  return value === "required" ? " (required)" : ` (default ${value})`;
}

function settingRow(setting: Setting): string[] {
  return [setting.path, formatDefault(setting), setting.allowed];
}

/** The flags of `run`, one per line. */
export function flagsHelp(): string {
  return formatColumns(FLAGS.map(flagRow));
}

/** Help of `run`. */
export function runHelp(): string {
  const example = findSetting("cluster.heartbeat_interval_ms");
  return `Run a node.

Usage:
  ${PROGRAM} [run] --node-id N [flags]
  ${PROGRAM} [run] --worker --peers HOST:PORT [flags]

${EXAMPLES}

Flags:
${flagsHelp()}

Settings in the settings file, with default and allowed values:
${formatColumns(SETTINGS.map(settingRow))}

Every setting also has an environment variable, such as ${example ? variableOf(example) : ""}.
Flags override environment variables, which override the settings file.

Manual:
  ${PROGRAM} help control-plane  A first cluster
  ${PROGRAM} help operations     Running nodes
  ${PROGRAM} help configuration  All settings
`;
}
