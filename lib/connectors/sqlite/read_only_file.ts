/** Opens a database for reading, and leaves its folder as it was. */
import { toFileUrl } from "../../base/paths/mod.ts";
import type { DatabaseSync } from "node:sqlite";
import { sleep } from "../../base/wait.ts";
import { PermanentError, type StepContext } from "../../steps/step.ts";
import { isBusy } from "./errors.ts";

export type ReadOnlyFile = Disposable & {
  readonly database: DatabaseSync;
  /** Call after the last read. Throws PermanentError if no lock has kept a writer out. */
  checkUnchanged(): void;
  /** Whether a transaction is writing. Only the right to write to the file can show that. */
  hasWriter(): boolean;
};

/** Other clients accept a string in double quotes, so views have them. */
const OPTIONS = { readOnly: true, timeout: 0, enableDoubleQuotedStringLiterals: true };
const BUSY_PAUSE_MS = 20;
const FIRST_READ = "select count(*) from sqlite_schema";

/** `path` is absolute. */
export async function openReadOnly(path: string): Promise<ReadOnlyFile> {
  // Loaded when it is needed: a node without such a step saves the memory.
  const { DatabaseSync } = await import("node:sqlite");
  const hadLog = isFile(`${path}-wal`);
  const database = new DatabaseSync(path, OPTIONS);
  const problem = findProblem(database);
  if (problem === undefined) {
    const close = (): void => {
      database.close();
      if (!hadLog) removeLog(path, DatabaseSync);
    };
    const hasWriter = (): boolean => isLocked(path, DatabaseSync);
    return { database, checkUnchanged() {}, hasWriter, [Symbol.dispose]: close };
  }
  database.close();
  const leftover = ["-journal", "-wal"].find((suffix) => sizeOf(path + suffix) > 0);
  if (leftover !== undefined) {
    throw new PermanentError(
      `${path} cannot be read until the changes in ${path}${leftover} are recovered (${problem}); ` +
        "open it once with a client that may write to it and its folder, or do that with a copy of both files",
    );
  }
  // WAL mode needs two more files, which a read-only folder cannot get. Without a log, the file has all rows.
  const version = versionOf(path);
  const immutable = new DatabaseSync(`${toFileUrl(path)}?immutable=1`, OPTIONS);
  const checkUnchanged = (): void => {
    if (versionOf(path) === version) return;
    throw new PermanentError(
      `${path} was written while it was read without a lock; run the job again`,
    );
  };
  return {
    database: immutable,
    checkUnchanged,
    hasWriter: () => false,
    [Symbol.dispose]: () => immutable.close(),
  };
}

/** Without WAL, a writer locks readers out while it commits. */
export async function beginReading(
  database: DatabaseSync,
  context: StepContext,
  signal: AbortSignal,
): Promise<void> {
  database.exec("begin");
  for (;;) {
    try {
      database.prepare(FIRST_READ).get();
      return context.status.report({ kind: "wait", key: "lock", text: undefined });
    } catch (error) {
      if (!isBusy(error)) throw error;
      context.status.report({
        kind: "wait",
        key: "lock",
        text: "another connection locks the database",
      });
      await sleep(context.timers, BUSY_PAUSE_MS, signal);
    }
  }
}

export function isFile(path: string): boolean {
  return statOf(path)?.isFile === true;
}

/** The message of the first read, if that needs to write. */
function findProblem(database: DatabaseSync): string | undefined {
  try {
    database.prepare(FIRST_READ).get();
    return undefined;
  } catch (error) {
    const { message } = error as Error;
    // Other errors occur again in the caller's read.
    return !isBusy(error) && /unable to open|readonly database/.test(message) ? message : undefined;
  }
}

/** Takes the lock of writers for an instant, and changes nothing. */
function isLocked(path: string, Database: typeof DatabaseSync): boolean {
  let writer: DatabaseSync | undefined;
  try {
    // Opening a file that is gone would create it.
    if (isFile(path)) writer = new Database(path, { timeout: 0 });
    // An error of `exec` would have no code. Closing ends the transaction.
    writer?.prepare("begin immediate").run();
    return false;
  } catch (error) {
    return isBusy(error);
  } finally {
    writer?.close();
  }
}

/** A read creates the files -wal and -shm. Only the last connection that may write removes them. */
function removeLog(path: string, Database: typeof DatabaseSync): void {
  if (!isFile(`${path}-wal`) || !isFile(path)) return;
  try {
    // The bundler drops a `using` whose variable is read only once.
    const writer = new Database(path, { timeout: 0 });
    try {
      writer.exec(FIRST_READ);
    } finally {
      writer.close();
    }
  } catch {
    // The two files can stay: they are empty, or another connection uses them.
  }
}

function versionOf(path: string): string {
  return `${statOf(path)?.mtime?.getTime()} ${sizeOf(path)}`;
}

function sizeOf(path: string): number {
  return statOf(path)?.size ?? 0;
}

function statOf(path: string): Deno.FileInfo | undefined {
  try {
    return Deno.statSync(path);
  } catch {
    return undefined;
  }
}
