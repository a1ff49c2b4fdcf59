import { NOTICES_FILE, PACKAGE_DIR } from "../../../base/mod.ts";
import type { Invocation } from "../command.ts";
import { CommandError, EXIT } from "../errors.ts";
import type { Io } from "../io.ts";
import { toWriteError } from "../output/output_file.ts";

export async function run(_: Invocation, io: Io): Promise<number> {
  const notices = io.readFile(`${PACKAGE_DIR}/${NOTICES_FILE}`);
  if (notices === undefined) {
    throw new CommandError(`${NOTICES_FILE} does not exist; "deno task bundle" writes it`);
  }
  await io.outBytes(new TextEncoder().encode(notices)).catch((error: unknown) => {
    // The reader of a pipe, such as `head`, has seen enough.
    if (!(error instanceof Deno.errors.BrokenPipe)) throw toWriteError("standard output", error);
  });
  return EXIT.ok;
}
