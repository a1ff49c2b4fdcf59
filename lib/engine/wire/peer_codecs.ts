/**
 * The encodings of requests between nodes, and of their responses. The first byte of a request gives its layout:
 *
 * - `{`: the type and the fields, in JSON.
 * - 1: a header `[type and fields, sizes of the parts]`, then binary parts.
 * - 0, the first byte of a header's length: a header without a type, then one part. Only `push` has this layout.
 */
import { Buffer } from "node:buffer";
import { concatBytes, NO_BYTES } from "../../base/mod.ts";

export type Codec<T> = {
  readonly encode: (value: T) => Uint8Array;
  readonly decode: (bytes: Uint8Array) => T;
};

/** A request of any layout. The parts are views of the received bytes. */
export type Frame<Fields = object> = {
  readonly fields: Fields;
  readonly parts: readonly Uint8Array[];
};

export type RequestCodec<T> = {
  readonly encode: (type: string, request: T) => Uint8Array;
  readonly decode: (frame: Frame) => T;
};

type Layout = (type: string, frame: Frame) => Uint8Array;

/** The type `letters/store` is sent as the type `letters` with the action `store`. */
type Header = { readonly type: string; readonly action?: string };

const LENGTH_BYTES = 4;
const PARTS_MARK = 1;

function encodeAsJson(type: string, { fields }: Frame): Uint8Array {
  return Buffer.from(JSON.stringify({ type, ...fields }));
}

export function encodeAsPush(_type: string, { fields, parts }: Frame): Uint8Array {
  return encodeWithHeader(fields, parts[0] ?? NO_BYTES);
}

export function encodeWithParts(name: string, { fields, parts }: Frame): Uint8Array {
  const [type, action] = name.split("/");
  // Released versions write `origin` before `action`.
  const header = { type, ...(action && { origin: undefined, action }), ...fields };
  const sizes = parts.map(({ length }) => length);
  const head = encodeWithHeader([header, sizes], NO_BYTES);
  return concatBytes([Uint8Array.of(PARTS_MARK), head, ...parts]);
}

export function decodeFrame(bytes: Uint8Array): Frame & { readonly type: string } {
  if (bytes[0] === 0) {
    const { header, body } = decodeWithHeader<object>(bytes);
    return { type: "push", fields: header, parts: [body] };
  }
  if (bytes[0] !== PARTS_MARK) {
    const { type, ...fields } = json<Header>().decode(bytes);
    return { type, fields, parts: [] };
  }
  const { header, body } = decodeWithHeader<[Header, number[]]>(bytes.subarray(1));
  const [{ type, action, ...fields }, sizes] = header;
  let at = 0;
  const parts = sizes.map((size) => body.subarray(at, at += size));
  return { type: action === undefined ? type : `${type}/${action}`, fields, parts };
}

/** A request with values that JSON lacks. Its fields are not validated: only members can send it. */
export function packed<T, Fields extends object>(
  layout: Layout,
  pack: (request: T) => Frame<Fields>,
  unpack: (frame: Frame<Fields>) => NoInfer<T>,
): RequestCodec<T> {
  return {
    encode: (type, request) => layout(type, pack(request)),
    decode: (frame) => unpack(frame as Frame<Fields>),
  };
}

/** A request of JSON values. */
export function fields<T extends object = Record<string, never>>(
  layout: Layout = encodeAsJson,
): RequestCodec<Readonly<T>> {
  return packed(layout, (fields: T) => ({ fields, parts: [] }), ({ fields }) => fields);
}

export function converted<T, Sent>(
  codec: Codec<Sent>,
  pack: (value: T) => Sent,
  unpack: (sent: Sent) => T,
): Codec<T> {
  return {
    encode: (value) => codec.encode(pack(value)),
    decode: (bytes) => unpack(codec.decode(bytes)),
  };
}

export function json<T>(): Codec<T> {
  return converted<T, string>(TEXT, JSON.stringify, JSON.parse);
}

export const TEXT: Codec<string> = {
  encode: (text) => Buffer.from(text),
  decode: (bytes) => Buffer.from(bytes).toString(),
};
export const BYTES: Codec<Uint8Array> = { encode: (bytes) => bytes, decode: (bytes) => bytes };
export const EMPTY: Codec<void> = { encode: () => NO_BYTES, decode: () => {} };
export const NULL: Codec<void> = { encode: () => TEXT.encode("null"), decode: () => {} };

/** A header in JSON behind its length, then `body`. */
export function encodeWithHeader(header: unknown, body: Uint8Array): Buffer {
  const json = Buffer.from(JSON.stringify(header));
  const bytes = Buffer.allocUnsafe(LENGTH_BYTES + json.length + body.length);
  bytes.writeUInt32BE(json.length);
  bytes.set(json, LENGTH_BYTES);
  bytes.set(body, LENGTH_BYTES + json.length);
  return bytes;
}

export function decodeWithHeader<T>(bytes: Uint8Array): { header: T; body: Uint8Array } {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const end = LENGTH_BYTES + buffer.readUInt32BE();
  const header = JSON.parse(buffer.toString("utf8", LENGTH_BYTES, end)) as T;
  return { header, body: bytes.subarray(end) };
}
