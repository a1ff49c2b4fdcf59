/** Each path that a pattern finds is a partition. */
import { hash } from "node:crypto";
import type { Semaphore } from "../../base/concurrency.ts";
import { toNative } from "../../base/paths/mod.ts";
import { readState } from "../../formats/files/open_file.ts";
import { reportReadAgain } from "../../steps/read_again.ts";
import type { Progress, SourceContext, StepStatus } from "../../steps/step.ts";
import { FILE_LIMITS } from "./limits.ts";

/** Derived from the path alone, so that it stays the same when other files come and go. Offsets are stored by it. */
export function partitionOf(path: string): number {
  return Number.parseInt(hash("sha256", toNative(path), "hex").slice(0, 8), 16);
}

/** Adds `matched` to the paths that stay partitions. A file that gets none is reported, and does not hold up the others. */
export function toPartitions(
  pattern: string,
  matched: readonly string[],
  kept: Iterable<readonly [number, string]>,
  status: StepStatus,
  choose: (path: string) => number = partitionOf,
): Map<number, string> {
  const paths = new Map(kept);
  const known = new Set(paths.values());
  let problem: string | undefined;
  for (const path of matched.filter((it) => !known.has(it))) {
    const partition = choose(path);
    const other = paths.get(partition);
    if (other !== undefined) problem = `${path} gets the same partition as ${other}; rename it`;
    else if (paths.size < FILE_LIMITS.files) paths.set(partition, path);
    else {
      problem = `${pattern} matches ${matched.length} files; the limit is ` +
        `${FILE_LIMITS.files}; move away those that were read`;
    }
  }
  status.report({ kind: "wait", key: "pattern", text: problem, failureKind: "input_file" });
  return paths;
}

/** A paused partition is shown with its file. Its push waits within a slot, so the other files get one more. */
export function prepareForPause(
  progress: Progress | undefined,
  shownName: string,
  slots: Semaphore,
): void {
  progress?.setName?.(shownName);
  progress?.onPause?.((ended) => slots.widenUntil(ended));
}

/** Nothing identifies a forgotten file, but it cannot be newer than its removal. */
export async function warnIfForgotten(
  partition: number,
  name: string,
  { forgottenUpToMs, status }: SourceContext<"forgetsPartitions">,
): Promise<void> {
  const upToMs = forgottenUpToMs?.();
  if (upToMs === undefined) return;
  const { modifiedMs = Infinity } = await readState(name) ?? {};
  if (modifiedMs > upToMs) return;
  const reason = "it has no offset, but is old enough to be a file that was forgotten after " +
    "retention.files_secs";
  reportReadAgain(status, partition, { input: name, reason });
}
