import type { Io } from "../io.ts";
import { toWriteError } from "./output_file.ts";

/** Prints text that users may redirect to a file, so a failed write is an error. */
export async function printDocument(io: Io, text: string): Promise<void> {
  await io.outBytes(new TextEncoder().encode(text)).catch((error: unknown) => {
    // The reader of a pipe, such as `head`, has seen enough.
    if (!(error instanceof Deno.errors.BrokenPipe)) throw toWriteError("standard output", error);
  });
}
