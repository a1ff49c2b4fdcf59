/** What a source of files tells the list of loads about its input. */
import type { Millis } from "../../base/mod.ts";
import { type FileLoad, loadIdOf } from "../../steps/loads.ts";
import type { FileOrigin, ReadableFile } from "../input.ts";

export type ListedFile = {
  /** The path or URL of the file, for messages and records. */
  readonly path: string;
  /** The path below the folder of FROM, which is the same however FROM is written. */
  readonly name: string;
  readonly size: number;
  readonly modifiedMs: Millis;
  /** Changes with the content. Undefined if a change could go unnoticed. */
  readonly version: string | undefined;
  /** A digest of the stored bytes that the listing has. */
  readonly etag?: string | undefined;
  readonly metadata?: FileOrigin["metadata"];
  /** Gives the bytes that were listed. Throws FileError if they are gone. */
  use<T>(read: (file: ReadableFile) => Promise<T>): Promise<T>;
};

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

/** Without its digest and version, the entry continues if the file comes back. */
export function givenUp(load: FileLoad): FileLoad {
  return { ...load, isComplete: true, digest: undefined, version: undefined };
}
