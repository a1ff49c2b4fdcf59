/** What a source of files offers to a job. */
import type { Millis } from "../../base/mod.ts";
import { type EarlierProgress, type FileLoad, loadIdOf } from "../../steps/loads.ts";
import type { SourceContext } from "../../steps/step.ts";
import type { FileEnding, FileOrigin, ReadableFile } from "../input.ts";
import type { ReadOptions } from "../record_reader.ts";
import type { WholeFile } from "./whole_files.ts";

export type FileOffer = {
  readonly kind: "files";
  readonly context: SourceContext;
  readonly options: ListingOptions;
  /** Throws PermanentError if the source has no input that it can read. */
  list(): Promise<Listing>;
};

export type ListingOptions = Omit<ReadOptions, "name"> & {
  readonly partitions?: boolean | undefined;
};

export type Listing = {
  /** In the order of their names. */
  readonly files: readonly ListedFile[];
  /** Whether the files are parts of one table, although they have its name in different folders. */
  readonly arePages?: boolean;
  /** What can follow the end of a file; by default nothing. */
  readonly ending?: FileEnding;
  /** The checksum of the options that decide which lines are dead letters. */
  readonly optionsChecksum?: number;
  /** Whether the first run skips what the files have. */
  readonly skipsExisting?: boolean;
  /** Returns a text that is equal for the spellings of one name, if the store has several. */
  readonly nameKey?: (name: string) => string;
  /** Is called if there are no files. Throws PermanentError if that is an error. */
  onEmpty?(hasLoaded: boolean): void;
  /** Returns the entries for the positions that an earlier release has stored. */
  convert?(earlier: EarlierProgress): readonly FileLoad[];
};

/** `readUpTo` is the highest position that was read. */
export type OpenedFile = ReadableFile & Disposable & { readonly readUpTo?: number };

export type ListedFile = {
  /** The path or URL of the file, for messages and records. */
  readonly path: string;
  /** The path below the folder of FROM, which is the same however FROM is written. */
  readonly name: string;
  readonly size: number;
  readonly modifiedMs: Millis;
  /** The time from which a job without a list of loads numbers the records, so that a second run gives them the same ids. */
  readonly changedMs?: Millis;
  /** Changes with the content. Undefined if a change could go unnoticed. */
  readonly version: string | undefined;
  /** A digest of the stored bytes that the listing has. */
  readonly etag?: string | undefined;
  readonly metadata?: FileOrigin["metadata"];
  /** Gives the bytes that were listed. It and the reads throw FileError if they are gone. */
  open(): Promise<OpenedFile>;
  /** Starts to fetch what the next `open` needs. */
  prefetch?(): void;
};

export function listWhole(files: readonly WholeFile[]): Promise<ListedFile[]> {
  return Array.fromAsync(files, async ({ name, content }) => {
    const opened: OpenedFile = {
      read: (at, count) => content.read(at, count),
      readSize: () => content.readSize(),
      [Symbol.dispose]() {},
    };
    const open = (): Promise<OpenedFile> => Promise.resolve(opened);
    return {
      path: name,
      name,
      size: await content.readSize(),
      modifiedMs: 0,
      version: undefined,
      open,
    };
  });
}

/** Returns the entry of a file of which nothing is loaded. `subject` makes its id. */
export function newFileLoad(subject: string, name: string, modifiedMs: Millis): FileLoad {
  return {
    kind: "file",
    id: loadIdOf("file", subject),
    name,
    rows: 0,
    order: 0,
    modifiedMs,
    otherDigests: [],
    written: [],
    settled: 0,
    isComplete: false,
  };
}

/** Returns the entry with all records up to `offset` in the target. */
export function loadedUpTo(load: FileLoad, offset: number): FileLoad {
  return { ...load, settled: offset, written: offset > 0 ? [[0, offset]] : [] };
}
