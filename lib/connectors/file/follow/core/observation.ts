/** What the driver has seen of the files of a log. */
import type { Millis } from "../../../../base/mod.ts";
import type { FileInfo } from "../../../../formats/files/open_file.ts";
import type { Cursor, Handle, LogFile, LogState } from "./state.ts";

export type Head = {
  /** The first bytes, after decompression. */
  readonly bytes: Uint8Array;
  readonly isCompressed: boolean;
  /** Whether compressed data ends within them. */
  readonly isBroken: boolean;
};

export type Sighting = {
  /** Undefined if the file was only listed. */
  readonly handle: Handle | undefined;
  /** Undefined if the file is not in the folder. */
  readonly path: string | undefined;
  readonly info: FileInfo;
  /** Undefined if the file was only listed, or is unchanged. */
  readonly head: Head | undefined;
  /** Whether the driver has opened it at the path. */
  readonly wasAtPath: boolean;
  /** Whether the pattern of the source matches its name. */
  readonly isMatched: boolean;
};

export type Observation = {
  /** The path without links. */
  readonly path: string;
  /** The held files, in the order in which they were opened. With a listing, also those of the folder. */
  readonly sightings: readonly Sighting[];
  /** The entry of `sightings` for the file at the log's path. */
  readonly atPath: Sighting | undefined;
  readonly startedAt: Millis;
  readonly wallMs: Millis;
  /** By how much the last poll was overdue. */
  readonly delayMs: Millis;
  /** Whether the folder can have other files than at the last listing. */
  readonly hasFolderChanged: boolean;
};

/** A file that another log of the source knows. */
export type OtherFile = {
  readonly file: LogFile;
  readonly logName: string;
  /** Whether that log is still a partition of the source. */
  readonly isListed: boolean;
};

export type Parent = Pick<LogState, "shape" | "backups" | "forgotten"> & { readonly name: string };

/** An observation with a listing, during which no file of the log was renamed. */
export type Search = Observation & {
  /** The answers to `compare` effects, by `comparisonKey`. */
  readonly compared: ReadonlyMap<string, boolean>;
  readonly others: readonly OtherFile[];
  /** The logs of which this path can be a rotated name. They have searched since its file was opened. */
  readonly parents: readonly Parent[];
  /** Whether an empty path is the result of a removal, and not of a missing volume. */
  readonly isRemoved: boolean;
  /** Whether the position is that of another path, whose files are no longer wanted. */
  readonly isOfOtherPath: boolean;
  /** For `since: latest`: the file that was at the path when the source first ran. */
  readonly existing: FileInfo | undefined;
};

/** Asks whether a file has all that was read up to the cursor. */
export type Comparison = { readonly handle: Handle; readonly cursor: Cursor };

export function comparisonKey({ handle, cursor: { mark } }: Comparison): string {
  return `${handle} ${mark.offset} ${mark.checksum}`;
}

/** Without times of creation, this can also be a later file with the inode of a deleted one. */
export function isSameInode(a: FileInfo, b: FileInfo): boolean {
  return a.inode === b.inode && (a.bornMs === b.bornMs || a.bornMs === 0 || b.bornMs === 0);
}

export function isUnchanged(a: FileInfo, b: FileInfo): boolean {
  return isSameInode(a, b) && a.size === b.size && a.modifiedMs === b.modifiedMs;
}

/** Some programs keep only the seconds of a time. */
export function isModifiedSince({ modifiedMs }: FileInfo, sinceMs: Millis): boolean {
  return modifiedMs >= (modifiedMs % 1_000 === 0 ? sinceMs - 999 : sinceMs);
}

/** Whether the driver has held the file until this search, so that its reader still has its buffer. */
export function wasHeld({ phase }: LogFile, { sightings }: Search): boolean {
  if (phase.kind === "missing") return phase.cause === "change";
  return phase.kind === "open" && sightings.some(({ handle }) => handle === phase.handle);
}
