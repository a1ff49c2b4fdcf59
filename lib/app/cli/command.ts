import type { Address } from "../../base/config/mod.ts";
import {
  COMMAND_FLAGS,
  type CommandFlag,
  CONNECTION_FLAGS,
  type FlagName,
  type GraphFormat,
  type Language,
  type OutputFormat,
} from "./flags.ts";
import type { Io, VersionInfo } from "./io.ts";

export const PROGRAM = "conveyor-etl-router";

/** Positional argument. */
export type Argument = {
  readonly name: string;
  readonly isRequired: boolean;
  /** Accepts any number of values. Only for the last argument. */
  readonly isRepeated?: boolean;
  readonly choices?: readonly string[];
  /** One of `choices`, which applies if the argument is left out. Only for the first argument. */
  readonly defaultChoice?: string;
  /** The argument is a program with its own flags, and so follows `--`. */
  readonly isProgram?: boolean;
  /** The argument can be a pattern of files, which a shell expands unless it is quoted. */
  readonly isPattern?: boolean;
};

/** A parsed command line. Flags that the command does not have are at their defaults. */
export type Invocation = {
  /** Positional arguments. */
  readonly args: readonly string[];
  readonly files: readonly string[];
  readonly output: OutputFormat;
  readonly format: GraphFormat;
  readonly language: Language;
  readonly servers: readonly Address[];
  readonly dryRun: boolean;
  readonly drain: boolean;
  readonly force: boolean;
  readonly committed: boolean;
  readonly watch: boolean;
  readonly intervalMs: number;
  readonly config: string | undefined;
  readonly dataDir: string | undefined;
  readonly scratch: string | undefined;
  readonly limit: number;
  readonly input: string | undefined;
  readonly reason: string | undefined;
  readonly from: string | undefined;
  readonly partition: string | undefined;
  readonly to: string | undefined;
  readonly help: boolean;
  /** Values of all flags that are present; [] for a flag without a value. */
  readonly flagValues: ReadonlyMap<FlagName, readonly string[]>;
};

/** Returns the exit code. */
export type CommandHandler = (invocation: Invocation, io: Io) => number | Promise<number>;

export type CliCommand = {
  readonly name: string;
  /** One line without a full stop. */
  readonly summary: string;
  readonly description?: string;
  readonly arguments: readonly Argument[];
  /** In addition to `--help`. */
  readonly flags: readonly FlagName[];
  /** Replaces the help of flags that mean something else for other commands. */
  readonly flagHelp?: Readonly<Partial<Record<FlagName, string>>>;
  /** Replaces the names of their values likewise. */
  readonly flagValueNames?: Readonly<Partial<Record<FlagName, string>>>;
  readonly requiredFlags?: readonly FlagName[];
  readonly examples: readonly (readonly [comment: string, commandLine: string])[];
  /** Where the manual says more: the arguments of `help`, and what they print. */
  readonly topics?: readonly (readonly [topic: string, content: string])[];
  /** Replaces the usual exit codes, as indented lines. */
  readonly exitCodes?: string;
  /** Loads the implementation, so that a command loads only the code it needs. */
  readonly load: () => Promise<{ readonly run: CommandHandler }>;
};

export const STEP_KINDS = ["transform", "sink", "source"] as const;
export const SHELLS = ["bash", "zsh", "fish"] as const;

/** The arguments `pipeline ID`. */
export const PIPELINE: Argument = { name: "pipeline", isRequired: true, choices: ["pipeline"] };
/** The keyword of a command that takes `pipeline ID` or `job ID`. */
export const PIPELINE_OR_JOB: Argument = {
  name: "KIND",
  isRequired: true,
  choices: ["pipeline", "job"],
  defaultChoice: "pipeline",
};
export const ID: Argument = { name: "ID", isRequired: true };

/** The words that select a command. `run` alone starts a node. */
export function fullNameOf({ name }: Pick<CliCommand, "name">): string {
  return name === "run" ? "run job" : name;
}

/** All flags of a command. */
export function flagsOf({ flags }: Pick<CliCommand, "flags">): readonly FlagName[] {
  return [...flags, ...(flags.includes("server") ? CONNECTION_FLAGS : []), "help"];
}

/** The flag as the command has it. */
export function flagOf(name: FlagName, command?: CliCommand): CommandFlag {
  const flag = COMMAND_FLAGS[name];
  const value = command?.flagValueNames?.[name];
  const help = command?.flagHelp?.[name] ?? flag.help;
  return value === undefined ? { ...flag, help } : { ...flag, help, value };
}

/** Output of `--version`. */
export function versionText({ version, commit }: VersionInfo): string {
  return `${PROGRAM} ${version}${commit === undefined ? "" : ` (${commit})`}`;
}
