/** All subcommands. Argument parsing, help and shell completion use this table. */
import { type CliCommand, PROGRAM, SHELLS } from "./command.ts";
import { AUTHORING_COMMANDS } from "./declarations/authoring_commands.ts";
import { CLUSTER_COMMANDS } from "./declarations/cluster_commands.ts";
import { FIRST_COMMANDS } from "./declarations/first_commands.ts";
import { JOB_COMMANDS } from "./declarations/job_commands.ts";
import { PIPELINE_COMMANDS } from "./declarations/pipeline_commands.ts";
import { RECORD_COMMANDS } from "./declarations/record_commands.ts";
import { DEFAULT_SEARCH_LIMIT } from "./flags.ts";

export const HELP: CliCommand = {
  name: "help",
  summary: "Read or search the manual, or show help for a command",
  description: "TOPIC is a command, a page of the manual, a built-in step, or an example file or " +
    "folder. Pages fit the width of the terminal, or $COLUMNS.",
  arguments: [
    { name: "TOPIC", isRequired: false },
    { name: "SECTION", isRequired: false, isRepeated: true },
  ],
  flags: ["search", "limit", "save"],
  flagHelp: {
    limit: `Number of sections that --search lists (default ${DEFAULT_SEARCH_LIMIT})`,
    save: "Write an example file, or the files of a folder, into DIR; overwrites nothing",
  },
  flagValueNames: { save: "DIR" },
  examples: [
    ["List the pages", "help manual"],
    ["Read a page", "help nightly-loads | less"],
    ["Show the options of a sink", "help steps/postgres sink"],
    ["Find sections", "help --search 'webhook signature'"],
    ["Print an example file", "help config/deploy/compose.yaml"],
    ["Save a folder of examples", "help config/deploy/kubernetes --save conveyor"],
  ],
  load: async () => (await import("./commands/help.ts")).createHandler(COMMANDS),
};

export const COMMANDS: readonly CliCommand[] = [
  ...FIRST_COMMANDS,
  ...AUTHORING_COMMANDS,
  ...JOB_COMMANDS,
  ...PIPELINE_COMMANDS,
  ...RECORD_COMMANDS,
  ...CLUSTER_COMMANDS,
  HELP,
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
