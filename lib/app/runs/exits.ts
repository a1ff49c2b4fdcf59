/** Explains the end of a process that has reported none. */
import { MIB } from "../../base/mod.ts";
import { EMPTY_REPORT } from "../../cluster/state/mod.ts";
import type { JobSettings } from "../../model/job/mod.ts";
import type { AttemptResult } from "../../scheduler/mod.ts";
import type { Exit } from "./launcher.ts";

export type Verdict = Pick<AttemptResult, "ending" | "report">;

/** `text` must quote no record. */
export function toVerdict(ending: "failed" | "stopped", text: string): Verdict {
  return { ending, report: { ...EMPTY_REPORT, error: text, cause: text } };
}

export function describeMemoryLimit({ memoryBytes }: JobSettings): string {
  return `the run needs more memory than its limit of ${memoryBytes / MIB} MiB; raise \`memory\``;
}

export function describeExit(
  exit: Exit | string,
  crashText: string,
  settings: JobSettings,
): Verdict {
  if (typeof exit === "string") {
    return toVerdict("failed", `cannot start the process of the run: ${exit}`);
  }
  const { code, signal } = exit;
  if (/out of memory/i.test(crashText)) return toVerdict("failed", describeMemoryLimit(settings));
  // A terminal and systemd send these to all processes of a node.
  if (signal === "SIGINT" || signal === "SIGTERM") {
    return toVerdict("stopped", `${signal} has stopped the run`);
  }
  if (signal === "SIGKILL") {
    return toVerdict(
      "failed",
      "the process of the run was killed, as by a lack of memory on its machine",
    );
  }
  return toVerdict(
    "failed",
    `the process of the run has crashed with ${signal ?? `exit code ${code}`}`,
  );
}
