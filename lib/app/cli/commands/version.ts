import type { Invocation } from "../command.ts";
import { EXIT } from "../errors.ts";
import { versionText } from "../help.ts";
import type { Io } from "../io.ts";
import { printResult } from "../output.ts";

export function run(invocation: Invocation, io: Io): number {
  printResult(io, invocation, io.version, () => versionText(io.version));
  return EXIT.ok;
}
