// `watch_holds.ts PID URL` requests the URL again and again, until its standard input ends. It then prints the most
// CPU time, in milliseconds, that the main thread of the process has used between two responses.
// The watcher is a process of its own, so that the benchmark's work does not delay it, and since /proc needs all permissions.

import { setTimeout as sleep } from "node:timers/promises";

const [pid, url = ""] = Deno.args;

function readCpuMs(): number {
  return parseInt(Deno.readTextFileSync(`/proc/${pid}/task/${pid}/schedstat`)) / 1e6;
}

let isWatching = true;
void Deno.stdin.readable.pipeTo(new WritableStream()).then(() => isWatching = false);
await (await fetch(url)).bytes();
console.log("ready");
let longestMs = 0;
try {
  for (let beforeMs = readCpuMs(); isWatching; await sleep(2)) {
    await (await fetch(url)).bytes();
    const nowMs = readCpuMs();
    longestMs = Math.max(longestMs, nowMs - beforeMs);
    beforeMs = nowMs;
  }
} catch {
  // The process has ended.
  longestMs = NaN;
}
console.log(longestMs);
