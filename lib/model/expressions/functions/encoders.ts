import { hash } from "node:crypto";
import { METER } from "../cel_meter.ts";
import { jsonText } from "../json_text.ts";
import { parseForExpression } from "../payload_json.ts";
import type { FunctionGroup } from "./cel_function.ts";
import { fromUtf8 } from "./conversions.ts";

const HASH_STEPS = 10;

export const ENCODERS: FunctionGroup = {
  toJson: {
    usage: "toJson(x), fromJson(s)",
    description: "a value as JSON text; the value of JSON text",
    example: ["toJson([record.json.id, record.json.note])", '"[7,null]"'],
    overloads: {
      "toJson(dyn): string": (value: unknown) => jsonText(value),
      "fromJson(string): dyn": fromJson,
    },
  },
  urlDecode: {
    usage: "urlDecode(s), urlDecodePath(s)",
    description: "with the characters for `%XX` in UTF-8; `+` is a space, but not in a path",
    example: ['urlDecode("caf%C3%A9+au+lait")', '"café au lait"'],
    overloads: {
      "urlDecode(string): string": (text: string) => fromUrl(text.replaceAll("+", " ")),
      "urlDecodePath(string): string": fromUrl,
    },
  },
  urlEncode: {
    usage: "urlEncode(s)",
    description: "as one segment of a path, or one value of a query",
    example: ['urlEncode("a/b c")', '"a%2Fb%20c"'],
    overloads: { "urlEncode(string): string": toUrl },
  },
  "base64.encode": {
    usage: "base64.encode(bytes)",
    description: "as Base64; a string counts as its UTF-8",
    example: ['base64.encode(b"hello")', '"aGVsbG8="'],
    overloads: {
      "base64.encode(bytes): string": (bytes: Uint8Array) => bytes.toBase64(),
      "base64.encode(string): string": (text: string) => new TextEncoder().encode(text).toBase64(),
    },
  },
  "base64.decode": {
    usage: "base64.decode(s)",
    description: "the bytes; also without padding, and in the alphabet for URLs",
    example: ['string(base64.decode("aGVsbG8="))', '"hello"'],
    overloads: { "base64.decode(string): bytes": fromBase64 },
  },
  hex: {
    usage: "bytes.hex(), bytes.base64(), bytes.string(), bytes.json(), bytes.at(i)",
    description: "as hexadecimal digits, Base64 or UTF-8; the value of JSON; one byte",
    example: ['b"hi".hex()', '"6869"'],
    overloads: {
      "bytes.hex(): string": (bytes: Uint8Array) => bytes.toHex(),
      "bytes.base64(): string": (bytes: Uint8Array) => bytes.toBase64(),
      "bytes.string(): string": fromUtf8,
      "bytes.json(): map": (bytes: Uint8Array) => fromJson(fromUtf8(bytes)),
      "bytes.at(int): int": (bytes: Uint8Array, at: bigint) => {
        const byte = bytes[Number(at)];
        if (byte !== undefined) return BigInt(byte);
        throw new RangeError(`position ${at} is out of range: there are ${bytes.length} bytes`);
      },
    },
  },
  sha256: {
    usage: "sha256(s)",
    description: "SHA-256 of a string or of bytes, as hexadecimal digits",
    example: ['sha256("abc").substring(0, 8)', '"ba7816bf"'],
    overloads: { "sha256(string): string": sha256, "sha256(bytes): string": sha256 },
  },
  uuid: {
    usage: "uuid([name])",
    description: "a UUID of the record, the same when it is repeated; another for each `name`",
    example: ['uuid() == uuid() && uuid() != uuid("trace")', "true"],
    overloads: { "uuid(): string": uuid, "uuid(string): string": uuid },
  },
};

function fromJson(text: string): unknown {
  const value = parseForExpression(text);
  if (value === undefined) throw new RangeError("the string is not JSON");
  return value;
}

function fromUrl(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    throw new RangeError("the string has a % that does not encode UTF-8");
  }
}

function toUrl(text: string): string {
  METER.charge(text.length / 4);
  const escape = (sign: string) => `%${sign.charCodeAt(0).toString(16).toUpperCase()}`;
  return encodeURIComponent(text).replaceAll(/[!'()*]/g, escape);
}

function fromBase64(text: string): Uint8Array {
  try {
    return Uint8Array.fromBase64(text, { alphabet: /[-_]/.test(text) ? "base64url" : "base64" });
  } catch {
    throw new RangeError("the string is not Base64");
  }
}

function sha256(value: string | Uint8Array): string {
  METER.charge(HASH_STEPS);
  return hash("sha256", value, "hex");
}

/**
 * Version 8 of RFC 9562. The payload counts because numbers start again with a new data directory, and the
 * time for a record that has no number.
 */
function uuid(name = ""): string {
  const { record } = METER.context;
  const { sourceId, partition, sequenceNumber, idempotencyKey, eventTime } = record;
  const key = idempotencyKey?.toHex() ?? "";
  const number = sequenceNumber > 0n || key !== ""
    ? sequenceNumber
    : `${eventTime?.seconds}.${eventTime?.nanos}`;
  const payload = record.firstPayload ?? record.payload;
  // Hashing is much faster than other reading, and a large record must get its UUID too.
  METER.charge(payload.length / 256);
  const hex = sha256(`${sourceId}\n${partition}\n${number}\n${key}\n${sha256(payload)}\n${name}`);
  const variant = "89ab".charAt(parseInt(hex.charAt(16), 16) % 4);
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-8${hex.slice(13, 16)}-${variant}` +
    `${hex.slice(17, 20)}-${hex.slice(20, 32)}`;
}
