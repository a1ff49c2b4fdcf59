import type { Millis } from "../../../../base/mod.ts";
import type { Duration } from "../../../../../proto/gen/google/protobuf/Duration.ts";
import type { Timestamp } from "../../../../../proto/gen/google/protobuf/Timestamp.ts";

/** `wallTime`: milliseconds since the epoch, with fractions. */
export function toTimestamp(wallTime: Millis): Timestamp {
  const seconds = Math.floor(wallTime / 1_000);
  return { seconds, nanos: Math.floor((wallTime - seconds * 1_000) * 1e6) };
}

/** `duration` must not be negative. */
export function toDuration(duration: Millis): Duration {
  const seconds = Math.floor(duration / 1_000);
  return { seconds, nanos: Math.floor((duration - seconds * 1_000) * 1e6) };
}
