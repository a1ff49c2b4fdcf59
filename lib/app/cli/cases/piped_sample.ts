import { join } from "../../../base/paths/mod.ts";
import { concatBytes, encodingOfMark, messageOf } from "../../../base/mod.ts";
import { TEMPORARY_VARIABLE } from "../../../base/system.ts";
import { CommandError } from "../errors.ts";
import { readStdinChunks, STDIN_NAME } from "../standard_streams.ts";

const HEAD_BYTES = 1_024;

/** Calls `use` with a temporary file that has standard input, and whose name tells JSON from CSV. */
export async function withPipedSample<T>(use: (path: string) => Promise<T>): Promise<T> {
  const bytes = concatBytes([...readStdinChunks()]);
  const [first] = new TextDecoder(encodingOfMark(bytes)).decode(bytes.subarray(0, HEAD_BYTES))
    .trimStart();
  const extension = first === "{" ? "jsonl" : first === "[" ? "json" : "csv";
  const folder = await Deno.makeTempDir().catch(cannotKeep);
  try {
    const path = join(folder, `stdin.${extension}`);
    await Deno.writeFile(path, bytes).catch(cannotKeep);
    return await use(path);
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}

function cannotKeep(error: unknown): never {
  const remedy = `set ${TEMPORARY_VARIABLE} to a writable folder`;
  throw new CommandError(`cannot keep ${STDIN_NAME} in a file: ${messageOf(error)}; ${remedy}`);
}
