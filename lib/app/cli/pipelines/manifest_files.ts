import { join, matchKey } from "../../../base/paths/mod.ts";
import { decodeText, MANIFEST_LIMITS, messageOf } from "../../../base/mod.ts";
import type { ManifestError, ManifestFile } from "../../../model/manifest/mod.ts";
import { CommandError } from "../errors.ts";
import { isStdin, STDIN_NAME } from "../standard_streams.ts";

const MANIFEST_NAME = /\.ya?ml$/;

/**
 * Reads files, and the .yaml and .yml files in directories, recursively and sorted by name. A file
 * that cannot be read is one of the errors. Throws CommandError if a path does not exist, or if there are
 * too many files.
 */
export function readManifestFiles(
  paths: readonly string[],
): { readonly files: readonly ManifestFile[]; readonly errors: readonly ManifestError[] } {
  const filePaths = new Set<string>();
  for (const path of paths) {
    const previousCount = filePaths.size;
    if (!isStdin(path) && attempt(path, () => Deno.statSync(path)).isDirectory) {
      collectFiles(path, filePaths, 0);
      if (filePaths.size === previousCount) {
        throw new CommandError(`${path}: no .yaml or .yml files in this directory`);
      }
    } else {
      addFile(filePaths, path);
    }
  }
  const files: ManifestFile[] = [];
  const { totalBytes } = MANIFEST_LIMITS;
  const errors: ManifestError[] = [];
  let byteCount = 0;
  for (const path of filePaths) {
    const name = isStdin(path) ? STDIN_NAME : path;
    try {
      const file = isStdin(path) ? readStdin() : readFile(path);
      byteCount += file.byteCount;
      files.push({ name, content: file.content });
    } catch (error) {
      if (!(error instanceof CommandError)) throw error;
      errors.push({ file: name, line: 0, path: "", message: error.message.slice(name.length + 2) });
    }
    if (byteCount > totalBytes) {
      throw new CommandError(`${name}: exceeds the limit of ${totalBytes} bytes for all files`);
    }
  }
  return { files, errors };
}

function collectFiles(directory: string, filePaths: Set<string>, depth: number): void {
  if (depth > MANIFEST_LIMITS.depth) {
    throw new CommandError(`${directory}: directories are nested too deeply`);
  }
  const entries = attempt(directory, () => [...Deno.readDirSync(directory)])
    .filter(({ name }) => !name.startsWith("."))
    .sort((a, b) => a.name < b.name ? -1 : 1);
  const isDirectory = (entry: Deno.DirEntry) =>
    entry.isDirectory ||
    // Kubernetes mounts the files of a ConfigMap as symbolic links.
    (entry.isSymlink &&
      attempt(entry.name, () => Deno.statSync(join(directory, entry.name)).isDirectory));
  for (const entry of entries) {
    if (MANIFEST_NAME.test(matchKey(entry.name)) && !isDirectory(entry)) {
      addFile(filePaths, join(directory, entry.name));
    }
  }
  for (const entry of entries) {
    // Links to directories are not followed, since they can form a cycle.
    if (entry.isDirectory) collectFiles(join(directory, entry.name), filePaths, depth + 1);
  }
}

function addFile(filePaths: Set<string>, path: string): void {
  filePaths.add(path);
  if (filePaths.size > MANIFEST_LIMITS.files) {
    throw new CommandError(`exceeds the limit of ${MANIFEST_LIMITS.files} manifest files`);
  }
}

type Content = { readonly content: string; readonly byteCount: number };

function readFile(path: string): Content {
  using file = attempt(path, () => Deno.openSync(path));
  return readContent(path, file);
}

function readStdin(): Content {
  const content = readContent(STDIN_NAME, Deno.stdin);
  if (content.byteCount > 0) return content;
  throw new CommandError(`${STDIN_NAME}: is empty; docker and kubectl pass it on only with -i`);
}

/** Stops reading at the limit. The size in the file system is not reliable, for example for devices. */
function readContent(path: string, file: Pick<Deno.FsFile, "readSync">): Content {
  const { fileBytes } = MANIFEST_LIMITS;
  const buffer = new Uint8Array(fileBytes + 1);
  let byteCount = 0;
  while (byteCount < buffer.length) {
    const readCount = attempt(path, () => file.readSync(buffer.subarray(byteCount)));
    if (readCount === null) break;
    byteCount += readCount;
  }
  if (byteCount > fileBytes) {
    throw new CommandError(`${path}: exceeds the limit of ${fileBytes} bytes`);
  }
  try {
    return { content: decodeText(buffer.subarray(0, byteCount)), byteCount };
  } catch (error) {
    throw new CommandError(`${path}: ${messageOf(error)}; save it in the encoding UTF-8`);
  }
}

function attempt<T>(path: string, operation: () => T): T {
  try {
    return operation();
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) {
      throw new CommandError(`${path}: no such file or directory`);
    }
    if (!(error instanceof Error) || error instanceof Deno.errors.NotCapable) throw error;
    throw new CommandError(`${path}: cannot be read: ${error.message}`);
  }
}
