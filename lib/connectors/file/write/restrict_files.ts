import { restrictToOwner } from "../../../base/private_files/mod.ts";
import { rotatedFiles } from "../../../formats/files/line_file.ts";
import type { FileAccess } from "../../../steps/step.ts";

/** Restricts the file `name` and its rotated files to their owner, if they exist. */
export async function restrictFiles(name: string, files: FileAccess): Promise<void> {
  const path = await files.resolve(name, "write");
  restrictToOwner(path);
  for (const rotated of await rotatedFiles(path).catch(() => [])) {
    // A link can lead to a file that steps may not use.
    await files.resolve(rotated.path, "write").then(restrictToOwner, () => {});
  }
}
