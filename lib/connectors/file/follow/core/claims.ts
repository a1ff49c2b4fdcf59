/** A pattern can find a file again under a new name. The log that has seen it first reads it. */
import { basename } from "../../../../base/paths/mod.ts";
import type { FileInfo } from "../../../../formats/files/open_file.ts";
import { LOG_LIMITS } from "./limits.ts";
import { hasFingerprint } from "./identify.ts";
import {
  isModifiedSince,
  isSameInode,
  isUnchanged,
  type OtherFile,
  type Parent,
  type Search,
  type Sighting,
} from "./observation.ts";
import { familyOf, hasRotationSuffix, isCompressed, parseName } from "./rotated_names.ts";
import { isFollowed, type LogFile } from "./state.ts";

export type Claim =
  | { readonly kind: "new" }
  /** The file has a rotated name, and no content by which to judge it. */
  | { readonly kind: "empty" }
  /** The file can be a copy that is still being made. */
  | { readonly kind: "undecided" }
  /** The log of which it is a backup, or an old rotated file, has delivered its lines. */
  | { readonly kind: "covered" }
  /** Another log has lines of it to read. */
  | { readonly kind: "taken" }
  /** Another log has read all of it. */
  | { readonly kind: "read"; readonly file: LogFile }
  /** Another log has read a part, and no longer follows it. */
  | { readonly kind: "left"; readonly file: LogFile };

/** For an unknown file at the path. `earlier` are the foreign files of this log. */
export function findClaim(
  sighting: Sighting,
  search: Search,
  earlier: readonly LogFile[],
  hasAllRead: (file: LogFile) => boolean,
): Claim {
  const own = earlier.map((file) => ({ file, logName: search.path, isListed: true }));
  const same = [...search.others, ...own].filter((it) =>
    isSameFile(it, sighting, search.path) &&
    (it.file.fingerprint !== undefined || hasAllRead(it.file))
  );
  const reader = same.find((it) => it.isListed && isFollowed(it.file));
  const [furthest] = same.sort((a, b) => b.file.cursor.mark.offset - a.file.cursor.mark.offset);
  const file = (reader ?? furthest)?.file;
  if (file === undefined) return { kind: judgeUnknown(sighting, search) };
  const hasSameEnd = file.isCompressed !== sighting.head?.isCompressed
    ? !isFollowed(file) && file.isInFolder &&
      sighting.head?.bytes.length === file.fingerprint?.length
    : file.info.size === sighting.info.size;
  if (file.backlog.kind === "none" && hasSameEnd) return { kind: "read", file };
  if (reader !== undefined) return { kind: "taken" };
  return hasAllRead(file) ? { kind: "left", file } : { kind: "new" };
}

/** For a rotated file. A foreign file does not count: a crash can have undone what its reader had read. */
export function isClaimed(sighting: Sighting, search: Search): boolean {
  return search.others.some((it) =>
    it.file.phase.kind !== "foreign" && (it.isListed || !isFollowed(it.file)) &&
    (it.file.fingerprint !== undefined || isUnchanged(it.file.info, sighting.info)) &&
    isSameFile(it, sighting, search.path)
  );
}

/** Equal content alone proves nothing: two programs can write the same lines. */
function isSameFile({ file, logName }: OtherFile, sighting: Sighting, path: string): boolean {
  const { info, head } = sighting;
  const length = file.fingerprint?.length ?? 0;
  if (isSameInode(file.info, info)) {
    if (file.phase.kind === "open" && file.info.device === info.device) return true;
    const hasProof = length > 0 || file.info.bornMs > 0 || file.cursor.mark.offset > 0;
    // A position of 0.6.0 has no time of creation, but its file existed at its last change.
    const isYounger = file.fingerprint === undefined && !isUnchanged(file.info, info) &&
      info.bornMs > Math.max(file.info.modifiedMs, file.info.changedMs);
    if (hasProof && !isYounger && hasFingerprint(file, sighting)) return true;
  }
  const isOfFamily = familyOf(logName) === familyOf(path);
  if (head === undefined || length === 0 || !isOfFamily || !hasFingerprint(file, sighting)) {
    return false;
  }
  if (head.bytes.length === length && head.isCompressed !== file.isCompressed) return true;
  // The copy of a file that has left its folder can have lines that its log has not seen.
  const isRotated = basename(logName) !== basename(path) && hasRotationSuffix(logName, path);
  const isDistinct = length > (file.fingerprint?.start.length ?? 0) || head.bytes.length === length;
  return isRotated && isDistinct && isModifiedSince(info, file.info.modifiedMs) &&
    (file.movedAt === undefined || !file.isInFolder || file.info.isDeleted);
}

function judgeUnknown(
  { info, head }: Sighting,
  { path, parents, wallMs }: Search,
): "new" | "empty" | "undecided" | "covered" {
  if (parents.length === 0 && !isCompressed(path)) return "new";
  if (info.size === 0) return "empty";
  if (parents.some((it) => hasForgotten(it, path, info))) return "covered";
  const original = parents.find(({ backups }) => backups.includes(info.inode));
  const isFresh = Math.abs(wallMs - info.modifiedMs) < LOG_LIMITS.restMs;
  if (isFresh && (original !== undefined || head?.isBroken === true)) return "undecided";
  return original !== undefined && hasRotationSuffix(original.name, path) ? "covered" : "new";
}

function hasForgotten({ name, shape, forgotten }: Parent, path: string, info: FileInfo): boolean {
  return forgotten !== undefined && shape !== undefined && parseName(name, path)?.shape === shape &&
    isModifiedSince(info, forgotten[0]) && info.modifiedMs <= forgotten[1];
}
