/** Local files and standard input, for the first pass that finds the types of their columns. */
import { Buffer } from "node:buffer";
import { STEP_LIMITS } from "../../base/mod.ts";
import { append, readFrom } from "../../steps/files/line_file.ts";
import { type FileState, OpenFile, readState } from "../../steps/files/open_file.ts";
import type { StandardInput } from "../../steps/files/standard_input.ts";
import { cannotWriteTemporary, openTemporaryFile } from "../../steps/files/temporary_file.ts";
import type { ReadableFile } from "../../steps/formats/input.ts";
import type { InputFile } from "../../steps/formats/typing/input_tables.ts";
import type { FileAccess } from "../../steps/step.ts";

/** Leaves out the files that do not exist. */
export async function findInputFiles(
  names: readonly string[],
  files: FileAccess,
): Promise<InputFile[]> {
  const found: InputFile[] = [];
  for (const name of names) {
    const state = await readState(name);
    if (state === undefined) continue;
    const use: InputFile["use"] = async (read) => {
      const file = await OpenFile.open(await files.resolve(name));
      if (file !== undefined) await read(file).finally(() => file.release());
    };
    found.push({ name, version: versionOf(state), use });
  }
  return found;
}

function versionOf({ inode, size, modifiedMs }: FileState): string {
  return `${inode} ${size} ${modifiedMs}`;
}

/** Copies all of the input to a file without a name, which is gone with the process. */
export async function spoolInput(
  input: StandardInput,
  folder: string | undefined,
): Promise<ReadableFile & Disposable> {
  const file = await openTemporaryFile(folder);
  let size = 0;
  try {
    input.isForwardOnly = true;
    while (input.state === "open" || size < input.size) {
      await input.waitForMore(size);
      const bytes = await input.read(size, STEP_LIMITS.pushBytes);
      await append(file, bytes).catch(cannotWriteTemporary(folder));
      size += bytes.length;
    }
  } catch (error) {
    file.close();
    throw error;
  }
  return {
    async read(at, count) {
      const bytes = await readFrom(file, at, Math.max(0, Math.min(count, size - at)));
      return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    },
    readSize: () => Promise.resolve(size),
    [Symbol.dispose]: () => file.close(),
  };
}
