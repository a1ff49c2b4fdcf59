/** All subcommands, in the order of `--help`. Argument parsing, help and shell completion use this table. */
import { type CliCommand, PROGRAM, SHELLS } from "./command.ts";
import { AUTHORING_COMMANDS } from "./declarations/authoring_commands.ts";
import { CLUSTER_COMMANDS } from "./declarations/cluster_commands.ts";
import { FIRST_COMMANDS } from "./declarations/first_commands.ts";
import { JOB_COMMANDS } from "./declarations/job_commands.ts";
import { PIPELINE_COMMANDS } from "./declarations/pipeline_commands.ts";
import { RECORD_COMMANDS } from "./declarations/record_commands.ts";

export const COMMANDS: readonly CliCommand[] = [
  ...FIRST_COMMANDS,
  ...AUTHORING_COMMANDS,
  ...JOB_COMMANDS,
  ...PIPELINE_COMMANDS,
  ...RECORD_COMMANDS,
  ...CLUSTER_COMMANDS,
  {
    name: "version",
    summary: "Show the version",
    arguments: [],
    flags: ["output"],
    examples: [["Show version and commit", "version"]],
    load: () => import("./commands/version.ts"),
  },
  {
    name: "licenses",
    summary: "Print the licenses of the bundled third-party code",
    arguments: [],
    flags: [],
    examples: [["Save the notices", "licenses > NOTICES.txt"]],
    load: () => import("./commands/licenses.ts"),
  },
  {
    name: "completion",
    summary: "Generate a shell completion script",
    arguments: [{ name: "SHELL", isRequired: true, choices: SHELLS }],
    flags: [],
    examples: [
      ["Enable completion in the current bash", `source <(${PROGRAM} completion bash)`],
      [
        "Install completion for zsh",
        `${PROGRAM} completion zsh > "\${fpath[1]}/_${PROGRAM}"`,
      ],
      [
        "Install completion for fish",
        `${PROGRAM} completion fish > ~/.config/fish/completions/${PROGRAM}.fish`,
      ],
    ],
    load: async () => (await import("./commands/completion.ts")).createHandler(COMMANDS),
  },
];

export function findCommand(name: string): CliCommand | undefined {
  return COMMANDS.find((command) => command.name === name);
}
