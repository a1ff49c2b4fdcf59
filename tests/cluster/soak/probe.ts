// Loaded into each node of a soak with `--preload`. On SIGUSR2 it collects garbage and writes the size
// of the heap, without compiled code, to SOAK_PROBE/PID.json.

import { setInterval } from "node:timers";
import { setTimeout as sleep } from "node:timers/promises";
import { getHeapSpaceStatistics, getHeapStatistics, writeHeapSnapshot } from "node:v8";

const FOLDER = Deno.env.get("SOAK_PROBE");
const { gc } = globalThis as unknown as { readonly gc: (options?: object) => void };

/** V8 still compiles rare paths after an hour. The trusted space has their bytecode and metadata. */
function codeBytes(): number {
  return getHeapSpaceStatistics()
    .filter(({ space_name }) => /code|trusted/.test(space_name))
    .reduce((sum, { space_used_size }) => sum + space_used_size, 0);
}

async function report(): Promise<void> {
  gc();
  // Finalizers run after a collection, and release more for the next.
  await sleep(10);
  // Each forced collection leaves a page that is mostly empty, 1 MiB a minute in all. This kind compacts them.
  gc({ type: "major", flavor: "last-resort" });
  const { heapUsed, external, rss } = Deno.memoryUsage();
  const heapBytes = heapUsed + external - codeBytes();
  const nativeBytes = rss - external - getHeapStatistics().total_physical_size;
  const path = `${FOLDER}/${Deno.pid}`;
  const snapshot = await Deno.readTextFile(`${path}.snapshot`).catch(() => "");
  if (snapshot !== "") writeHeapSnapshot(snapshot);
  const memory = { heapBytes, nativeBytes, residentBytes: rss };
  await Deno.writeTextFile(`${path}.new`, JSON.stringify(memory));
  await Deno.rename(`${path}.new`, `${path}.json`);
}

/** Keeps `mibPerMinute` of heap, and a descriptor per second. */
function plantLeak(mibPerMinute: number): void {
  const kept: unknown[] = [];
  const doublesPerSecond = Math.round(mibPerMinute * 2 ** 20 / 60 / 8);
  // Deno starts the program only when a preloaded module has no timer left to wait for.
  setInterval(() => {
    kept.push(new Array(doublesPerSecond).fill(0.5), Deno.openSync(new URL(import.meta.url)));
  }, 1_000).unref();
}

Deno.addSignalListener("SIGUSR2", () => void report());
if (Deno.env.has("SOAK_LEAK")) plantLeak(Number(Deno.env.get("SOAK_LEAK")));
