/** Unpacks a message of a broker that declares its compression. */
import * as zlib from "node:zlib";
import { formatValue } from "../base/config/mod.ts";
import { STEP_LIMITS } from "../base/mod.ts";
import { RecordError, type SourceRecord } from "../model/record/mod.ts";

type Content = Pick<SourceRecord, "payload" | "metadata" | "error">;
type Unpack = (bytes: Uint8Array, options: { readonly maxOutputLength: number }) => Uint8Array;

/** The property of AMQP, the header of HTTP, and the header of Celery. */
const DECLARATION = /^(amqp\.contentEncoding|content-encoding|compression)$/i;
/** A declaration can also be a charset, such as `utf-8`. Spring has both, as in `gzip:UTF-8`. */
const COMPRESSION =
  /^(?:application\/)?(?:x-)?(gzip|deflate|zlib|br|brotli|zstd|bzip2|bz2|lz4|lzma|xz|snappy|s2|zip)\b/i;

const UNPACKERS: Readonly<Record<string, Unpack>> = {
  gzip: zlib.unzipSync,
  deflate: zlib.unzipSync,
  zlib: zlib.unzipSync,
  br: zlib.brotliDecompressSync,
  brotli: zlib.brotliDecompressSync,
  zstd: zlib.zstdDecompressSync,
};

/** Whether a header or property says that the payload is compressed. */
export function declaresCompression(name: string, value: string): boolean {
  return DECLARATION.test(name) && COMPRESSION.test(value);
}

/** `declared`: a value that `declaresCompression`. Throws RecordError. */
export function unpackPayload(payload: Uint8Array, declared: string): Uint8Array {
  if (payload.length === 0) return payload;
  const unpack = UNPACKERS[COMPRESSION.exec(declared)?.[1]?.toLowerCase() ?? ""];
  const subject = `the message declares the compression ${formatValue(declared)}`;
  if (unpack === undefined) {
    throw new RecordError(`${subject}, which is not supported; send gzip, deflate, br or zstd`);
  }
  const maxOutputLength = STEP_LIMITS.sourceRecordBytes;
  try {
    return unpack(payload, { maxOutputLength });
  } catch (error) {
    throw new RecordError(
      error instanceof RangeError
        ? `${subject}, and unpacks to more than ${maxOutputLength} bytes, the limit of a record; send it in parts`
        : `${subject}, but cannot be unpacked (${(error as Error).message}); correct its sender`,
    );
  }
}

/** The result lacks the declaration, which a sink would pass on. A message that cannot be unpacked gets an error. */
export function unpackMessage<T extends Content>(content: T): T {
  if (content.metadata === undefined || content.error !== undefined) return content;
  for (const [name, value] of content.metadata) {
    if (!declaresCompression(name, value)) continue;
    try {
      const payload = unpackPayload(content.payload, value);
      const metadata = new Map([...content.metadata].filter((it) => !declaresCompression(...it)));
      return { ...content, payload, metadata };
    } catch (error) {
      if (!(error instanceof RecordError)) throw error;
      return { ...content, error: error.message };
    }
  }
  return content;
}
