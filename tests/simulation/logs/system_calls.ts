/** Leads the system calls of the source to a `Folder`, so that writers can act between any two of them. */
import { all, patchValue } from "../mutants/mutant.ts";
import type { Folder } from "./folder.ts";

export type CallHooks = {
  /** Runs before each call. */
  readonly onCall: () => void;
  /** The time that an asynchronous call takes. */
  readonly wait: () => Promise<void> | undefined;
  readonly onHandles: (change: 1 | -1) => void;
};

/** Returns a function that restores the calls. */
export function interceptCalls(folder: Folder, hooks: CallHooks): () => void {
  const nameOf = (path: string): string => path.slice(folder.path.length + 1);
  const now = <T>(call: () => T): T => {
    hooks.onCall();
    return call();
  };
  const later = async <T>(call: () => T): Promise<T> => {
    await hooks.wait();
    return now(call);
  };
  const open = (path: string): Partial<Deno.FsFile> => {
    const file = folder.open(nameOf(path));
    let isClosed = false;
    const whileOpen = <T>(call: () => T) => (): T => {
      if (isClosed) throw new Deno.errors.BadResource(path);
      return call();
    };
    hooks.onHandles(1);
    return {
      stat: () => later(whileOpen(() => file.statSync())),
      statSync: () => now(whileOpen(() => file.statSync())),
      seekSync: (offset, mode) => whileOpen(() => file.seekSync(offset, mode))(),
      read: (into) => later(whileOpen(() => file.readSync(into))),
      close: whileOpen(() => {
        isClosed = true;
        hooks.onHandles(-1);
        file.close();
      }),
    };
  };
  const list = (): Deno.DirEntry[] =>
    folder.names().map((name) => ({ name, isFile: true, isDirectory: false, isSymlink: false }));
  const stat = (path: string) => later(() => folder.stat(nameOf(path)));
  return all(
    patchValue(Deno, "stat", stat),
    patchValue(Deno, "lstat", stat),
    patchValue(Deno, "statSync", (path: string) => now(() => folder.stat(nameOf(path)))),
    patchValue(Deno, "open", (path: string) => later(() => open(path))),
    patchValue(Deno, "readDirSync", () => now(list)),
    patchValue(Deno, "readDir", async function* () {
      yield* await later(list);
    }),
  );
}
