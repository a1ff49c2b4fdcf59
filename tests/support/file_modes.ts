import assert from "node:assert/strict";
import { needs } from "./needs/mod.ts";

/** Ends the test as skipped on Windows, which has no such modes. Call it last. */
export async function assertMode(path: string, mode: number): Promise<void> {
  await needs("posix-files");
  assert.equal(((await Deno.stat(path)).mode ?? 0) & 0o777, mode, path);
}
