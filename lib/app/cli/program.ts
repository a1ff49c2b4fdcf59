import { closestMatch, didYouMean } from "../../base/config/mod.ts";
import { hideInArgument } from "../../base/mod.ts";
import type { CliCommand } from "./command.ts";
import { commandLine } from "./command_line.ts";
import { COMMANDS, findCommand, HELP } from "./command_table.ts";
import { RUN_JOB } from "./declarations/run_job_command.ts";
import { COMMAND_FLAGS } from "./flags.ts";

/** What the program does, by its first argument. */
export type Program =
  /** Run a node with these flags. */
  | { readonly kind: "node"; readonly args: readonly string[] }
  /** Run a node with example pipelines, and these flags. */
  | { readonly kind: "quickstart"; readonly args: readonly string[] }
  /** Show the help of the program. */
  | { readonly kind: "help" }
  | { readonly kind: "command"; readonly command: CliCommand; readonly args: readonly string[] }
  | { readonly kind: "unknown"; readonly message: string };

const HELP_FLAGS: readonly string[] = ["--help", "-h"];

/** Without a command, the arguments are flags of `run`. */
export function selectProgram(givenArgs: readonly string[]): Program {
  const args = withCommandFirst(givenArgs);
  const [first, ...rest] = args;
  if (first !== undefined && HELP_FLAGS.includes(first)) return { kind: "help" };
  if (first === undefined || first.startsWith("-")) return { kind: "node", args };
  if (first === "run" && isRunJob(rest)) return { kind: "command", command: RUN_JOB, args: rest };
  if (first === "run") return { kind: "node", args: rest };
  if (first === "quickstart") return { kind: "quickstart", args: rest };
  if (first === "help") return selectHelp(rest);
  const command = findCommand(first);
  return command === undefined ? unknown(first) : { kind: "command", command, args: rest };
}

function isRunJob(args: readonly string[]): boolean {
  const [first] = withCommandFirst(args);
  return first === "job" || first === "jobs";
}

/** `--server HOST:PORT get pipelines` is `get pipelines --server HOST:PORT`. */
function withCommandFirst(args: readonly string[]): readonly string[] {
  for (let i = 0; i < args.length; i++) {
    const arg = args[i] ?? "";
    if (!arg.startsWith("-")) return [arg, ...args.slice(0, i), ...args.slice(i + 1)];
    const flag = Object.values(COMMAND_FLAGS).find(({ name, short }) =>
      arg.split("=")[0] === `--${name}` || arg === `-${short}`
    );
    // Only `run` has it, and no arguments.
    if (flag === undefined) break;
    if (flag.value !== undefined && !arg.includes("=")) i++;
  }
  return args;
}

/** `help COMMAND` is `COMMAND --help`. All other arguments are for the manual. */
function selectHelp(args: readonly string[]): Program {
  const [name, word, ...rest] = args;
  // The word to search for can be a flag, as in `help --search --replace`.
  if (name === "--search" && word !== undefined) {
    return { kind: "command", command: HELP, args: [`--search=${word}`, ...rest] };
  }
  if (args.some((arg) => arg.startsWith("--search"))) {
    return { kind: "command", command: HELP, args };
  }
  if (name === undefined) return { kind: "help" };
  if (name === "run" && word === "job") {
    return { kind: "command", command: RUN_JOB, args: ["--help"] };
  }
  if (name === "run" || name === "quickstart") return { kind: "node", args: ["--help"] };
  const command = findCommand(name);
  if (command === undefined) return { kind: "command", command: HELP, args };
  return { kind: "command", command, args: ["--help"] };
}

function unknown(name: string): Program {
  const names = ["quickstart", ...COMMANDS.map((command) => command.name)];
  const suggestion = didYouMean(closestMatch(name, names));
  const message =
    `unknown command ${JSON.stringify(hideInArgument(name).slice(0, 80))}${suggestion}\n` +
    `See "${commandLine("--help")}" for all commands.`;
  return { kind: "unknown", message };
}
