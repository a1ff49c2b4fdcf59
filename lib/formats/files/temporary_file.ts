/** Files without a name, which are gone with the process. Their folder is $TMPDIR by default. */
import { TEMPORARY_VARIABLE, temporaryFolder } from "../../base/system.ts";

export async function openTemporaryFile(folder: string | undefined): Promise<Deno.FsFile> {
  const path = await Deno.makeTempFile({ prefix: "spool-", ...folder && { dir: folder } })
    .catch(cannotWriteTemporary(folder));
  return await Deno.open(path, { read: true, write: true }).finally(() => Deno.remove(path));
}

/** Rethrows an error with the folder and the remedy. It keeps its class, which decides about a retry. */
export function cannotWriteTemporary(folder: string | undefined): (error: Error) => never {
  return (error) => {
    // Deno guards /sys and /proc, and advises a flag of its own.
    const reason = error instanceof Deno.errors.NotCapable
      ? "permission denied"
      : error.message.replace(/ \(os error \d+\).*/s, "").toLowerCase();
    const place = folder || temporaryFolder();
    const remedy = folder
      ? "check the permissions and the free space of the data directory"
      : `set ${TEMPORARY_VARIABLE} to a writable folder with free space`;
    error.message = `cannot write a temporary file in ${place}: ${reason}; ${remedy}`;
    throw error;
  };
}
