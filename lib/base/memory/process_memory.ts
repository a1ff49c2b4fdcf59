/** The memory of this process, as the kernel, the C library and V8 see it. */
import process from "node:process";
import { getHeapStatistics } from "node:v8";
import { findLimitFiles, type LimitFile } from "./cgroups.ts";

export type MemoryLimit = { readonly bytes: number; readonly origin: string };

/** In bytes. */
export type MemoryUse = {
  readonly resident: number;
  readonly limit: number;
  readonly heap: number;
  readonly heapLimit: number;
};

/** From cheap to costly: the free pages of the allocator, young garbage too, old garbage too, and a compacted heap. */
export type Effort = "pages" | "young" | "old" | "all";

/** V8's `gc`, available with `--expose-gc`. */
type CollectGarbage = (options: { type: "minor" | "major"; flavor?: "last-resort" }) => void;

type OpenLimit = { readonly file: Deno.FsFile; readonly origin: string };

/** The limit files stay open, since the limit of a running container can change. */
let limitFiles: readonly OpenLimit[] = [];
let killsBeforeStart = 0;
let ownLimitBytes = 0;
let trimAllocator: ((padBytes: bigint) => number) | undefined;

/** Needs all permissions of Deno, which guards /proc and /sys. Without them, it does nothing. */
export function openProcessMemory(): void {
  if (Deno.build.os !== "linux") return;
  if (Deno.permissions.querySync({ name: "ffi" }).state !== "granted") return;
  const read = (name: string): string =>
    attempt(() => Deno.readTextFileSync(`/proc/self/${name}`)) ?? "";
  const found = findLimitFiles(read("cgroup"), read("mountinfo"));
  killsBeforeStart = readKillCount(found.at(-1));
  limitFiles = found.flatMap(({ version, path }) =>
    attempt(() => ({ file: Deno.openSync(path), origin: `cgroup v${version}` })) ?? []
  );
  const symbols = { malloc_trim: { parameters: ["usize"], result: "i32" } } as const;
  trimAllocator = attempt(() => Deno.dlopen("libc.so.6", symbols))?.symbols.malloc_trim;
}

/** Gives this process a lower limit than that of its machine. */
export function limitProcessMemory(bytes: number): void {
  ownLimitBytes = bytes;
}

/** Makes the kernel kill this process before its parent, when memory runs out. Needs all permissions. */
export function volunteerForKill(): void {
  if (Deno.build.os !== "linux") return;
  attempt(() => Deno.writeTextFileSync("/proc/self/oom_score_adj", "1000"));
}

/** How many processes the kernel had killed in the cgroup for lack of memory, when this one started. */
export function killCount(): number {
  return killsBeforeStart;
}

function readKillCount(limit: LimitFile | undefined): number {
  const name = limit?.version === 1 ? "memory.oom_control" : "memory.events";
  const text = limit && attempt(() => Deno.readTextFileSync(limit.path.replace(/[^/]+$/, name)));
  return Number(/^oom_kill (\d+)$/m.exec(text ?? "")?.[1] ?? 0);
}

/** The lowest limit of the cgroups, or the memory of the machine. */
export function memoryLimit(): MemoryLimit {
  const limits: MemoryLimit[] = [
    { bytes: Deno.systemMemoryInfo().total, origin: "machine" },
    { bytes: ownLimitBytes, origin: "job" },
    ...limitFiles.map(({ file, origin }) => ({
      bytes: attempt(() => readNumber(file)) ?? NaN,
      origin,
    })),
    ...limitFiles.length === 0 ? [{ bytes: process.constrainedMemory(), origin: "cgroup" }] : [],
  ];
  // A group without a limit has 0, "max", or more than any machine.
  return limits.reduce((lowest, it) => it.bytes > 0 && it.bytes < lowest.bytes ? it : lowest);
}

export function memoryUse(): MemoryUse {
  const { rss: resident, heapUsed: heap } = Deno.memoryUsage();
  const { heap_size_limit: heapLimit } = getHeapStatistics();
  return { resident, limit: memoryLimit().bytes, heap, heapLimit };
}

/** Returns unused memory to the kernel, which V8 does only when idle, and the allocator never. Blocks the process. */
export function freeUnusedMemory(effort: Effort): void {
  const { gc } = globalThis as { readonly gc?: CollectGarbage };
  if (effort === "young") gc?.({ type: "minor" });
  if (effort === "old") gc?.({ type: "major" });
  if (effort === "all") gc?.({ type: "major", flavor: "last-resort" });
  trimAllocator?.(0n);
}

function readNumber(file: Deno.FsFile): number {
  const bytes = new Uint8Array(32);
  file.seekSync(0, Deno.SeekMode.Start);
  return Number(String.fromCharCode(...bytes.subarray(0, file.readSync(bytes) ?? 0)));
}

function attempt<T>(operation: () => T): T | undefined {
  try {
    return operation();
  } catch {
    return undefined;
  }
}
