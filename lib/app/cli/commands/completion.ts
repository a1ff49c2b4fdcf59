import { listTopics } from "../../../api/manual/mod.ts";
import { FLAGS } from "../../../base/config/mod.ts";
import {
  type Argument,
  type CliCommand,
  type CommandHandler,
  flagsOf,
  PROGRAM,
  type SHELLS,
} from "../command.ts";
import { EXIT } from "../errors.ts";
import { COMMAND_FLAGS, type CommandFlag } from "../flags.ts";

export type Shell = typeof SHELLS[number];

type Commands = readonly CliCommand[];

export function createHandler(table: Commands): { run: CommandHandler } {
  return {
    run({ args: [shell] }, io) {
      // Parsing has checked the shell.
      io.out(completionScript(shell as Shell, table));
      return EXIT.ok;
    },
  };
}

export function completionScript(shell: Shell, commands: Commands): string {
  const table = withHelpTopics(commands);
  switch (shell) {
    case "bash":
      return bashScript(table);
    case "zsh":
      return zshScript(table);
    case "fish":
      return fishScript(table);
  }
}

const RUN_FLAGS = FLAGS.map(({ name }) => `--${name}`);
const FUNCTION_NAME = `_${PROGRAM.replaceAll("-", "_")}`;

function listNames(table: Commands): string[] {
  return ["quickstart", ...table.map(({ name }) => name)];
}

/** The declaration of `help` has no choices, since every start loads it. */
function withHelpTopics(table: Commands): Commands {
  const choices = [...listNames(table), ...listTopics().map(({ name }) => name)];
  const topic: Argument = { name: "TOPIC", isRequired: false, choices };
  return table.map((it) => it.name === "help" ? { ...it, arguments: [topic] } : it);
}

function summaryOf({ name, summary }: CliCommand): string {
  return name === "run" ? "Run a node, or a job" : summary;
}

function commandFlags(command: CliCommand): CommandFlag[] {
  return flagsOf(command).map((name) => COMMAND_FLAGS[name]);
}

function notationsOf(flag: CommandFlag): string[] {
  return [`--${flag.name}`, ...(flag.short === undefined ? [] : [`-${flag.short}`])];
}

function isPath({ value }: CommandFlag): boolean {
  return value === "PATH" || value === "FILE" || value === "DIR";
}

function choicesOf(argument: Argument | undefined): readonly string[] {
  return argument?.choices ?? [];
}

function bashScript(table: Commands): string {
  const flagValues = Object.values<CommandFlag>(COMMAND_FLAGS).flatMap((flag) => {
    if (flag.value === undefined) return [];
    const completion = flag.choices === undefined
      ? isPath(flag) ? 'COMPREPLY=($(compgen -f -- "$current"))' : "COMPREPLY=()"
      : `COMPREPLY=($(compgen -W "${flag.choices.join(" ")}" -- "$current"))`;
    return [`    ${notationsOf(flag).join("|")}) ${completion}; return ;;`];
  });
  const commandWords = table.map((command) => {
    const choices = choicesOf(command.arguments[0]);
    const flags = commandFlags(command).map(({ name }) => `--${name}`);
    if (command.name === "run") flags.push(...RUN_FLAGS);
    return `    ${command.name}) words="${[...choices, ...flags].join(" ")}" ;;`;
  });
  return `# bash completion for ${PROGRAM}
${FUNCTION_NAME}() {
  local current="\${COMP_WORDS[COMP_CWORD]}" previous="\${COMP_WORDS[COMP_CWORD-1]}" words
  COMPREPLY=()
  case "$previous" in
${flagValues.join("\n")}
  esac
  if [ "$COMP_CWORD" -eq 1 ]; then
    COMPREPLY=($(compgen -W "${[...listNames(table), ...RUN_FLAGS].join(" ")}" -- "$current"))
    return
  fi
  case "\${COMP_WORDS[1]}" in
${commandWords.join("\n")}
    *) words="${RUN_FLAGS.join(" ")}" ;;
  esac
  COMPREPLY=($(compgen -W "$words" -- "$current"))
}
complete -o default -F ${FUNCTION_NAME} ${PROGRAM}
`;
}

function zshScript(table: Commands): string {
  const quoted = (text: string) => text.replaceAll("'", "'\\''").replaceAll(/[[\]:]/g, "\\$&");
  const commands = table.map((it) => `'${it.name}:${quoted(summaryOf(it))}'`);
  const flagSpecs = (one: CommandFlag) => {
    const action = one.value === undefined
      ? ""
      : `:${one.name}:${one.choices ? `(${one.choices.join(" ")})` : isPath(one) ? "_files" : ""}`;
    const repeated = one.isRepeatable ? "*" : "";
    return notationsOf(one).map((name) => `'${repeated}${name}[${quoted(one.help)}]${action}'`);
  };
  const cases = table.map((command) => {
    const words = command.arguments.map((argument, i) => {
      const position = argument.isRepeated ? "*" : String(i + 1);
      return `'${position}:${argument.name}:(${choicesOf(argument).join(" ")})'`;
    });
    if (command.name === "run") words.push(...RUN_FLAGS.map((flag) => `'${flag}'`));
    return `    ${command.name}) _arguments ${
      [...words, ...commandFlags(command).flatMap(flagSpecs)].join(" ")
    } ;;`;
  });
  return `#compdef ${PROGRAM}
${FUNCTION_NAME}() {
  local -a commands
  commands=(${commands.join(" ")})
  if (( CURRENT == 2 )); then
    _describe command commands
    compadd -- ${RUN_FLAGS.join(" ")}
    return
  fi
  local command="\${words[2]}"
  shift words
  (( CURRENT-- ))
  case "$command" in
${cases.join("\n")}
    *) compadd -- ${RUN_FLAGS.join(" ")} ;;
  esac
}
if [ "$funcstack[1]" = "_${PROGRAM}" ]; then
  ${FUNCTION_NAME} "$@"
else
  compdef ${FUNCTION_NAME} ${PROGRAM}
fi
`;
}

function fishScript(table: Commands): string {
  const quoted = (text: string) => `'${text.replaceAll("\\", "\\\\").replaceAll("'", "\\'")}'`;
  const onFirstArgument = `complete -c ${PROGRAM} -n __fish_use_subcommand`;
  const commands = [
    ...table.map((it) => `${onFirstArgument} -f -a ${it.name} -d ${quoted(summaryOf(it))}`),
    ...FLAGS.map(({ name, short, value, help }) => {
      const shortOption = short === undefined ? "" : ` -s ${short}`;
      return `${onFirstArgument} -l ${name}${shortOption}${value === undefined ? "" : " -r"} -d ${
        quoted(help)
      }`;
    }),
  ];
  const commandArguments = table.flatMap((command) => {
    const onCommand = `complete -c ${PROGRAM} -n '__fish_seen_subcommand_from ${command.name}'`;
    const choices = choicesOf(command.arguments[0]);
    const words = choices.length === 0 ? [] : [`${onCommand} -f -a ${quoted(choices.join(" "))}`];
    return [
      ...words,
      ...commandFlags(command).map((flag) => `${onCommand} ${fishFlag(flag, quoted)}`),
    ];
  });
  return `# fish completion for ${PROGRAM}\n${[...commands, ...commandArguments].join("\n")}\n`;
}

function fishFlag(flag: CommandFlag, quoted: (text: string) => string): string {
  const short = flag.short === undefined ? [] : [`-s ${flag.short}`];
  const value = flag.value === undefined
    ? ["-f"]
    : flag.choices === undefined
    ? [isPath(flag) ? "-r -F" : "-x"]
    : [`-x -a ${quoted(flag.choices.join(" "))}`];
  return [`-l ${flag.name}`, ...short, ...value, `-d ${quoted(flag.help)}`].join(" ");
}
