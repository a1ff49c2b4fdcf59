// Imitates Windows, where a lock keeps all other handles from reading the file. Wine allows that.

import { basename } from "@std/path";

function refuse(): never {
  throw new Error("another process has locked a portion of the file. (os error 33)");
}

/** Until it is disposed of, the file `lock` of a data directory can be neither read nor copied. */
export function forbidReadingLocks(): Disposable {
  const { copyFile, openSync } = Deno;
  const isLock = (path: string | URL): boolean => basename(String(path)) === "lock";
  Deno.copyFile = async (from, to) => isLock(from) ? refuse() : await copyFile(from, to);
  Deno.openSync = (path, options) => {
    const file = openSync(path, options);
    return isLock(path) ? Object.assign(file, { read: refuse, readSync: refuse }) : file;
  };
  return { [Symbol.dispose]: () => void Object.assign(Deno, { copyFile, openSync }) };
}
