/** The commands that follow from the table of operations. */
import { type AnyOperation, OPERATIONS } from "../../api/table/mod.ts";
import type { CliCommand } from "./command.ts";

/** Commands with an entry in `COMMANDS`, to which a row adds a keyword. */
const SHARED: readonly string[] = ["get", "delete"];

export const OPERATION_COMMANDS: readonly CliCommand[] = OPERATIONS.flatMap((row) => {
  const { summary, command } = row;
  if (command?.kind !== "action" || SHARED.includes(command.words[0])) return [];
  const { words: [name, keyword], description, examples } = command;
  return {
    name,
    summary,
    ...(description !== undefined && { description }),
    arguments: [
      ...(keyword === undefined ? [] : [{ name: keyword, isRequired: true, choices: [keyword] }]),
      ...Object.values(command.arguments).map((name = "") => ({ name, isRequired: true })),
    ],
    flags: [
      ...Object.values(command.flags ?? {}).flatMap((flag) => flag ?? []),
      "output",
      "server",
    ],
    examples,
    load: async () => {
      const { runDeclared } = await import("./commands/operation.ts");
      return { run: (invocation, io) => runDeclared(row, invocation, io) };
    },
  };
});

export function findOperation(name: string, keyword: string): AnyOperation | undefined {
  return OPERATIONS.find(({ command }) =>
    command?.words[0] === name && command.words[1] === keyword
  );
}

export function subcommandsOf(name: string): NonNullable<AnyOperation["command"]>[] {
  return OPERATIONS.flatMap(({ command }) => command?.words[0] === name ? [command] : []);
}

export function keywordsOf(name: string): string[] {
  return subcommandsOf(name).flatMap(({ words }) => words[1] ?? []);
}

export function examplesOf(name: string): CliCommand["examples"] {
  return subcommandsOf(name).flatMap((command) =>
    command.kind === "action" ? command.examples : []
  );
}
