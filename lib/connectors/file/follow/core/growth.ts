/** The common observation: the same files are there, and some have grown. */
import type { Millis } from "../../../../base/mod.ts";
import { fingerprintOf, HEAD_BYTES } from "./fingerprint.ts";
import { hasOnlyGrown } from "./identify.ts";
import { isUnchanged, type Observation, type Sighting } from "./observation.ts";
import { type Handle, handleOf, type LogFile, type LogState } from "./state.ts";

/** Returns undefined if only a search can explain the observation. */
export function applyGrowth(state: LogState, seen: Observation, now: Millis): LogState | undefined {
  if (!isSameAtPath(state, seen)) return undefined;
  const files: LogFile[] = [];
  for (const file of state.files) {
    if (file.phase.kind === "missing") return undefined;
    if (file.phase.kind !== "open") {
      files.push(file);
      continue;
    }
    const sighting = seen.sightings.find(({ handle }) => handle === handleOf(file));
    if (sighting === undefined || !hasOnlyGrown(file, sighting)) return undefined;
    // A short log can have been truncated, and got the same start again.
    const isShort = sighting === seen.atPath && file.info.size < HEAD_BYTES;
    if (isShort && sighting.head !== undefined && seen.hasFolderChanged) return undefined;
    files.push(withSighting(file, sighting, seen.wallMs, now));
  }
  return { ...state, files, sinceMs: seen.atPath?.info.modifiedMs ?? state.sinceMs };
}

/** The file as it continues in `sighting`. */
export function withSighting(
  file: LogFile,
  { handle, info, head }: Sighting,
  wallMs: Millis,
  now: Millis,
): LogFile {
  const isSame = isUnchanged(file.info, info);
  const hasSameEnd = isSame || (info.inode === file.info.inode && info.size === file.info.size);
  // A position of 0.6.0 does not say whether a short line follows it.
  const keepsBacklog = file.backlog.kind === "none"
    ? hasSameEnd && (!!file.fingerprint || info.size === 0)
    : isSame && handle === handleOf(file);
  // The clock of a file server can be behind, so a change that the source has watched counts from now.
  const isWatched = file.phase.kind === "open" && info.size > file.info.size;
  const changedAt = isWatched ? now : now - Math.max(0, wallMs - info.modifiedMs);
  return {
    ...file,
    phase: { kind: "open", handle: handle as Handle },
    info,
    isCompressed: head?.isCompressed ?? file.isCompressed,
    fingerprint: head === undefined ? file.fingerprint : fingerprintOf(head.bytes),
    backlog: keepsBacklog ? file.backlog : { kind: "unread" },
    changedAt: isSame && file.phase.kind === "open" ? file.changedAt : changedAt,
  };
}

function isSameAtPath({ atPath: before, files }: LogState, seen: Observation): boolean {
  const { atPath, sightings, hasFolderChanged } = seen;
  if (sightings.some((it) => it.wasAtPath && it !== atPath)) return false;
  if (atPath === undefined) return before === "nothing" && !hasFolderChanged;
  const newest = files.at(-1);
  if (before !== "file" || newest === undefined) return false;
  return newest.phase.kind === "open"
    ? newest.phase.handle === atPath.handle
    : isUnchanged(newest.info, atPath.info);
}
