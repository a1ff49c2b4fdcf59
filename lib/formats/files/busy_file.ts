/** On Windows, a program that has a file open can keep others from changing it. Excel does, and a virus scanner briefly. */
import type { Millis, Timers } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";

/** `ERROR_SHARING_VIOLATION` and `ERROR_LOCK_VIOLATION`. On other systems these numbers are no errors of files. `node:fs` says `EBUSY`. */
const BUSY = /\(os error 3[23]\)|^EBUSY\b/;
/** A rename over an open file fails with `ERROR_ACCESS_DENIED`. Elsewhere 5 is `EIO`, which has another class. */
const DENIED_RENAME = /\(os error 5\): rename/;

const PAUSES_MS: readonly Millis[] = [10, 40, 150, 300, 500, 1_000];

/** Why the file cannot be used now; undefined for any other error. */
export function explainBusy(error: unknown): string | undefined {
  if (!(error instanceof Error)) return undefined;
  if (BUSY.test(error.message)) return "another program has the file open; close it there";
  if (error instanceof Deno.errors.PermissionDenied && DENIED_RENAME.test(error.message)) {
    return "another program has the file open, or it is read-only; close it there, or make it writable";
  }
  return undefined;
}

/** Repeats an operation for two seconds while the file is busy. */
export async function retryWhileBusy<T>(timers: Timers, operation: () => Promise<T>): Promise<T> {
  for (const pauseMs of PAUSES_MS) {
    try {
      return await operation();
    } catch (error) {
      if (explainBusy(error) === undefined) throw error;
    }
    await sleep(timers, pauseMs);
  }
  return await operation();
}

/** Throws the error that replacing the file would meet on Windows. The file stays as it is. */
export async function checkReplaceable(path: string, timers: Timers): Promise<void> {
  // Elsewhere no file is busy.
  if (Deno.build.os !== "windows") return;
  await retryWhileBusy(timers, async () => {
    try {
      // The first fails for a read-only file, the second while a program has the file open only to read it.
      (await Deno.open(path, { write: true })).close();
      await Deno.rename(path, path);
    } catch (error) {
      if (!(error instanceof Deno.errors.NotFound)) throw error;
    }
  });
}
