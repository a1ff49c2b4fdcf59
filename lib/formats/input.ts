/** What a transport gives a format, and what it gets back. */
import type { Buffer } from "node:buffer";
import type { SourceRecords } from "../model/record/mod.ts";
import type { Ending } from "./file_text.ts";

/** A local file, an object, standard input or a body. */
export interface ReadableFile {
  /** Returns fewer than `count` bytes only at the end of what is there. */
  read(at: number, count: number): Promise<Buffer>;
  /** Only for a format that is read from its end. A stream is then kept in memory. */
  readSize(): Promise<number>;
}

/** A place in a file, with a checksum of everything before it. */
export type Mark = {
  /** Bytes of text, or rows of a block format. */
  readonly offset: number;
  /** Line breaks before `offset`. */
  readonly lineBreaks: number;
  readonly checksum: number;
};

/** What can follow the end of the file. */
export type FileEnding = Exclude<Ending, "more" | "limit">;

export type FileRecord = {
  /** For a dead letter, its text as it is in the file. */
  readonly payload: Uint8Array;
  readonly error: string | undefined;
  /** The first line or row is 1. */
  readonly line: number;
};

export type FileOrigin = {
  /** For messages. */
  readonly name: string;
  /** Of every record; `file` with the name by default. */
  readonly metadata?: readonly (readonly [string, string])[];
  /** Added to the offset behind a record. */
  readonly base: bigint;
  readonly detected: string;
  readonly positionAt: (mark: Mark, openBytes: number) => Uint8Array;
};

/** The records of one read. */
export interface Records extends Iterable<FileRecord> {
  readonly length: number;
  readonly hasErrors: boolean;
  /** Bytes of the record, if only the end of the file has ended it. */
  openBytesAt(index: number): number;
  toSourceRecords(origin: FileOrigin): SourceRecords;
}

/** Reads the records of a file. Its methods throw FileError and FileChangedError. */
export interface RecordReader {
  /** Behind the last record. */
  readonly mark: Mark;
  /** What the format has found out and must keep; undefined while the file is too short. */
  readonly detected: string | undefined;
  /** The text that was read from the file and is not part of a record yet. */
  readonly rest: Uint8Array;
  /** What that text lacks; "" if there is none. */
  readonly waitsFor: string;
  /** The file is complete or broken: it cannot grow. */
  readonly isCompressed: boolean;
  /** Whether offsets are those in the file. */
  readonly isPlain: boolean;
  /** The entry `PATH_TYPES_KEY` of the file. */
  readonly pathTypes?: string | undefined;
  /** Passes what is before `offset`. False if the file is shorter. */
  skipTo(offset: number): Promise<boolean>;
  /** Continues at a mark that is known to be right. Requires `isPlain`. */
  seek(mark: Mark): void;
  /** Whether the text continues without a line break. */
  isMidLine(): Promise<boolean>;
  /** The next records; none at the end of the file. */
  read(ending: FileEnding): Promise<Records>;
  /** The records in what has been read, for a file that cannot be read any further. */
  readRest(ending: FileEnding): Records;
}

export function fileOf(bytes: Buffer): ReadableFile {
  return {
    read: (at, count) => Promise.resolve(bytes.subarray(at, at + count)),
    readSize: () => Promise.resolve(bytes.length),
  };
}
