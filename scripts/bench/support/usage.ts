/** CPU time and memory of processes, from /proc; NaN on systems other than Linux. */
import { setTimeout as sleep } from "node:timers/promises";

/** USER_HZ, which is 100 on all Linux platforms. */
const TICKS_PER_SECOND = 100;

export type Usage = {
  /** User and kernel time of all threads. */
  readonly cpuSeconds: number;
  readonly residentBytes: number;
  /** Highest resident memory since the start of the process. */
  readonly peakBytes: number;
};

/** The sum for several running processes. */
export function usageOf(...pids: readonly number[]): Usage {
  const usages = pids.map(readUsage);
  const sum = (of: (usage: Usage) => number) =>
    usages.reduce((total, usage) => total + of(usage), 0);
  return {
    cpuSeconds: sum(({ cpuSeconds }) => cpuSeconds),
    residentBytes: sum(({ residentBytes }) => residentBytes),
    peakBytes: sum(({ peakBytes }) => peakBytes),
  };
}

/** CPU time of a process in the next `seconds`, in percent of a core. */
export async function cpuPercentOf(pid: number, seconds: number): Promise<number> {
  const before = readUsage(pid).cpuSeconds;
  await sleep(seconds * 1_000);
  return (readUsage(pid).cpuSeconds - before) / seconds * 100;
}

function readUsage(pid: number): Usage {
  // Deno reads /proc only with --allow-all, so `cat` reads it.
  const stat = read(`/proc/${pid}/stat`);
  const status = read(`/proc/${pid}/status`);
  // The process name, in parentheses, can contain spaces. utime and stime are fields 14 and 15.
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  const kilobytes = (name: string) =>
    Number(new RegExp(`^${name}:\\s*(\\d+) kB`, "m").exec(status)?.[1] ?? NaN);
  return {
    cpuSeconds: (Number(fields[11]) + Number(fields[12])) / TICKS_PER_SECOND,
    residentBytes: kilobytes("VmRSS") * 1_024,
    peakBytes: kilobytes("VmHWM") * 1_024,
  };
}

function read(path: string): string {
  try {
    const { stdout } = new Deno.Command("cat", { args: [path], stderr: "null" }).outputSync();
    return new TextDecoder().decode(stdout);
  } catch {
    return "";
  }
}
