/** Finds the known files of a log among those of a search: by handle, by inode, and then by content. */
import { isBackupOfLog } from "./backups.ts";
import type { FileOrder } from "./file_order.ts";
import { endOfTwoLines, fingerprintOf, HEAD_BYTES, isPrefix, startsWith } from "./fingerprint.ts";
import {
  type Comparison,
  comparisonKey,
  isModifiedSince,
  isSameInode,
  isUnchanged,
  type Search,
  type Sighting,
} from "./observation.ts";
import { hasRotationSuffix, isCompressed, parseName } from "./rotated_names.ts";
import { handleOf, isFollowed, type LogFile, type LogState } from "./state.ts";

/** The resolution of the times of files. */
const TICK_MS = 10;

export type Match = {
  /** Where reading continues. */
  readonly source?: Sighting | undefined;
  /** The file or its copy in the folder, which shows its place among the rotated files. */
  readonly place?: Sighting | undefined;
  /** Set if the file was found by its content. A later file can have content that is `weak` proof, such as a banner. */
  readonly proof?: "strong" | "weak" | "none";
};

/** Whether a held file has only grown since it was last seen. */
export function hasOnlyGrown(file: LogFile, sighting: Sighting): boolean {
  const isRewritten = sighting.info.size <= file.info.size &&
    !isUnchanged(file.info, sighting.info);
  return !isRewritten && (sighting.head === undefined || hasFingerprint(file, sighting));
}

export function hasFingerprint({ fingerprint }: LogFile, { head }: Sighting): boolean {
  return head !== undefined && (fingerprint === undefined || startsWith(head.bytes, fingerprint));
}

export class Identification {
  readonly matches: Map<LogFile, Match> = new Map();
  /** If this is set, the matches rest on a guess at its answer. */
  question: Comparison | undefined;
  /** A compressed file that shows a truncation, unless it is an older file that was compressed late. */
  doubtfulCopy: Sighting | undefined;

  /** `candidates` are the files in the folder, the oldest first. */
  constructor(
    private readonly state: LogState,
    private readonly search: Search,
    private readonly candidates: readonly Sighting[],
    private readonly order: FileOrder,
  ) {
    const newestFirst = state.files.toReversed();
    for (const file of newestFirst) this.#findHeld(file);
    for (const file of newestFirst) this.#findByInode(file);
    const lengthOf = (file: LogFile): number => file.fingerprint?.length ?? 0;
    for (const file of newestFirst.toSorted((a, b) => lengthOf(b) - lengthOf(a))) {
      this.#findByContent(file);
    }
    const [newest] = newestFirst;
    if (newest === undefined || !isFollowed(newest)) return;
    this.#findRestored(newest);
    this.#findHiddenCopy(newest);
    this.#findShorterCopy(newest);
    for (const file of newestFirst) this.#findTrimmed(file);
  }

  isKnown(sighting: Sighting): boolean {
    return this.matches.values().some((it) => it.source === sighting || it.place === sighting);
  }

  #findHeld(file: LogFile): void {
    const handle = handleOf(file);
    const source = this.search.sightings.find((it) => it.handle === handle);
    if (handle === undefined || source === undefined || !hasOnlyGrown(file, source)) return;
    this.matches.set(file, { source, place: source.path === undefined ? undefined : source });
  }

  #findByInode(file: LogFile): void {
    if (this.matches.has(file) || file.phase.kind === "cut") return;
    const same = this.search.sightings.find((it) => isSameInode(it.info, file.info));
    if (same === undefined || this.isKnown(same)) return;
    const isIntact = isUnchanged(file.info, same.info);
    if (!isFollowed(file) && isIntact && (same.head === undefined || hasFingerprint(file, same))) {
      if (same.path !== undefined) this.matches.set(file, { place: same });
      return;
    }
    const isCertain = isIntact || (same.wasAtPath && same.path === undefined) ||
      (file.info.bornMs > 0 && same.info.bornMs > 0) ||
      (same.handle !== undefined && same.handle === handleOf(file));
    if (isCertain && same.info.size >= file.info.size && this.#isContinuedBy(file, same)) {
      this.matches.set(file, { source: same, place: same.path === undefined ? undefined : same });
    }
  }

  #findByContent(file: LogFile): void {
    const { source, place } = this.matches.get(file) ?? {};
    if (place !== undefined || file.phase.kind === "foreign") return;
    const free = this.#findFree(file).filter((it) =>
      isModifiedSince(it.info, file.info.modifiedMs) || isSameInode(it.info, file.info)
    );
    // The first write to a file of an image changes its time of creation.
    const same = free.find((it) =>
      isSameInode(it.info, file.info) ||
      (it.info.inode === file.info.inode && this.#judge(file, it) === "strong")
    );
    const copies = free.filter((it) => it === same || this.#canBeCopy(file, it, same));
    if (source !== undefined || !isFollowed(file) || file.phase.kind === "cut") {
      const whole = source?.head ? fingerprintOf(source.head.bytes) : file.fingerprint;
      const copy = copies.find((it) =>
        (isFollowed(file) || file.isInFolder) && it !== this.search.atPath && whole !== undefined &&
        it.head?.bytes.length === whole.length && startsWith(it.head.bytes, whole)
      );
      if (copy !== undefined) this.matches.set(file, { source, place: copy });
      if (copy !== undefined || file.phase.kind !== "finished") return;
    }
    const found = copies.find((it) =>
      (isFollowed(file) ||
        (it === same && it === this.search.atPath && this.#judge(file, it) === "strong")) &&
      this.#isContinuedBy(file, it)
    );
    if (found === undefined) return;
    this.matches.set(file, { source: found, place: found, proof: this.#judge(file, found) });
  }

  /** A copy with the size and time of the log has replaced it, as after `cp -p` or a restore. */
  #findRestored(file: LogFile): void {
    const { atPath } = this.search;
    if (atPath === undefined || this.isKnown(atPath) || this.matches.get(file)?.place) return;
    const { size, modifiedMs } = this.matches.get(file)?.source?.info ?? file.info;
    const hasTime = [modifiedMs, modifiedMs - modifiedMs % 1_000].includes(atPath.info.modifiedMs);
    if (size > 0 && atPath.info.size === size && hasTime && this.#isContinuedBy(file, atPath)) {
      this.matches.set(file, { source: atPath, place: atPath });
    }
  }

  /** A truncated log can start again with all that is known of it, such as a banner. Only its copy shows that. */
  #findHiddenCopy(file: LogFile): void {
    const { atPath } = this.search;
    if (atPath === undefined || this.matches.get(file)?.source !== atPath) return;
    if ((file.fingerprint?.length ?? file.cursor.mark.offset) >= HEAD_BYTES) return;
    const hasOlder = this.#findNeighbours(file).older !== undefined || this.state.isTruncated;
    const copy = this.#findFree(file).find((it) =>
      it.info.modifiedMs >= file.info.modifiedMs + Number(!hasOlder) && this.#hasKnownShape(it) &&
      this.#canBeCopy(file, it, atPath) && this.#isContinuedBy(file, it)
    );
    if (copy === undefined) return;
    if (copy.head?.isCompressed && !hasOlder && file.cursor.mark.offset > 0) {
      this.doubtfulCopy = copy;
    } else this.matches.set(file, { source: copy, place: copy, proof: "weak" });
  }

  /** The copy of a truncated log lacks the lines that were written after it was made. */
  #findShorterCopy(file: LogFile): void {
    const { atPath } = this.search;
    const { fingerprint } = file;
    if (this.matches.has(file) || !fingerprint || !atPath) return;
    if (!isSameInode(atPath.info, file.info)) return;
    const hasOlder = this.#findNeighbours(file).older !== undefined;
    const free = this.#findFree(file).filter((it) => this.#canBeCopy(file, it, undefined));
    const firstLater = free.findIndex(({ info }) =>
      hasOlder || info.modifiedMs >= file.info.modifiedMs
    );
    // The copy was made about when the last known line was written.
    const near = firstLater < 0
      ? free.slice(-1)
      : free.slice(Math.max(0, firstLater - 1), firstLater + 1);
    for (const place of near) {
      const bytes = place.head?.bytes ?? new Uint8Array();
      const isTooShort = bytes.length < fingerprint.start.length &&
        endOfTwoLines(bytes) === undefined;
      const isOfItsTime = Math.abs(place.info.modifiedMs - file.info.modifiedMs) <= TICK_MS;
      const known = bytes.length < fingerprint.length ? fingerprint.start : fingerprint;
      if (isTooShort ? !hasOlder && !isOfItsTime : !startsWith(bytes, known)) {
        continue;
      }
      const source = this.hasAllRead(file, place) ? place : undefined;
      const proof = isTooShort ? "none" : this.#judge(file, place);
      return void this.matches.set(file, { source, place, proof });
    }
  }

  /** A program has removed the end of the file, such as half a line after its crash. */
  #findTrimmed(file: LogFile): void {
    if (this.matches.has(file) || !isFollowed(file) || file.phase.kind === "cut") return;
    const same = this.#findFree(file).find((it) => isSameInode(it.info, file.info));
    if (same === undefined || file.cursor.mark.offset === 0) return;
    // A rotated file between the two shows that the log was truncated.
    const isRotated = this.#findFree(file).some((it) =>
      it !== same && this.#hasKnownShape(it) && isModifiedSince(it.info, file.info.modifiedMs) &&
      this.order(it, same) < 0
    );
    if (isRotated || !this.hasAllRead(file, same)) return;
    this.matches.set(file, { source: same, place: same, proof: "weak" });
  }

  /** The unknown files between those of the neighbours of `file`. */
  #findFree(file: LogFile): Sighting[] {
    const { older, newer } = this.#findNeighbours(file);
    const { order } = this;
    return this.candidates.filter((it) =>
      it.head !== undefined && !this.isKnown(it) && (!older || order(older, it) < 0) &&
      (!newer || order(it, newer) < 0)
    );
  }

  #findNeighbours(file: LogFile): Record<"older" | "newer", Sighting | undefined> {
    const { files } = this.state;
    const places = files.map((it) => this.matches.get(it)?.place);
    const index = files.indexOf(file);
    // The names of a rotated file say nothing about its own rotations.
    if (this.search.parents.length > 0) return { older: undefined, newer: undefined };
    return {
      older: places.slice(0, index).findLast((it) => it !== undefined),
      newer: places.slice(index + 1).find((it) => it !== undefined),
    };
  }

  /** `same` has the inode of `file`. A file with which it starts is only a backup. */
  #canBeCopy(file: LogFile, sighting: Sighting, same: Sighting | undefined): boolean {
    const { head, path = "" } = sighting;
    if (head === undefined || sighting === this.search.atPath) return false;
    // An empty plain file can be a copy that has only been started.
    if (head.bytes.length === 0 && !(head.isCompressed && file.info.size === 0)) return false;
    if (isBackupOfLog(sighting, same)) return false;
    if (this.#hasKnownShape(sighting)) return true;
    const hasContent = (file.fingerprint?.length ?? file.cursor.mark.offset) > 0;
    const isNamed = parseName(this.search.path, path) !== undefined;
    return isCompressed(path) ? isNamed || hasContent : isNamed && hasContent;
  }

  #hasKnownShape({ path = "" }: Sighting): boolean {
    const shape = parseName(this.search.path, path)?.shape;
    return shape !== undefined &&
      (shape === this.state.shape || hasRotationSuffix(this.search.path, path));
  }

  #judge(file: LogFile, found: Sighting): "strong" | "weak" {
    const known = found.head?.bytes.subarray(0, file.fingerprint?.length) ?? new Uint8Array();
    const isWeak = (known.length < HEAD_BYTES && endOfTwoLines(known) === undefined) ||
      this.candidates.some((it) => it !== found && it.head && isPrefix(known, it.head.bytes));
    return isWeak ? "weak" : "strong";
  }

  #isContinuedBy(file: LogFile, sighting: Sighting): boolean {
    if (file.phase.kind === "foreign" || !hasFingerprint(file, sighting)) return false;
    const isSuspect = file.phase.kind === "missing" && file.phase.cause === "change";
    const isIntact = file.fingerprint !== undefined && isUnchanged(file.info, sighting.info);
    return (isIntact && !isSuspect) || this.hasAllRead(file, sighting);
  }

  hasAllRead({ cursor }: LogFile, { handle, head }: Sighting): boolean {
    if (handle === undefined || head === undefined) return false;
    const { offset: length, checksum } = cursor.mark;
    if (startsWith(head.bytes, { length, checksum })) return true;
    const answer = this.search.compared.get(comparisonKey({ handle, cursor }));
    if (answer === undefined) this.question ??= { handle, cursor };
    return answer ?? true;
  }
}
