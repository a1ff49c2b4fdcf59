import { dirname } from "../../../base/paths/mod.ts";
import { PRIVATE_FILE_MODE } from "../../../base/private_files/mod.ts";

const NEW_FILE: Deno.OpenOptions = {
  write: true,
  create: true,
  truncate: true,
  mode: PRIVATE_FILE_MODE,
};

/**
 * Replaces the file at `path` atomically: after a crash it contains either the old or the new
 * content.
 */
export function replaceFile(path: string, content: string): void {
  const temporary = `${path}.new`;
  const file = Deno.openSync(temporary, NEW_FILE);
  try {
    const bytes = new TextEncoder().encode(content);
    for (let at = 0; at < bytes.length;) at += file.writeSync(bytes.subarray(at));
    file.syncSync();
  } finally {
    file.close();
  }
  Deno.renameSync(temporary, path);
  syncDirectory(dirname(path));
}

/** The same without blocking the process. Calls for one file must not overlap. */
export async function replaceFileInBackground(path: string, content: string): Promise<void> {
  const temporary = `${path}.new`;
  const file = await Deno.open(temporary, NEW_FILE);
  try {
    const bytes = new TextEncoder().encode(content);
    for (let at = 0; at < bytes.length;) at += await file.write(bytes.subarray(at));
    await file.sync();
  } finally {
    file.close();
  }
  await Deno.rename(temporary, path);
  await flushDirectory(dirname(path));
}

/** Does what `syncDirectory` does, without blocking the process. */
export async function flushDirectory(path: string): Promise<void> {
  if (Deno.build.os === "windows") return;
  const directory = await Deno.open(path, { read: true });
  await directory.sync().finally(() => directory.close());
}

/** Makes created or renamed files in a directory survive a power failure. */
export function syncDirectory(path: string): void {
  if (Deno.build.os === "windows") return; // Directories cannot be opened there.
  const directory = Deno.openSync(path, { read: true });
  try {
    directory.syncSync();
  } finally {
    directory.close();
  }
}
