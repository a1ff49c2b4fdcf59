/** HTTP/2 frames (RFC 9113) and request headers (RFC 7541). */
import { Buffer } from "node:buffer";

export const FRAME = {
  data: 0,
  headers: 1,
  reset: 3,
  settings: 4,
  ping: 6,
  windowUpdate: 8,
} as const;
export const FLAG = { endStream: 1, ack: 1, endHeaders: 4 } as const;

/** Length (3 bytes), type, flags and stream id (4 bytes). */
export const HEADER_BYTES = 9;

const LITERAL_WITH_INDEXING = 0x40;
const INDEXED = 0x80;
const STATIC_TABLE_SIZE = 61;

export function encodeFrame(
  type: number,
  flags: number,
  streamId: number,
  payload: Uint8Array,
): Buffer {
  const frame = Buffer.allocUnsafe(HEADER_BYTES + payload.length);
  frame.writeUIntBE(payload.length, 0, 3);
  frame[3] = type;
  frame[4] = flags;
  frame.writeUInt32BE(streamId, 5);
  frame.set(payload, HEADER_BYTES);
  return frame;
}

export function uint32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
}

/** The first call of a connection adds its headers to the server's table; later calls refer to them. */
export function encodeHeaders(
  address: string,
  path: string,
): { readonly first: Buffer; readonly repeated: Buffer } {
  const headers = Object.entries({
    ":method": "POST",
    ":scheme": "http",
    ":authority": address,
    ":path": path,
    "content-type": "application/grpc",
    "te": "trailers",
  });
  const literals = headers.flatMap((
    header,
  ) => [LITERAL_WITH_INDEXING, ...header.flatMap(encodeString)]);
  const indexes = headers.map((_, i) => INDEXED | (STATIC_TABLE_SIZE + headers.length - i));
  return { first: Buffer.from(literals), repeated: Buffer.from(indexes) };
}

/** For ASCII strings below 127 bytes. */
function encodeString(value: string): number[] {
  return [value.length, ...Buffer.from(value)];
}
