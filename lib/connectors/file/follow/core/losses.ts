/** Decides which results of a search need a notice or a warning. */
import { isBackupOfLog } from "./backups.ts";
import type { Claim } from "./claims.ts";
import type { Report } from "./effects.ts";
import { HEAD_BYTES, startsWith } from "./fingerprint.ts";
import { hasFingerprint, type Match } from "./identify.ts";
import { LOG_LIMITS } from "./limits.ts";
import {
  isModifiedSince,
  isSameInode,
  type Search,
  type Sighting,
  wasHeld,
} from "./observation.ts";
import { dateOf, hasRotationSuffix, isCompressed, parseName } from "./rotated_names.ts";
import { hasOpenLine, isFollowed, type LogFile, type LogSettings, type LogState } from "./state.ts";
import type { Successors } from "./succession.ts";

export type Findings = {
  readonly settings: LogSettings;
  /** Before the search. */
  readonly state: LogState;
  readonly search: Search;
  readonly matches: ReadonlyMap<LogFile, Match>;
  /** The files in the folder that are not known. */
  readonly unknown: readonly Sighting[];
  readonly successors: Successors;
  readonly backups: readonly Sighting[];
  /** Undefined unless the file at the path is unknown. */
  readonly claim: Claim | undefined;
  readonly doubtfulCopy: Sighting | undefined;
};

export function findReports(findings: Findings): Report[] {
  const { state, search } = findings;
  if (search.isOfOtherPath) return [];
  const losses = state.files.flatMap((file) => reportLoss(file, findings) ?? []);
  return [
    ...losses.slice(0, 1),
    ...losses.length === 0 ? reportGap(findings) : [],
    ...reportMissed(findings),
    ...reportDoubts(findings),
    ...reportOtherFolder(findings),
    ...reportLoneFile(findings),
    ...reportOlderPosition(findings),
    ...isReadAgain(findings) ? [{ kind: "read_again" } as const] : [],
  ];
}

/** Identifies a notice about the file, so that a restart does not add it again. */
export function noticeKey(kind: string, { info }: LogFile | Sighting): string {
  return `${kind} ${info.inode} ${info.size} ${info.modifiedMs}`;
}

function reportLoss(file: LogFile, findings: Findings): Report | undefined {
  const { settings, state, search, matches } = findings;
  if (!isFollowed(file) || file.phase.kind === "cut") return undefined;
  const { source, place } = matches.get(file) ?? {};
  const { name } = settings;
  const key = noticeKey("lost", file);
  const line = file.cursor.mark.lineBreaks;
  const hasUnread = file.backlog.kind === "unread" && file.info.size > file.skipBytes;
  if (source !== undefined) {
    const isShorter = source.head?.isCompressed === file.isCompressed &&
      source.info.size < file.info.size;
    if (!hasUnread || !(isShorter || (source.head && !hasFingerprint(file, source)))) return;
    const text =
      `${name} has shrunk before its end was read; records after line ${line} may be missing`;
    return { kind: "notice", key, text };
  }
  if (isStillAtPath(file, search)) return undefined;
  const change = search.atPath === undefined ? "removed" : "replaced";
  const isHeld = wasHeld(file, search);
  if (hasUnread || (!isHeld && (file.backlog.kind === "partial" || hasOpenLine(state, file)))) {
    const laterCount = state.files.slice(state.files.indexOf(file) + 1)
      .filter((it) => isFollowed(it) && !matches.has(it)).length;
    const open = hasOpenLine(state, file) ? ", and so is an unfinished line" : "";
    const text = `${name} was ${change} before its end was read; anything that it had after line ` +
      `${line} is missing${open}${
        laterCount > 0 ? `, and at least ${laterCount} of its later files` : ""
      }`;
    return { kind: "notice", key, text };
  }
  if (isHeld || place !== undefined || file !== state.files.at(-1) || isRotatedName(search)) return;
  // The last run has seen the removal, and read the file to its end.
  if (!file.isInFolder && change === "removed") return undefined;
  const text = `${name} was ${change} while it was not read, and the old file was not found; ` +
    `anything that it had after line ${line} is missing`;
  // Removing files between two runs of a job is the normal way to clean up.
  const isCleanUp = change === "removed" && settings.lifetime !== "endless";
  if (isCleanUp) return { kind: "warning", code: "earlier_state", key, text };
  return { kind: "notice", key, text };
}

/** Programs delete the oldest file first. So no file is missing while a known one is still in the folder. */
function reportGap({ settings, state, search, matches, unknown, successors }: Findings): Report[] {
  const newest = state.files.at(-1);
  if (newest === undefined || !isFollowed(newest) || isRotatedName(search)) return [];
  const hasRotated = state.files.length > 1 || state.shape !== undefined;
  const isProof = ({ place, proof = "strong" }: Match): boolean =>
    !!place && (proof === "strong" || (proof === "weak" && !hasRotated));
  if (matches.values().some(isProof)) return [];
  const { source, place } = matches.get(newest) ?? {};
  const hasUnseen = successors.certain.length > 0 || (!!place && place !== search.atPath) ||
    unknown.some(({ path = "", info }) =>
      parseName(search.path, path) !== undefined &&
      isModifiedSince({ ...info, modifiedMs: info.bornMs || info.modifiedMs }, state.sinceMs)
    );
  const next = search.atPath?.info;
  const isSeamless = next !== undefined && source !== undefined && next.bornMs > 0 &&
    next.bornMs - source.info.modifiedMs <= LOG_LIMITS.seamMs;
  const isBlind = search.delayMs > LOG_LIMITS.blindMs && !isSeamless && place === undefined &&
    (next !== undefined || !settings.isMatch);
  // A log that used to keep its rotated files is in the middle of a later rotation.
  const hasLostRotated = place === undefined &&
    state.files.slice(0, -1).some((it) => it.isInFolder) &&
    next !== undefined;
  if (!hasUnseen && !isBlind && !hasLostRotated) return [];
  const text = `${settings.name} was rotated, and its old file was gone before the next one was ` +
    "seen; files between them may be missing; keep more rotated files in its folder";
  return [{ kind: "notice", key: noticeKey("gap", newest), text }];
}

/** The held file still exists, so its successors go to a place where no search finds them. */
function* reportOtherFolder(
  { settings: { name }, state, search, matches }: Findings,
): Generator<Report> {
  const newest = state.files.at(-1);
  const { source, place } = (newest && matches.get(newest)) ?? {};
  if (source?.info.isDeleted !== false || place || !search.atPath || isRotatedName(search)) return;
  const text = `${name} was rotated into a folder that is not searched, so files of quick ` +
    "rotations can be missing; rotate it within its folder, or into a subfolder";
  yield { kind: "warning", code: "input_missed", key: `other folder ${name}`, text };
}

/** A rotated file that is a log of its own is not joined with its neighbours. */
function* reportLoneFile({ settings, search, claim }: Findings): Generator<Report> {
  const isRead = claim?.kind === "new" || claim?.kind === "left";
  if (!settings.spansFiles || !isRead || !isRotatedName(search)) return;
  const text = `the rotated file ${settings.name} is read as a log of its own, so a long line or ` +
    "a trace at its start or end can arrive in parts; use a path that matches no rotated files";
  yield { kind: "warning", code: "line_incomplete", key: "rotated file", text };
}

/** A position of 0.6.0, or of a source without `follow`, knows one file, and not its fingerprint. */
function* reportOlderPosition(findings: Findings): Generator<Report> {
  const { settings: { name }, state, search, matches, unknown, successors } = findings;
  const [file, next] = state.files;
  if (!file || next || file.fingerprint || !isFollowed(file) || file.cursor.mark.offset === 0) {
    return;
  }
  if (isRotatedName(search)) {
    if (!search.atPath || matches.get(file)?.place === search.atPath) return;
    const text = `${name} was rotated during an upgrade or edit; its lines can arrive again`;
    return yield { kind: "warning", code: "input_read_again", key: `older ${name}`, text };
  }
  const handled = [...successors.certain, ...successors.doubtful, ...successors.late];
  for (const { path = "", info, isMatched } of unknown.filter((it) => !handled.includes(it))) {
    const isRotated = hasRotationSuffix(search.path, path) ||
      dateOf(parseName(search.path, path)) !== undefined;
    if (!isRotated || isMatched || info.modifiedMs <= state.sinceMs) continue;
    const text =
      `${path} has changed around an upgrade or edit, and is not read; check it for missing lines`;
    yield { kind: "warning", code: "input_missed", key: `older ${path}`, text };
  }
}

/** A pattern has found a file that is gone at the first search. */
function reportMissed({ settings, state, search, successors }: Findings): Report[] {
  const isFirst = state.atPath === "unknown" && !state.files.some(isFollowed);
  const isSeen = successors.certain.length > 0 || search.sightings.some((it) => it.wasAtPath);
  if (!isFirst || isSeen || search.parents.length > 0 || isCompressed(search.path)) return [];
  const text = `${settings.name} was removed or renamed before it was read`;
  return [{ kind: "notice", key: `missed ${search.wallMs}`, text }];
}

function* reportDoubts(findings: Findings): Generator<Report> {
  const { settings: { name }, state, search, successors, backups, doubtfulCopy } = findings;
  const notice = (sighting: Sighting, text: string): Report => {
    const { inode, modifiedMs } = sighting.info;
    return {
      kind: "notice",
      key: `doubtful ${inode} ${modifiedMs}`,
      text: `${sighting.path} ${text}`,
    };
  };
  for (const sighting of successors.doubtful) {
    const reason = describeDoubt(sighting, findings);
    yield notice(sighting, `may be a rotated file of ${name}, but is not read, since ${reason}`);
  }
  for (const sighting of successors.late) {
    yield notice(sighting, `has changed long after its rotation; append its new lines to ${name}`);
  }
  if (doubtfulCopy !== undefined && !doubtfulCopy.isMatched) {
    yield notice(
      doubtfulCopy,
      `starts with the lines that were read from ${name}, and is not read; if ${name} was ` +
        "truncated since, unpack the copy, and append it",
    );
  }
  // A backup looks like the copy of a log that was truncated, and has got the same lines again.
  for (const { path, head, info } of backups.filter((it) => isBackupOfLog(it, search.atPath))) {
    const length = head?.bytes.length ?? 0;
    // A running source also sees each copy right before its truncation.
    const isOld = (search.atPath?.info.modifiedMs ?? 0) > info.modifiedMs &&
      length === state.files.at(-1)?.fingerprint?.length;
    if (state.atPath !== "unknown" && !isOld) continue;
    if (length === 0 || length >= HEAD_BYTES || info.modifiedMs <= state.sinceMs) continue;
    const text = `${path} equals the first ${length} bytes of ${name}, which are delivered once; ` +
      `if ${name} was truncated and these lines were written again, append the copy to it`;
    yield { kind: "warning", code: "input_left_out", key: `copy ${path}`, text };
  }
}

function describeDoubt({ path = "" }: Sighting, { settings: { name }, search }: Findings): string {
  if (isCompressed(path) && !/\.(gz|zstd?)$/i.test(path)) {
    return `only gzip and zstd are supported; unpack it, and append it to ${name}`;
  }
  const cause = hasRotationSuffix(search.path, path)
    ? "it cannot be opened, or is named unlike the others"
    : "its name does not show that";
  return `${cause}; if it is one, append it to ${name}`;
}

/** Whether the log was overwritten, or replaced by an edited copy. A rotation repeats nothing. */
function isReadAgain({ state, search, matches, successors, claim }: Findings): boolean {
  const newest = state.files.at(-1);
  const { atPath } = search;
  if (!newest || !atPath?.head || newest.cursor.mark.offset === 0 || isRotatedName(search)) {
    return false;
  }
  const { source, place } = matches.get(newest) ?? {};
  const isKnown = claim?.kind !== "new" || newest.phase.kind === "foreign";
  if (isKnown || place || successors.certain.length > 0 || state.isTruncated) return false;
  const isInPlace = isSameInode(newest.info, atPath.info) && isFollowed(newest) &&
    (wasHeld(newest, search) || newest.info.bornMs > 0);
  const { fingerprint } = newest;
  if (isInPlace || fingerprint === undefined || isStillAtPath(newest, search)) return true;
  return source?.info.isDeleted !== false && startsWith(atPath.head.bytes, fingerprint.start) &&
    atPath.info.size >= newest.info.size / 2;
}

/** Whether another file at the path starts with the content of `file`, so that reading it loses nothing. */
function isStillAtPath(file: LogFile, { atPath }: Search): boolean {
  const { fingerprint } = file;
  return atPath !== undefined && !!fingerprint && fingerprint.length > fingerprint.start.length &&
    atPath.info.size >= file.info.size && hasFingerprint(file, atPath);
}

/** Whether the path is certainly that of a rotated file, which gets no lines and is deleted one day. */
export function isRotatedName({ path, parents }: Search): boolean {
  return isCompressed(path) ||
    parents.some(({ name, shape }) => {
      const parsed = parseName(name, path);
      return hasRotationSuffix(name, path) || dateOf(parsed) !== undefined ||
        parsed?.shape === shape;
    });
}
