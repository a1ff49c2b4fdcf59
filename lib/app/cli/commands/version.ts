import { type Invocation, versionText } from "../command.ts";
import { EXIT } from "../errors.ts";
import type { Io } from "../io.ts";
import { printResult } from "../output/output.ts";

export function run(invocation: Invocation, io: Io): number {
  printResult(io, invocation, io.version, () => versionText(io.version));
  return EXIT.ok;
}
