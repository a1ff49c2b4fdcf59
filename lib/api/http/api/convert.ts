/** Converts parts of gRPC messages to JSON. */
import { Buffer, isUtf8 } from "node:buffer";
import type { Record__Output } from "../../../../proto/gen/conveyor_etl/common/Record.ts";
import type { HeldPartition__Output } from "../../../../proto/gen/conveyor_etl/router/HeldPartition.ts";
import type { SearchCounts__Output } from "../../../../proto/gen/conveyor_etl/router/SearchCounts.ts";
import type { Timestamp__Output } from "../../../../proto/gen/google/protobuf/Timestamp.ts";
import type { ApiBytes, ApiRecord, HeldPartition, SearchCounts } from "./contract.ts";

export function toTime(time: Timestamp__Output): string;
export function toTime(time: Timestamp__Output | null | undefined): string | null;
export function toTime(time: Timestamp__Output | null | undefined): string | null {
  if (!time) return null;
  const date = new Date(Number(time.seconds) * 1_000 + time.nanos / 1e6);
  // Clients can send times that a calendar does not have.
  return Number.isNaN(date.getTime()) ? null : date.toISOString();
}

/** `SERVICE_TYPE_SINK` becomes `sink`. The type lists the names that the response may have. */
export function toEnum<Name extends string>(name: string, prefix: string): Name {
  return name.replace(prefix, "").toLowerCase() as Name;
}

/** For example `[::1]:7001`; "" without an endpoint. */
export function toAddress(
  endpoint: { readonly host: string; readonly port: number } | null | undefined,
): string {
  if (!endpoint) return "";
  const { host, port } = endpoint;
  return `${host.includes(":") ? `[${host}]` : host}:${port}`;
}

/** Text stays readable; it is cut off between two characters. */
export function toBytes(value: Uint8Array | string, limit = Infinity): ApiBytes {
  const bytes = Buffer.from(value);
  const isTruncated = bytes.length > limit;
  const shown = isTruncated ? bytes.subarray(0, limit) : bytes;
  const rest = { byte_length: bytes.length, is_truncated: isTruncated };
  if (!isText(bytes)) return { encoding: "base64", value: shown.toString("base64"), ...rest };
  const text = new TextDecoder("utf-8", { ignoreBOM: true }).decode(shown, { stream: true });
  return { encoding: "text", value: text, ...rest };
}

/** Whether it can be edited as text and comes back unchanged. */
function isText(bytes: Buffer): boolean {
  // deno-lint-ignore no-control-regex -- these characters are in binary data only
  return isUtf8(bytes) && !/[\x00-\x08\x0b\x0c\x0e-\x1f]/.test(bytes.toString("latin1"));
}

export function toHeldPartition(
  { source_id, partition, node_id, after_offset }: HeldPartition__Output,
): HeldPartition {
  return { source_id, partition, node_id: Number(node_id), after_offset };
}

export function toRecord(record: Record__Output | null, payloadLimit?: number): ApiRecord {
  const id = record?.id;
  return {
    source_id: id?.source_id ?? "",
    partition: id?.partition ?? 0,
    offset: id?.sequence_number ?? "0",
    type: record?.record_type ?? "",
    key: toBytes(record?.key ?? "", payloadLimit),
    payload: toBytes(record?.payload ?? "", payloadLimit),
    metadata: record?.metadata ?? {},
    event_time: toTime(record?.event_time),
  };
}

export function toSearchCounts(counts: SearchCounts__Output | null): SearchCounts {
  const { searched = 0, failed = 0, first_error = "", unsearched = 0 } = counts ?? {};
  return {
    searched: Number(searched),
    failed: Number(failed),
    first_error,
    unsearched: Number(unsearched),
  };
}
