/** The commands that follow from the table of operations. */
import { type AnyOperation, OPERATIONS } from "../../api/table/mod.ts";
import { type CliCommand, PIPELINE_OR_JOB } from "./command.ts";

/** Commands with an entry in `COMMANDS`, to which a row adds a keyword. */
const SHARED: readonly string[] = ["get", "delete"];

/** Replace the summaries of the rows, for the commands that have one for pipelines and one for jobs. */
const SUMMARIES: Readonly<Record<string, string>> = {
  pause: "Pause the delivery of a pipeline or of one stage, or the schedule of a job",
  resume: "Resume a paused pipeline, stage or job",
};

export const OPERATION_COMMANDS: readonly CliCommand[] = OPERATIONS.flatMap((row) => {
  const { summary, command } = row;
  if (command?.kind !== "action" || SHARED.includes(command.words[0])) return [];
  const { words: [name, keyword] } = command;
  const subcommands = subcommandsOf(name);
  if (subcommands[0] !== command) return [];
  const description = subcommands.flatMap((it) => it.description ?? []).join("\n\n");
  const ownKeyword = keyword === undefined
    ? []
    : [{ name: keyword, isRequired: true, choices: [keyword] }];
  return {
    name,
    summary: SUMMARIES[name] ?? summary,
    ...(description !== "" && { description }),
    arguments: [
      ...(subcommands.length > 1 ? [PIPELINE_OR_JOB] : ownKeyword),
      ...Object.values(command.arguments).map((name = "") => ({ name, isRequired: true })),
    ],
    flags: [
      ...new Set(
        subcommands.flatMap((it) => it.kind === "action" ? Object.values(it.flags ?? {}) : [])
          .flatMap((flag) => flag ?? []),
      ),
      "output",
      "server",
    ],
    examples: examplesOf(name),
    load: () => loadOperation(name, row),
  };
});

/** Loads a command whose first argument selects its row. `only` is the row of a command without a keyword. */
export async function loadOperation(
  name: string,
  only?: AnyOperation,
): ReturnType<CliCommand["load"]> {
  const { runDeclared } = await import("./commands/operation.ts");
  return {
    run: (invocation, io) =>
      runDeclared(findOperation(name, invocation.args[0] ?? "") ?? only!, invocation, io),
  };
}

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
