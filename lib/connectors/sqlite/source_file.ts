/** The database that a source reads. */
import type { Reading } from "../../databases/tables/snapshot.ts";
import { PermanentError } from "../../steps/step.ts";
import { isFile, openReadOnly, type ReadOnlyFile } from "./read_only_file.ts";

export async function openSourceFile(name: string, { context }: Reading): Promise<ReadOnlyFile> {
  const path = await context.files.resolve(name, "database");
  if (!isFile(path)) throw new PermanentError(`there is no file ${name}`);
  return await openReadOnly(path);
}
