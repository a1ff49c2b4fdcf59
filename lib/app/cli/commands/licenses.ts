import { NOTICES_FILE, PACKAGE_DIR } from "../../../base/mod.ts";
import type { Invocation } from "../command.ts";
import { CommandError, EXIT } from "../errors.ts";
import type { Io } from "../io.ts";
import { printDocument } from "../output/print_document.ts";

export async function run(_: Invocation, io: Io): Promise<number> {
  const notices = io.readFile(`${PACKAGE_DIR}/${NOTICES_FILE}`);
  if (notices === undefined) {
    throw new CommandError(`${NOTICES_FILE} does not exist; "deno task bundle" writes it`);
  }
  await printDocument(io, notices);
  return EXIT.ok;
}
