/** Converts between the messages of AMQP and records. */
import { Buffer } from "node:buffer";
import type { Message, Options } from "amqplib";
import { formatValue } from "../../base/config/mod.ts";
import { RecordError, type StepRecord } from "../../model/record/mod.ts";
import type { QueueMessage } from "../../steps/queues/queue.ts";
import { RABBITMQ_LIMITS } from "./limits.ts";
import type { FieldValue } from "./properties.ts";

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
/** The client would round a higher one. */
const MAX_TIMESTAMP = Number.MAX_SAFE_INTEGER;

export type Publish = {
  readonly position: number;
  readonly routingKey: string;
  readonly content: Buffer;
  readonly options: Options.Publish;
};

type Content = QueueMessage<unknown>["content"];

/** `properties` are those of `decodeProperties`. */
export function toContent({ content, fields, properties }: Message): Content {
  let metadata: Map<string, string> | undefined;
  for (const [name, value] of Object.entries(properties.headers ?? {})) {
    (metadata ??= new Map()).set(name, toText(value));
  }
  for (const name of PROPERTIES) {
    const value: unknown = properties[name];
    if (value !== undefined) (metadata ??= new Map()).set(PREFIX + name, String(value));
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

function toText(value: FieldValue): string {
  return typeof value === "string" ? value : toJson(value);
}

function toJson(value: FieldValue): string {
  if (typeof value === "bigint") return String(value);
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map(toJson)}]`;
  return `{${Object.entries(value).map(([name, it]) => `${JSON.stringify(name)}:${toJson(it)}`)}}`;
}

/** Throws RecordError. */
export function toPublishOptions({ metadata }: StepRecord): Options.Publish {
  const headers: Record<string, string> = {};
  const options: Options.Publish = { mandatory: true, persistent: true, headers };
  let headerBytes = 0;
  for (const [name, value] of metadata) {
    const property = PROPERTIES.find((it) => name === PREFIX + it);
    if (property === "priority") options.priority = toNumber(name, value, 255);
    else if (property === "timestamp") options.timestamp = toNumber(name, value, MAX_TIMESTAMP);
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
