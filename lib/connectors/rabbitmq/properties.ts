/** Decodes the properties of a message. The client rounds integers above 2^53, and replaces bytes that are not UTF-8. */
import { type Buffer, isUtf8 } from "node:buffer";

/** An integer of 64 bits is a bigint. Bytes that are not UTF-8 are in base64. */
export type FieldValue = string | number | bigint | boolean | null | FieldValue[] | FieldTable;
export type FieldTable = { [name: string]: FieldValue };

/** In the order of their flags, from the highest bit. */
const PROPERTY_TYPES = Object.entries({
  contentType: "short",
  contentEncoding: "short",
  headers: "F",
  deliveryMode: "B",
  priority: "B",
  correlationId: "short",
  replyTo: "short",
  expiration: "short",
  messageId: "short",
  timestamp: "T",
  type: "short",
  userId: "short",
  appId: "short",
  clusterId: "short",
});
/** The flags follow the frame's type, channel and size, and the class, weight and size of the body. */
const FLAGS_OFFSET = 19;
/** A deeper list or table stays in its encoding, in base64, since it could overflow the stack. */
const MAX_DEPTH = 100;

/** `frame` starts with a content header, which the client has validated. */
export function decodeProperties(frame: Buffer): FieldTable {
  const flags = frame.readUInt16BE(FLAGS_OFFSET);
  const reader = new FieldReader(frame, FLAGS_OFFSET + 2);
  const properties: FieldTable = {};
  for (const [index, [name, type]] of PROPERTY_TYPES.entries()) {
    if (flags & (0x8000 >> index)) properties[name] = reader.read(type, 0);
  }
  return properties;
}

class FieldReader {
  constructor(private readonly bytes: Buffer, private offset: number) {}

  /** `type` is a [tag of RabbitMQ](https://www.rabbitmq.com/amqp-0-9-1-errata#section_3), or `short` for a short string. */
  read(type: string, depth: number): FieldValue {
    const { bytes } = this;
    switch (type) {
      case "short":
        return this.#readText(bytes.readUInt8(this.#skip(1)));
      case "S":
      case "x":
        return this.#readText(bytes.readUInt32BE(this.#skip(4)));
      case "t":
        return bytes.readUInt8(this.#skip(1)) !== 0;
      case "b":
        return bytes.readInt8(this.#skip(1));
      case "B":
        return bytes.readUInt8(this.#skip(1));
      case "s":
        return bytes.readInt16BE(this.#skip(2));
      case "u":
        return bytes.readUInt16BE(this.#skip(2));
      case "I":
        return bytes.readInt32BE(this.#skip(4));
      case "i":
        return bytes.readUInt32BE(this.#skip(4));
      case "l":
      case "L":
        return bytes.readBigInt64BE(this.#skip(8));
      case "T":
        return bytes.readBigUInt64BE(this.#skip(8));
      case "f":
        return bytes.readFloatBE(this.#skip(4));
      case "d":
        return bytes.readDoubleBE(this.#skip(8));
      case "D": {
        const places = bytes.readUInt8(this.#skip(1));
        return Number(`${bytes.readInt32BE(this.#skip(4))}e-${places}`);
      }
      case "A":
      case "F":
        return this.#readItems(type === "F", depth + 1);
      default:
        return null;
    }
  }

  #readItems(hasNames: boolean, depth: number): FieldValue {
    const length = this.bytes.readUInt32BE(this.#skip(4));
    const end = this.offset + length;
    if (depth > MAX_DEPTH) return this.bytes.toString("base64", this.#skip(length), end);
    const items: [string, FieldValue][] = [];
    while (this.offset < end) {
      const name = hasNames ? String(this.read("short", depth)) : "";
      const type = String.fromCharCode(this.bytes.readUInt8(this.#skip(1)));
      items.push([name, this.read(type, depth)]);
    }
    return hasNames ? Object.fromEntries(items) : items.map(([, value]) => value);
  }

  #readText(length: number): string {
    const start = this.#skip(length);
    const text = this.bytes.toString("utf8", start, this.offset);
    const isValid = !text.includes("\ufffd") || isUtf8(this.bytes.subarray(start, this.offset));
    return isValid ? text : this.bytes.toString("base64", start, this.offset);
  }

  /** Returns the offset of the skipped bytes. */
  #skip(length: number): number {
    this.offset += length;
    return this.offset - length;
  }
}
