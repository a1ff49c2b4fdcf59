import process from "node:process";
import type { Millis } from "../mod.ts";

let schedstat: Deno.FsFile | undefined;

/** Call before permissions are revoked, which closes `/proc`. */
export function openThreadTimes(): void {
  try {
    schedstat ??= Deno.openSync("/proc/thread-self/schedstat");
  } catch {
    // The load is then only CPU time.
  }
}

export function readThreadTimes(): { readonly cpuMs: Millis; readonly waitMs: Millis | undefined } {
  const { user, system } = process.threadCpuUsage();
  return { cpuMs: (user + system) / 1_000, waitMs: schedstat && readWaitMs(schedstat) };
}

function readWaitMs(file: Deno.FsFile): Millis | undefined {
  const bytes = new Uint8Array(64);
  try {
    file.seekSync(0, Deno.SeekMode.Start);
    file.readSync(bytes);
  } catch {
    return undefined;
  }
  const [, nanos] = /^\d+ (\d+) /.exec(new TextDecoder().decode(bytes)) ?? [];
  return nanos === undefined ? undefined : Number(nanos) / 1e6;
}
