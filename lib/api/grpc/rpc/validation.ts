/** Validation of request fields. All errors are collected and reported together. */
import { Buffer } from "node:buffer";
import {
  ConveyorError,
  type FieldError,
  hasControlCharacter,
  invalidArgument,
  type Millis,
  REQUEST_LIMITS,
} from "../../../base/mod.ts";
import type { Duration__Output } from "../../../../proto/gen/google/protobuf/Duration.ts";
import type { Timestamp__Output } from "../../../../proto/gen/google/protobuf/Timestamp.ts";

/** Validation errors of one request. */
export class RequestErrors {
  #errors: FieldError[] | undefined;

  add(path: string, message: string): void {
    (this.#errors ??= []).push({ path, message });
  }

  get list(): readonly FieldError[] {
    return this.#errors ?? [];
  }

  /** Throws `invalid_argument` that lists all errors. */
  throwIfAny(): void {
    if (this.#errors !== undefined) throw invalidArgument(this.#errors);
  }
}

/** 1 to 256 bytes of UTF-8 without control characters. */
export function checkId(errors: RequestErrors, path: string, id: string): void {
  if (id === "") errors.add(path, "is missing");
  else checkName(errors, path, id);
}

/** Returns an id field; throws `invalid_argument` when it is not valid. */
export function requireId(path: string, id: string): string {
  const errors = new RequestErrors();
  checkId(errors, path, id);
  errors.throwIfAny();
  return id;
}

/** Like `checkId`, but may be empty. */
export function checkName(errors: RequestErrors, path: string, name: string): void {
  checkByteLength(errors, path, name, REQUEST_LIMITS.idBytes);
  if (hasControlCharacter(name)) errors.add(path, "contains a control character");
}

export function checkString(errors: RequestErrors, path: string, value: string): void {
  checkByteLength(errors, path, value, REQUEST_LIMITS.textBytes);
}

export function checkNames(errors: RequestErrors, path: string, names: readonly string[]): void {
  if (!checkCount(errors, path, names.length, REQUEST_LIMITS.listItems)) return;
  for (let i = 0; i < names.length; i++) checkName(errors, `${path}[${i}]`, names[i] ?? "");
}

/** Labels, or a label selector. */
export function checkLabels(
  errors: RequestErrors,
  path: string,
  labels: Readonly<Record<string, string>>,
): ReadonlyMap<string, string> {
  const entries = Object.entries(labels);
  if (!checkCount(errors, path, entries.length, REQUEST_LIMITS.labels)) return NO_LABELS;
  for (const [key, value] of entries) {
    const entryPath = mapEntryPath(path, key);
    checkId(errors, entryPath, key);
    checkString(errors, entryPath, value);
  }
  return entries.length === 0 ? NO_LABELS : new Map(entries);
}

const NO_LABELS: ReadonlyMap<string, string> = new Map();

/** Returns false, and adds an error, if `count` exceeds `limit`. */
export function checkCount(
  errors: RequestErrors,
  path: string,
  count: number,
  limit: number,
): boolean {
  if (count <= limit) return true;
  errors.add(path, `has ${count} entries, the limit is ${limit}`);
  return false;
}

/** Checks the `limit` field of a list request. */
export function checkPageSize(errors: RequestErrors, pageSize: number, limit: number): void {
  if (pageSize > limit) errors.add("limit", `must be at most ${limit}, got ${pageSize}`);
}

/** Checks the encoded size of a request, or of the field at `path`. */
export function checkSize(
  errors: RequestErrors,
  path: string,
  sizeBytes: number,
  limit: number,
): void {
  if (sizeBytes > limit) errors.add(path, `is ${sizeBytes} bytes, the limit is ${limit}`);
}

export function checkByteLength(
  errors: RequestErrors,
  path: string,
  value: string,
  limit: number,
): void {
  // A UTF-16 unit takes at most three bytes of UTF-8, so short strings need not be measured.
  if (value.length * 3 > limit) checkSize(errors, path, Buffer.byteLength(value), limit);
}

export function checkPort(errors: RequestErrors, path: string, port: number): void {
  if (port >= 1 && port <= REQUEST_LIMITS.portMax) return;
  errors.add(path, `must be 1 to ${REQUEST_LIMITS.portMax}, got ${port}`);
}

/** Looks up an enum value. An unknown value arrives as its number and has no entry in `values`. */
export function parseEnum<Value>(
  errors: RequestErrors,
  path: string,
  values: ReadonlyMap<string, Value>,
  name: string | number,
): Value | undefined {
  const value = values.get(String(name));
  if (value === undefined) {
    errors.add(path, `must be one of ${[...values.keys()].join(", ")}, got ${name}`);
  }
  return value;
}

/** The path of a map entry. Clients choose the key, so it is quoted and truncated. */
export function mapEntryPath(path: string, key: string): string {
  const truncated = key.length > 64 ? `${key.slice(0, 64)}…` : key;
  return `${path}[${JSON.stringify(truncated)}]`;
}

/** Protobuf's limit for a Duration: about 10,000 years. */
const DURATION_SECONDS_MAX = 315_576_000_000;

/** Returns a Duration in milliseconds, rounded up; NaN, with an error added, if it is invalid. */
export function checkDuration(
  errors: RequestErrors,
  path: string,
  duration: Duration__Output,
): Millis {
  const seconds = Number(duration.seconds);
  const { nanos } = duration;
  const signsAgree = nanos === 0 || seconds === 0 || (nanos > 0) === (seconds > 0);
  if (Math.abs(seconds) > DURATION_SECONDS_MAX || Math.abs(nanos) > 999_999_999 || !signsAgree) {
    errors.add(path, "is not a valid Duration");
    return NaN;
  }
  return Math.ceil(seconds * 1_000 + nanos / 1e6);
}

/** Protobuf's limits for a Timestamp: the years 1 to 9999. */
const TIMESTAMP_SECONDS_MIN = -62_135_596_800;
const TIMESTAMP_SECONDS_MAX = 253_402_300_799;

export function checkTimestamp(
  errors: RequestErrors,
  path: string,
  timestamp: Timestamp__Output,
): void {
  const seconds = Number(timestamp.seconds);
  const { nanos } = timestamp;
  const isValid = seconds >= TIMESTAMP_SECONDS_MIN && seconds <= TIMESTAMP_SECONDS_MAX &&
    nanos >= 0 && nanos <= 999_999_999;
  if (!isValid) errors.add(path, "is not a valid Timestamp");
}

/** Throws `invalid_argument` for a revision above 2^53 - 1, which no cluster reaches. */
export function parseRevision(path: string, value: string): number {
  const revision = Number(value);
  if (Number.isSafeInteger(revision)) return revision;
  throw new ConveyorError("invalid_argument", `${path}: ${value} is beyond the current revision`);
}
