import type { Timestamp__Output } from "../../../proto/gen/google/protobuf/Timestamp.ts";

/** For example `2026-01-31T12:00:00.5Z`; "" without a time. */
export function formatTime(time: Timestamp__Output | null | undefined): string {
  if (!time) return "";
  const date = new Date(Number(time.seconds) * 1_000);
  if (Number.isNaN(date.getTime())) return `${time.seconds} s`;
  const fraction = String(time.nanos).padStart(9, "0").replace(/0+$/, "");
  return date.toISOString().replace(".000Z", fraction === "" ? "Z" : `.${fraction}Z`);
}

export function toTimestamp(time: string): { seconds: number; nanos: number } {
  const ms = Date.parse(time);
  return { seconds: Math.floor(ms / 1_000), nanos: ms % 1_000 * 1e6 };
}

/** Returns "1 record" or "2 records". */
export function formatCount(count: number | string, noun: string): string {
  return `${count} ${noun}${Number(count) === 1 ? "" : "s"}`;
}

/** Returns a field of a response that a node always sets, although protobuf cannot declare that. */
export function required<Message>(field: Message | null): Message {
  if (field === null) throw new Error("the response of the node lacks a field");
  return field;
}
