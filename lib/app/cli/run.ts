import { ConveyorError, messageOf } from "../../base/mod.ts";
import { parseArguments } from "./arguments.ts";
import type { CliCommand } from "./command.ts";
import { readConnection } from "./connection.ts";
import { CommandError, EXIT, UsageError } from "./errors.ts";
import { escapeControlCharacters } from "./output/format.ts";
import { commandHelp } from "./help.ts";
import type { Io } from "./io.ts";

/** Runs a subcommand and returns the exit code. Throws only for bugs. */
export async function runCommand(
  command: CliCommand,
  args: readonly string[],
  io: Io,
): Promise<number> {
  try {
    const invocation = parseArguments(command, args, io.env);
    if (invocation.help) {
      io.out(commandHelp(command));
      return EXIT.ok;
    }
    const { run } = await command.load();
    if (!command.flags.includes("server")) return await run(invocation, io);
    const connected = { ...io, connection: readConnection(invocation.flagValues, io) };
    try {
      return await run(invocation, connected);
    } catch (error) {
      const name = findUnknownPipeline(error, invocation.args);
      if (name === undefined) throw error;
      const { explainJobName } = await import("./runs/name_of_job.ts");
      throw await explainJobName(name, command, invocation, connected) ?? error;
    }
  } catch (thrown) {
    const error = explainSpecialFile(thrown);
    const isExpected = error instanceof UsageError || error instanceof CommandError ||
      error instanceof ConveyorError;
    if (!isExpected) throw error;
    io.err(`${error.message.split("\n").map(escapeControlCharacters).join("\n")}\n`);
    return error instanceof UsageError ? EXIT.usage : EXIT.failure;
  }
}

/** Returns the argument that an error names as a pipeline that does not exist. */
function findUnknownPipeline(error: unknown, args: readonly string[]): string | undefined {
  const message = messageOf(error);
  return args.find((arg) => message.includes(`pipeline ${JSON.stringify(arg)} not found`));
}

/** The runtime keeps most of /dev and /proc from the program. */
function explainSpecialFile(error: unknown): unknown {
  if (!(error instanceof Deno.errors.NotCapable)) return error;
  const [, path] = /^Requires all access to "(.*)"/.exec(error.message) ?? [];
  if (path === undefined) return error;
  return new CommandError(`cannot use ${path}: not a regular file; give the path of a file`);
}
