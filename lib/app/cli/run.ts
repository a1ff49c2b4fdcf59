import { ConveyorError } from "../../base/mod.ts";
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
    return await run(invocation, { ...io, connection: readConnection(invocation.flagValues, io) });
  } catch (thrown) {
    const error = explainSpecialFile(thrown);
    const isExpected = error instanceof UsageError || error instanceof CommandError ||
      error instanceof ConveyorError;
    if (!isExpected) throw error;
    io.err(`${error.message.split("\n").map(escapeControlCharacters).join("\n")}\n`);
    return error instanceof UsageError ? EXIT.usage : EXIT.failure;
  }
}

/** The runtime keeps most of /dev and /proc from the program. */
function explainSpecialFile(error: unknown): unknown {
  if (!(error instanceof Deno.errors.NotCapable)) return error;
  const [, path] = /^Requires all access to "(.*)"/.exec(error.message) ?? [];
  if (path === undefined) return error;
  return new CommandError(`cannot use ${path}: not a regular file; give the path of a file`);
}
