/** Converts between the messages of AMQP and records. */
import { Buffer, isUtf8 } from "node:buffer";
import type { Message, Options } from "amqplib";
import { formatValue } from "../../base/config/mod.ts";
import { RecordError, type StepRecord } from "../../model/record/mod.ts";
import type { QueueMessage } from "../../steps/queues/queue.ts";
import { RABBITMQ_LIMITS } from "./limits.ts";

const PREFIX = "amqp.";
/** The properties that travel as metadata. The server obeys the others, such as `expiration` and `userId`. */
const PROPERTIES = [
  "contentType",
  "contentEncoding",
  "messageId",
  "correlationId",
  "replyTo",
  "type",
  "appId",
  "priority",
  "timestamp",
] as const;
/** The server writes these headers, or routes by them. */
const OF_SERVER =
  /^(CC|BCC|x-(death|(first|last)-death-.*|(delivery|acquired)-count|stream-offset|received-from))$/;
/** Many publishers write milliseconds, although AMQP has seconds. */
const MAX_SECONDS = 1e11;
/** A later time is in another unit, and no date. */
const MAX_MS = 1e14;

export type Publish = {
  readonly position: number;
  readonly routingKey: string;
  readonly content: Buffer;
  readonly options: Options.Publish;
};

type Content = QueueMessage<unknown>["content"];

/** `onChanged` is called for a header or property that the client has not decoded exactly. */
export function toContent(
  { content, fields, properties }: Message,
  onChanged: (header: string) => void,
): Content {
  let metadata: Map<string, string> | undefined;
  for (const [name, value] of Object.entries(properties.headers ?? {})) {
    const text = toText(value);
    const isRounded = Number.isInteger(value) && !Number.isSafeInteger(value);
    if (isRounded || text.includes("\ufffd")) onChanged(name);
    (metadata ??= new Map()).set(name, text);
  }
  for (const name of PROPERTIES) {
    const value: unknown = properties[name];
    if (value === undefined) continue;
    if (String(value).includes("\ufffd")) onChanged(PREFIX + name);
    (metadata ??= new Map()).set(PREFIX + name, String(value));
  }
  const time = Number(properties.timestamp);
  const timeMs = time < MAX_SECONDS ? 1_000 * time : time;
  return {
    payload: content,
    recordType: fields.routingKey,
    eventTimeMs: timeMs > 0 && timeMs < MAX_MS ? timeMs : undefined,
    metadata,
  };
}

function toText(value: unknown): string {
  const plain = toPlain(value);
  return typeof plain === "string" ? plain : JSON.stringify(plain);
}

/** The client marks timestamps and decimals with the field `!`. */
function toPlain(value: unknown): unknown {
  if (Buffer.isBuffer(value)) return value.toString(isUtf8(value) ? "utf8" : "base64");
  if (Array.isArray(value)) return value.map(toPlain);
  if (typeof value !== "object" || value === null) return value;
  const { "!": type, value: inner } = value as Record<string, unknown>;
  if (type === "timestamp") return inner;
  if (type === "decimal") {
    const { digits, places } = inner as { readonly digits: number; readonly places: number };
    // The client reads the digits without their sign, which other clients write.
    return Number(`${digits | 0}e-${places}`);
  }
  const fields = Object.entries(type === "table" ? inner as object : value);
  return Object.fromEntries(fields.map(([name, it]) => [name, toPlain(it)]));
}

/** Throws RecordError. */
export function toPublishOptions({ metadata }: StepRecord): Options.Publish {
  const headers: Record<string, string> = {};
  const options: Options.Publish = { mandatory: true, persistent: true, headers };
  let headerBytes = 0;
  for (const [name, value] of metadata) {
    const property = PROPERTIES.find((it) => name === PREFIX + it);
    if (property === "priority") options.priority = toNumber(name, value, 255);
    else if (property === "timestamp") options.timestamp = toNumber(name, value, 2 ** 63);
    else if (property !== undefined) options[property] = checkLength(`the metadata ${name}`, value);
    else if (!OF_SERVER.test(name)) {
      checkLength("the name of a metadata entry", name);
      // An assignment would ignore the name `__proto__`.
      Object.defineProperty(headers, name, { value, enumerable: true });
      headerBytes += Buffer.byteLength(name) + Buffer.byteLength(value) + 6;
    }
  }
  if (headerBytes <= RABBITMQ_LIMITS.headerBytes) return options;
  throw new RecordError(
    `the metadata are ${headerBytes} bytes; the limit for headers is ${RABBITMQ_LIMITS.headerBytes}`,
  );
}

/** Returns `text`. Throws RecordError. */
export function checkLength(what: string, text: string): string {
  const bytes = Buffer.byteLength(text);
  if (bytes <= RABBITMQ_LIMITS.nameBytes) return text;
  throw new RecordError(`${what} is ${bytes} bytes; the limit is ${RABBITMQ_LIMITS.nameBytes}`);
}

function toNumber(name: string, text: string, max: number): number {
  if (/^\d+$/.test(text) && Number(text) <= max) return Number(text);
  throw new RecordError(
    `the metadata ${name} is ${formatValue(text)}; it must be a number from 0 to ${max}`,
  );
}
