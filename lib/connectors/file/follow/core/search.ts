/** Rebuilds the list of a log's files from a listing of its folder. */
import type { Millis } from "../../../../base/mod.ts";
import { findBackups } from "./backups.ts";
import { type Claim, findClaim, isClaimed } from "./claims.ts";
import type { Outcome } from "./effects.ts";
import { createFileOrder, findKnownDirection } from "./file_order.ts";
import { fingerprintOf, isPrefix } from "./fingerprint.ts";
import { withSighting } from "./growth.ts";
import { Identification, type Match } from "./identify.ts";
import { LOG_LIMITS } from "./limits.ts";
import { findReports, isRotatedName } from "./losses.ts";
import { isSameInode, type Search, type Sighting, wasHeld } from "./observation.ts";
import { isCompressed, parseName, withoutPacking } from "./rotated_names.ts";
import { isFollowed, type LogFile, type LogSettings, type LogState, START } from "./state.ts";
import { findSuccessors, type Successors } from "./succession.ts";

const NO_SUCCESSORS: Successors = { certain: [], doubtful: [], late: [] };

export function applySearch(
  settings: LogSettings,
  state: LogState,
  search: Search,
  now: Millis,
): Outcome {
  const { atPath } = search;
  const listed = findListed(search);
  if (listed.some((it) => it !== atPath && isBeingPacked(it, search))) {
    return { state, reports: [], need: { kind: "time" } };
  }
  const order = createFileOrder(search.path, search.sightings, state.direction);
  const found = new Identification(state, search, listed.sort(order), order);
  const foreign = state.files.filter(({ phase }) => phase.kind === "foreign");
  const claim = atPath && !found.isKnown(atPath)
    ? findClaim(atPath, search, foreign, (it) => found.hasAllRead(it, atPath))
    : undefined;
  const { matches, question, doubtfulCopy } = found;
  if (question) return { state, reports: [], need: { kind: "compare", comparison: question } };
  const isNew = (it: Sighting): boolean => it !== atPath && !found.isKnown(it);
  const sources = [...matches.values().flatMap(({ source }) => source ? [source] : [])];
  const backups = findBackups(search, listed, sources).filter(isNew);
  const unknown = listed.filter((it) =>
    isNew(it) && !backups.includes(it) && !isClaimed(it, search)
  );
  const places = state.files.flatMap((it) => matches.get(it)?.place ?? []);
  const anchor = places.findLast((it) => it !== atPath);
  const hasLeft = (atPath === undefined || !found.isKnown(atPath)) && !isRotatedName(search);
  const isAnchorOldest = places.length === 1 && !matches.get(state.files[0] as LogFile)?.place;
  const successors = hasLeft
    ? findSuccessors(state, search, { unknown, anchor, isAnchorOldest }, order)
    : NO_SUCCESSORS;
  const arrivals = [...hasLeft ? findDeleted(search, isNew) : [], ...successors.certain];
  // A volume may be mounted late, so a position counts until something else is there.
  const isAbsent = atPath === undefined && matches.size === 0 && arrivals.length === 0;
  if (isAbsent && !(settings.isMatch && search.isRemoved)) {
    return {
      state: { ...state, files: state.files.map(toMissing), atPath: "nothing" },
      reports: [],
    };
  }
  const added = arrivals.map((it, i) => toFile(state.nextKey + i, it, search, now));
  const key = state.nextKey + added.length;
  if (atPath && claim) added.push(...toClaimed(claim, toFile(key, atPath, search, now)));
  const files = [...state.files.map((it) => toFound(it, matches.get(it), search, now)), ...added];
  const newest = state.files.at(-1);
  const rotated = [...places.filter((it) => it !== atPath), ...anchor ? successors.certain : []];
  const next: LogState = {
    ...state,
    // A file that has returned to the path is the newest again.
    files: files.toSorted((a, b) =>
      Number(a.movedAt === undefined) - Number(b.movedAt === undefined)
    ),
    nextKey: key + 1,
    sinceMs: atPath?.info.modifiedMs ?? state.sinceMs,
    shape: findShape(search.path, successors.certain.at(-1) ?? anchor) ?? state.shape,
    direction: findKnownDirection(search.path, rotated) || state.direction,
    isTruncated: claim && newest && atPath
      ? isSameInode(newest.info, atPath.info) && (anchor !== undefined || arrivals.length > 0)
      : state.isTruncated,
    atPath: describePath(atPath, claim),
    backups: backups.map(({ info }) => info.inode),
  };
  const findings = {
    settings,
    state,
    search,
    matches,
    unknown,
    successors,
    backups,
    doubtfulCopy,
    claim,
  };
  const reports = findReports(findings);
  const hasNotice = reports.some(({ kind }) => kind === "notice");
  return { state: hasNotice ? withGaps(next, state.nextKey) : next, reports };
}

function withGaps(state: LogState, firstNewKey: number): LogState {
  const files = state.files.map((file, index) => {
    const before = state.files[index - 1];
    const isUnlinked = before?.isInFolder === false &&
      (file.key >= firstNewKey || !isFollowed(before));
    return isUnlinked && file.cursor.mark.offset === 0 ? { ...file, followsGap: true } : file;
  });
  return { ...state, files };
}

/** While a file is being compressed, both forms exist. */
function findListed({ sightings, atPath }: Search): Sighting[] {
  const paths = new Set(sightings.flatMap((it) => it === atPath ? [] : it.path ?? []));
  return sightings.filter((it) =>
    it === atPath ||
    (it.path !== undefined && !(isCompressed(it.path) && paths.has(withoutPacking(it.path))))
  );
}

function isBeingPacked({ head, info }: Sighting, { wallMs }: Search): boolean {
  return head?.isBroken === true && Math.abs(wallMs - info.modifiedMs) < LOG_LIMITS.restMs;
}

/** The files that were opened at the path during the search, and have left the folder without a copy. */
function findDeleted(search: Search, isNew: (sighting: Sighting) => boolean): Sighting[] {
  const hasCopy = ({ head }: Sighting): boolean =>
    search.sightings.some((it) =>
      it.path && it.head?.isCompressed && head && isPrefix(head.bytes, it.head.bytes)
    );
  return search.sightings.filter((it) =>
    it.wasAtPath && it.path === undefined && isNew(it) && !hasCopy(it) && !isClaimed(it, search)
  );
}

function findShape(path: string, rotated: Sighting | undefined): string | undefined {
  return rotated?.path === undefined ? undefined : parseName(path, rotated.path)?.shape;
}

function describePath(atPath: Sighting | undefined, claim: Claim | undefined): LogState["atPath"] {
  if (atPath === undefined) return "nothing";
  return claim?.kind === "taken" || claim?.kind === "undecided" ? claim.kind : "file";
}

function toMissing(file: LogFile): LogFile {
  return file.phase.kind === "open"
    ? { ...file, phase: { kind: "missing", cause: "start" } }
    : file;
}

function toFound(file: LogFile, match: Match | undefined, search: Search, now: Millis): LogFile {
  const { source, place } = match ?? {};
  const leftAt = source && !wasHeld(file, search) ? findMovedAt(source, search, now) : now;
  const movedAt = place !== undefined && place === search.atPath
    ? undefined
    : file.movedAt ?? leftAt;
  const placed = { ...file, movedAt, isInFolder: place !== undefined };
  if (source !== undefined) return withSighting(placed, source, search.wallMs, now);
  const copy = place?.head && {
    info: place.info,
    isCompressed: place.head.isCompressed,
    fingerprint: fingerprintOf(place.head.bytes),
  };
  if (!isFollowed(file) || file.phase.kind === "cut") return { ...placed, ...copy };
  const hasRest = wasHeld(file, search) && file.backlog.kind !== "none";
  if (hasRest) return { ...placed, ...copy, phase: { kind: "cut" } };
  return {
    ...placed,
    ...copy,
    phase: { kind: "finished" },
    backlog: place ? { kind: "none" } : file.backlog,
  };
}

function toFile(key: number, sighting: Sighting, search: Search, now: Millis): LogFile {
  const { existing, atPath, wallMs } = search;
  const { info } = sighting;
  const isExisting = existing && isSameInode(existing, info) && info.size >= existing.size;
  const file: LogFile = {
    key,
    phase: { kind: "missing", cause: "start" },
    info,
    isCompressed: false,
    fingerprint: undefined,
    cursor: START,
    skipBytes: isExisting ? existing.size : 0,
    backlog: { kind: info.size > 0 ? "unread" : "none" },
    followsGap: false,
    isInFolder: sighting.path !== undefined,
    changedAt: now,
    movedAt: sighting === atPath ? undefined : findMovedAt(sighting, search, now),
  };
  return withSighting(file, sighting, wallMs, now);
}

function toClaimed(claim: Claim, file: LogFile): LogFile[] {
  switch (claim.kind) {
    case "new":
      return [file];
    case "empty":
    case "undecided":
    case "taken":
      return [];
    case "covered":
      return [{
        ...file,
        skipBytes: file.info.size,
        phase: { kind: "foreign" },
        backlog: { kind: "none" },
      }];
    case "read":
      return [{
        ...file,
        cursor: claim.file.cursor,
        phase: { kind: "foreign" },
        backlog: { kind: "none" },
      }];
    case "left":
      return [{ ...file, cursor: claim.file.cursor, skipBytes: claim.file.skipBytes }];
  }
}

/** A rename sets the time of change, which has whole seconds. */
function findMovedAt({ info }: Sighting, { wallMs }: Search, now: Millis): Millis {
  return now - Math.max(0, wallMs - info.changedMs - 1_000);
}
