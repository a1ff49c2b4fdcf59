// Writes the reference of commands into docs/commands.md. `deno task fix` runs it.

import { fromFileUrl } from "@std/path";
import { type CliCommand, PROGRAM } from "../../lib/app/cli/command.ts";
import { COMMANDS } from "../../lib/app/cli/command_table.ts";
import { CONNECTION_FLAGS, type FlagName } from "../../lib/app/cli/flags.ts";
import { flagRow, usageOf } from "../../lib/app/cli/help.ts";
import { markdownTable, replaceSection } from "./markdown.ts";

export const COMMANDS_PAGE = "docs/commands.md";

/** Returns the page with the current commands. */
export function updateCommandsPage(page: string): string {
  const overview = COMMANDS.map(({ name, summary }) => [`[\`${name}\`](#${name})`, summary]);
  const sections = {
    overview: markdownTable(["Command", "Purpose"], overview),
    connection: flagTable(["server", ...CONNECTION_FLAGS]),
    commands: COMMANDS.map(sectionOf).join("\n\n"),
  };
  return Object.entries(sections).reduce(
    (text, [name, it]) => replaceSection(text, name, it),
    page,
  );
}

function sectionOf(command: CliCommand): string {
  const { name, summary, description, examples } = command;
  const flags = command.flags.filter((flag) => flag !== "server");
  const lines = examples.map(([comment, line]) =>
    `# ${comment}\n${line.includes(PROGRAM) ? "" : `${PROGRAM} `}${line}`
  );
  const choices = command.arguments.flatMap(({ name, choices = [] }) =>
    choices.length < 2
      ? []
      : `\`${name}\` is one of ${choices.map((it) => `\`${it}\``).join(", ")}.`
  );
  return [
    `## ${name}`,
    `\`${usageOf(command)}\``,
    `${escape(summary)}.`,
    ...paragraphsOf(description ?? ""),
    ...paragraphsOf(command.exitCodes === undefined ? "" : `Exit codes:\n${command.exitCodes}`),
    ...choices,
    ...flags.length === 0 ? [] : [flagTable(flags, command)],
    `\`\`\`sh\n${lines.join("\n")}\n\`\`\``,
  ].join("\n\n");
}

/** Indented lines keep their layout. */
function paragraphsOf(text: string): string[] {
  return text.split(/((?:^ {2}.*\n?)+)|\n\n/m).filter((part) => part?.trim()).map((part) =>
    part.startsWith("  ")
      ? `\`\`\`text\n${part.trimEnd().replaceAll(/^ {2}/gm, "")}\n\`\`\``
      : escape(part.trim())
  );
}

function flagTable(names: readonly FlagName[], command?: CliCommand): string {
  const rows = names.map((name) => flagRow(name, command))
    .map(([flag, help]) => [`\`${flag.trim()}\``, escape(help)]);
  return markdownTable(["Flag", "Meaning"], rows);
}

/** Help is plain text. */
function escape(text: string): string {
  return text.replaceAll(/[*<]/g, "\\$&");
}

if (import.meta.main) {
  Deno.chdir(fromFileUrl(new URL("../..", import.meta.url)));
  Deno.writeTextFileSync(COMMANDS_PAGE, updateCommandsPage(Deno.readTextFileSync(COMMANDS_PAGE)));
}
