import type { RunPart, StateChange } from "../buffer/mod.ts";

export function keysOf({ run, from, to }: RunPart): readonly string[] {
  return run.keys?.slice(from, to) ?? [];
}

export function removalsOf({ run, from, to }: RunPart): StateChange[] {
  return run.stateChanges(from, to, 0);
}

export function locate(
  parts: readonly RunPart[],
  index: number,
): { run: RunPart["run"]; at: number } {
  let rest = index;
  for (const { run, from, to } of parts) {
    if (rest < to - from) return { run, at: from + rest };
    rest -= to - from;
  }
  throw new RangeError(`a batch has no record ${index}`);
}
