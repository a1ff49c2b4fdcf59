/** How `SourceRecord.error` travels with a stored record until it becomes a dead letter. */
import { crc32 } from "node:zlib";

export const ERROR = "parse_error";
/** The header of a row of CSV that can be corrected as a row. */
export const ROW_HEADER = "parse_header";
/** Ties the error to one payload: a corrected one passes, and so does a copy in another pipeline. */
const CHECKSUM = "parse_error_checksum";

type SourceTraits = { readonly needsJsonCorrection?: boolean };

type ReadRecord = {
  readonly mayHaveSourceError: boolean;
  readonly sourceId: string;
  readonly payload: Uint8Array;
  readonly metadata: ReadonlyMap<string, string>;
};

export function sourceErrorMetadata(
  sourceId: string,
  payload: Uint8Array,
  error: string,
): readonly (readonly [name: string, value: string])[] {
  return [[ERROR, error], [CHECKSUM, checksumOf(sourceId, payload)]];
}

/**
 * Why a built-in source could not read a record; undefined if it could, or if the
 * record was corrected.
 */
export function sourceErrorOf(source: SourceTraits, record: ReadRecord): string | undefined {
  if (!record.mayHaveSourceError) return undefined;
  const { sourceId, payload, metadata } = record;
  const error = metadata.get(ERROR);
  if (metadata.get(CHECKSUM) === checksumOf(sourceId, payload)) return error;
  if (!source.needsJsonCorrection || isJson(payload, metadata.has(CHECKSUM))) return undefined;
  if (!error || !metadata.has(CHECKSUM)) return error;
  return metadata.has(ROW_HEADER)
    ? `${error}; correct it, or write it as a JSON object`
    : "the correction is not JSON, which this source needs; write it as a JSON object with a " +
      `field for each column (the error before the correction: ${error})`;
}

function checksumOf(sourceId: string, payload: Uint8Array): string {
  return String(crc32(payload, crc32(sourceId)));
}

function isJson(payload: Uint8Array, mayBeAnyValue: boolean): boolean {
  try {
    const value: unknown = JSON.parse(new TextDecoder("utf-8", { fatal: true }).decode(payload));
    return mayBeAnyValue || (typeof value === "object" && value !== null);
  } catch {
    return false;
  }
}
