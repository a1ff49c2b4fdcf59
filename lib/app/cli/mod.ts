/**
 * cli: the subcommands for operators. They call the public gRPC API like any other client; only
 * `doctor` reads a data directory.
 *
 * A command that makes one call is a row of `lib/api/table`. For another one, write
 * `commands/NAME.ts` and an entry in `command_table.ts`.
 */
export { commandLine } from "./command_line.ts";
export { EXIT } from "./errors.ts";
export { versionText } from "./command.ts";
export { programHelp } from "./help.ts";
export type { Io, VersionInfo } from "./io.ts";
export { selectProgram } from "./program.ts";
export { prepareQuickstart } from "./starters/quickstart.ts";
export { runCommand } from "./run.ts";
export { decodeInput, isStdin, readStdinText } from "./standard_streams.ts";
