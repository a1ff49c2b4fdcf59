import { crc32 } from "node:zlib";
import { FatalError } from "../../../base/mod.ts";

/** Version of the on-disk format. */
export const FORMAT = 1;

/**
 * The newest format of a data directory as a whole, which is that of its identity file. A program reads
 * that file first, so an older one refuses the directory before it misreads anything.
 *
 * 2: all values in Deno KV are bytes.
 */
export const DIRECTORY_FORMAT = 2;

/** A JSON string with its checksum, because the database does not detect flipped bits. */
export type ChecksummedJson = { readonly text: string; readonly checksum: number };

/**
 * Encodes a value as JSON with a checksum. `kind` is part of the checksum, so a value cannot be
 * mistaken for one of another kind.
 */
export function encodeChecksummed(kind: string, value: unknown, format = FORMAT): ChecksummedJson {
  const text = JSON.stringify({ format, value });
  return { text, checksum: checksumOf(kind, text) };
}

/**
 * Returns the decoded value. Throws FatalError if the checksum does not match or the format is
 * newer. `what` names the value in the error message.
 */
export function decodeChecksummed<T>(kind: string, stored: unknown, what: string): T {
  return decodeVersioned<T>(kind, stored, what, FORMAT).value;
}

/** The same for a value that has several formats, up to `newest`. */
export function decodeVersioned<T>(
  kind: string,
  stored: unknown,
  what: string,
  newest: number,
): { readonly format: number; readonly value: T } {
  const { text, checksum } = (stored ?? {}) as Partial<ChecksummedJson>;
  if (typeof text !== "string" || checksumOf(kind, text) !== checksum) {
    throw new FatalError(`${what} is damaged: replace the node, or restore a backup`);
  }
  const { format, value } = JSON.parse(text) as { format: number; value: T };
  checkFormat(what, format, newest);
  return { format, value };
}

/** Throws FatalError if `what` was written by a newer version of the program. */
export function checkFormat(what: string, format: unknown, newest = FORMAT): void {
  if (typeof format === "number" && format >= FORMAT && format <= newest) return;
  throw new FatalError(
    `${what} is in format ${format}, but this program supports format ${newest}: use a newer version of the program`,
  );
}

function checksumOf(kind: string, text: string): number {
  return crc32(text, crc32(kind));
}
