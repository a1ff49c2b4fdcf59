// Writes the reference of commands into docs/commands.md. `deno task fix` runs it.

import { fromFileUrl } from "@std/path";
import { type CliCommand, PROGRAM } from "../../lib/app/cli/command.ts";
import { COMMANDS } from "../../lib/app/cli/command_table.ts";
import { CONNECTION_FLAGS } from "../../lib/app/cli/flags.ts";
import { flagRow, usageOf } from "../../lib/app/cli/help.ts";
import { markdownTable, replaceSection } from "./markdown.ts";

export const COMMANDS_PAGE = "docs/commands.md";

/** A flag that this many commands have with one meaning is described once. */
const MIN_COMMANDS_OF_SHARED_FLAG = 2;

const SHARED_ROWS = [
  ...Map.groupBy(COMMANDS.flatMap(flagRowsOf), (row) => row.join()).values(),
].flatMap((rows) => rows.length < MIN_COMMANDS_OF_SHARED_FLAG ? [] : rows.slice(0, 1));

/** The guides with examples of a command. Its own examples are only in its help. */
const GUIDES: Readonly<Record<string, string>> = {
  init: "testing.md",
  new: "services.md#write-one",
  apply: "pipelines.md",
  validate: "pipelines.md",
  schema: "testing.md#completion-in-your-editor",
  test: "testing.md",
  copy: "copy-reference.md",
  once: "once.md",
  call: "control-plane.md",
  register: "register.md",
  run: "jobs.md",
  pause: "pipelines.md#editing-a-pipeline",
  resume: "pipelines.md#editing-a-pipeline",
  dismiss: "alerts.md",
  reread: "mirror.md#reading-a-table-again",
  verify: "mirror.md#verifying",
  cutover: "move.md#cutting-over",
  tap: "troubleshooting.md#watch-records-pass",
  peek: "troubleshooting.md#watch-records-pass",
  dead: "troubleshooting.md#correct-dead-letters",
  cluster: "cluster.md",
  token: "security.md#tokens-and-roles",
  backup: "backup.md#save-a-cluster",
  restore: "backup.md#restore-a-cluster",
  refill: "cluster.md#a-node-with-a-bad-disk",
  certs: "security.md#a-secure-node",
  health: "metrics.md",
};

/** The guides of these commands say what their descriptions do. */
const EXPLAINED_IN_GUIDE: readonly string[] = [
  "new",
  "validate",
  "schema",
  "test",
  "copy",
  "once",
  "register",
  "run",
  "pause",
  "dismiss",
  "reread",
  "cutover",
  "tap",
  "peek",
  "cluster",
  "token",
  "backup",
  "restore",
  "refill",
  "certs",
  "health",
];

/** Returns the page with the current commands. */
export function updateCommandsPage(page: string): string {
  const sections = {
    overview: COMMANDS.map(({ name }) => `[\`${name}\`](#${name})`).toSorted().join(", "),
    connection: flagTable((["server", ...CONNECTION_FLAGS] as const).map((name) => flagRow(name))),
    shared: flagTable(SHARED_ROWS),
    commands: COMMANDS.map(sectionOf).join("\n\n"),
  };
  return Object.entries(sections).reduce(
    (text, [name, it]) => replaceSection(text, name, it),
    page,
  );
}

function sectionOf(command: CliCommand): string {
  const { name, summary } = command;
  const description = EXPLAINED_IN_GUIDE.includes(name) ? "" : command.description ?? "";
  const usage = usageOf(command).replace(`${PROGRAM} `, "").replace(" [flags]", "");
  const { own = [], shared = [] } = Object.groupBy(
    flagRowsOf(command),
    (row) => SHARED_ROWS.some((it) => it.join() === row.join()) ? "shared" : "own",
  );
  const sharedNames = shared.map(([flag]) => `\`${flag.match(/--\S+/)}\``).join(", ");
  const choices = command.arguments.flatMap(({ name, choices = [] }) =>
    choices.length < 2 || choices.every((it) => description.includes(`\n  ${it} `))
      ? []
      : `\`${name}\` is one of ${choices.map((it) => `\`${it}\``).join(", ")}.`
  );
  return [
    `## ${name}`,
    ...usage === name ? [] : [`\`${usage}\``],
    `${escape(summary)}.`,
    ...paragraphsOf(description),
    ...exitCodesOf(command),
    ...choices,
    ...own.length === 0 ? [] : [flagTable(own)],
    ...shared.length === 0 ? [] : [`[Shared flags](#shared-flags): ${sharedNames}`],
    ...name in GUIDES ? [`[Guide](${GUIDES[name]})`] : [],
  ].join("\n\n");
}

/** Codes that several commands have are listed for the last of them. */
function exitCodesOf({ name, exitCodes }: CliCommand): string[] {
  if (exitCodes === undefined) return [];
  const last = COMMANDS.findLast((it) => it.exitCodes === exitCodes)?.name;
  return last === name
    ? paragraphsOf(`Exit codes:\n${exitCodes}`)
    : [`The exit codes are those of [\`${last}\`](#${last}).`];
}

/** Indented lines keep their layout. */
function paragraphsOf(text: string): string[] {
  return text.split(/((?:^ {2}.*\n?)+)|\n\n/m).filter((part) => part?.trim()).map((part) =>
    part.startsWith("  ")
      ? `\`\`\`text\n${part.trimEnd().replaceAll(/^ {2}/gm, "")}\n\`\`\``
      : escape(part.trim())
  );
}

function flagRowsOf(command: CliCommand): [string, string][] {
  return [...new Set(command.flags)].filter((name) => name !== "server").map((name) =>
    flagRow(name, command)
  );
}

function flagTable(rows: readonly [string, string][]): string {
  return markdownTable(
    ["Flag", "Meaning"],
    rows.map(([flag, help]) => [`\`${flag.trim()}\``, escape(help)]),
  );
}

/** Help is plain text. */
function escape(text: string): string {
  return text.replaceAll(/[*<]/g, "\\$&");
}

if (import.meta.main) {
  Deno.chdir(fromFileUrl(new URL("../..", import.meta.url)));
  Deno.writeTextFileSync(COMMANDS_PAGE, updateCommandsPage(Deno.readTextFileSync(COMMANDS_PAGE)));
}
