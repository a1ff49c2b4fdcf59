import { getPriority, setPriority } from "node:os";

/** A process with low priority gets only the CPU time that others leave. */
export type Priority = "normal" | "low";

const LOWEST_NICE = 19;

/** Changes a detached process, as far as the system allows. Only Linux has an effect. */
export function applyPriority(pid: number, priority: Priority): void {
  if (Deno.build.os !== "linux") return;
  const nice = priority === "low" ? LOWEST_NICE : getPriority();
  // Linux divides CPU time among sessions first, and then among their threads.
  attempt(() => Deno.writeTextFileSync(`/proc/${pid}/autogroup`, `${nice}`));
  attempt(() => {
    for (const { name } of Deno.readDirSync(`/proc/${pid}/task`)) setPriority(Number(name), nice);
  });
}

function attempt(change: () => void): void {
  try {
    change();
  } catch {
    // The process has ended, the system lacks the file, or the change needs root.
  }
}
