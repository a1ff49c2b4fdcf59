/**
 * Converts between Kafka messages and records. A record cannot tell null from empty, and its metadata
 * are a map of strings, so two reserved entries carry the rest from a source to a sink.
 */
import { Buffer, isUtf8 } from "node:buffer";
import * as z from "zod";
import { RecordError, type StepRecord } from "../../model/record/mod.ts";
import { EMPTY_PARTS } from "../../steps/tombstone.ts";

/** All headers as a JSON list of names and values in base64, if the other entries are not exact. */
export const EXACT_HEADERS = "conveyor.kafka.headers";

type Header = readonly [name: Buffer | null, value: Buffer | null];

export type MessageParts = {
  readonly key: Buffer | null;
  readonly value: Uint8Array | null;
  readonly headers: readonly Header[];
};

const HEADER_LIST = z.array(z.tuple([z.base64(), z.base64().nullable()]));

export function toMetadata(message: MessageParts): Map<string, string> {
  const { headers } = message;
  const metadata = headersAsText(headers);
  if (metadata.size < headers.length || !headers.every((header) => header.every(isText))) {
    const list = headers.map(([name, value]) => [toBase64(name) ?? "", toBase64(value)]);
    metadata.set(EXACT_HEADERS, JSON.stringify(list));
  }
  const empty = (["key", "value"] as const).filter((part) => message[part]?.length === 0);
  if (empty.length > 0) metadata.set(EMPTY_PARTS, empty.join());
  return metadata;
}

/** The value is text where that costs less. Throws RecordError if a reserved entry is invalid. */
export function toMessageParts(
  record: StepRecord,
): Omit<MessageParts, "value"> & { readonly value: Uint8Array | string | null } {
  const { key, metadata } = record;
  const payload = record.knownText ?? record.payload;
  const empty = metadata.get(EMPTY_PARTS) ?? "";
  return {
    key: key.length > 0 || empty.includes("key") ? toBuffer(key) : null,
    // Without a value, a compacted topic deletes the key.
    value: payload.length > 0 || empty.includes("value") ? payload : null,
    headers: toHeaders(metadata),
  };
}

/** Entries that a transform has changed or removed take precedence over the exact headers. */
function toHeaders(metadata: ReadonlyMap<string, string>): Header[] {
  if (metadata.size === 0) return [];
  const exact = parseHeaders(metadata.get(EXACT_HEADERS));
  const original = headersAsText(exact);
  const isUnchanged = (name: string) =>
    isReserved(name) || metadata.get(name) === original.get(name);
  const changed = [...metadata].filter(([name]) => !isUnchanged(name));
  return [
    ...exact.filter(([name]) => isUnchanged(String(name))),
    ...changed.map(([name, value]): Header => [Buffer.from(name), Buffer.from(value)]),
  ];
}

function parseHeaders(json: string | undefined): Header[] {
  if (json === undefined) return [];
  try {
    return HEADER_LIST.parse(JSON.parse(json)).map(([name, value]) => {
      return [Buffer.from(name, "base64"), value === null ? null : Buffer.from(value, "base64")];
    });
  } catch {
    throw new RecordError(`the metadata ${EXACT_HEADERS} is not a list of headers; remove it`);
  }
}

/** The last value of each name. */
function headersAsText(headers: readonly Header[]): Map<string, string> {
  const entries = headers.map(([name, value]) => [`${name ?? ""}`, `${value ?? ""}`] as const);
  return new Map(entries.filter(([name]) => !isReserved(name)));
}

function isReserved(name: string): boolean {
  return name === EMPTY_PARTS || name === EXACT_HEADERS;
}

function isText(bytes: Buffer | null): boolean {
  return bytes !== null && isUtf8(bytes);
}

function toBase64(bytes: Buffer | null): string | null {
  return bytes && bytes.toString("base64");
}

function toBuffer(bytes: Uint8Array): Buffer {
  if (bytes instanceof Buffer) return bytes;
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
