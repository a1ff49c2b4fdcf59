/** Credentials in files, which can be replaced while a command runs. */
import { messageOf } from "../../base/mod.ts";
import { UsageError } from "./errors.ts";
import type { FlagName } from "./flags.ts";

export type FileIo = {
  readonly readFile: (path: string) => string | undefined;
  readonly err?: (text: string) => void;
};

export type FlagFile = { readonly flag: FlagName; readonly path: string | undefined };

/** `path` names the flag and the file, for messages. */
export type ReadFile = { readonly path: string; readonly content: string };

/**
 * Returns a function that reads the files again. It returns the same value until they change, and while they are
 * invalid, as in the middle of a renewal. Only the first reading throws.
 */
export function rereadFiles<T>(
  files: readonly FlagFile[],
  parse: (contents: readonly (ReadFile | undefined)[]) => T,
  io: FileIo,
): () => T {
  let contents = files.map((file) => read(file, io));
  let value = parse(contents);
  let problem: string | undefined;
  // A pipe can be read only once.
  const canReread = files.map(({ path }) => path !== undefined && isRegularFile(path));
  return () => {
    try {
      const now = files.map((file, i) => canReread[i] ? read(file, io) : contents[i]);
      if (now.some((it, i) => it?.content !== contents[i]?.content)) value = parse(now);
      contents = now;
      problem = undefined;
    } catch (error) {
      const message = messageOf(error);
      if (message !== problem) io.err?.(`warning: ${message}; using the previous content\n`);
      problem = message;
    }
    return value;
  };
}

function read({ flag, path }: FlagFile, { readFile }: FileIo): ReadFile | undefined {
  if (path === undefined) return undefined;
  const content = readFile(path);
  if (content === undefined) throw new UsageError(`--${flag}: ${path} not found`);
  return { path: `--${flag} ${path}`, content };
}

function isRegularFile(path: string): boolean {
  try {
    return Deno.statSync(path).isFile;
  } catch {
    return false;
  }
}
