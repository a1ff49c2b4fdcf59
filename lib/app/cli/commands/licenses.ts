import { NOTICES_FILE, PACKAGE_DIR } from "../../../base/mod.ts";
import type { Invocation } from "../command.ts";
import { CommandError, EXIT } from "../errors.ts";
import type { Io } from "../io.ts";

export function run(_: Invocation, io: Io): number {
  const notices = io.readFile(`${PACKAGE_DIR}/${NOTICES_FILE}`);
  if (notices === undefined) {
    throw new CommandError(`${NOTICES_FILE} does not exist; "deno task bundle" writes it`);
  }
  io.out(notices);
  return EXIT.ok;
}
