/** Local files, for the first pass that finds the types of their columns. */
import { type FileState, OpenFile, readState } from "../../../formats/files/open_file.ts";
import type { InputFile } from "../../../formats/typing/input_tables.ts";
import type { FileAccess } from "../../../steps/step.ts";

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
