/**
 * A client that opens calls and never extends their flow-control windows. It writes the frames of
 * HTTP/2 itself, because grpc-js on Deno goes on receiving for a stream that is not read.
 */
import { Buffer } from "node:buffer";
import { connect, type Socket } from "node:net";
import { HTTP2_PREFACE } from "../../../lib/base/mod.ts";

const FRAME = { data: 0, headers: 1, settings: 4, windowUpdate: 8 } as const;
const FLAG = { none: 0, ack: 1, endStream: 1, endHeaders: 4 } as const;
/** Only the windows of the streams are full, as with a client whose application hangs. */
const CONNECTION_WINDOW = Buffer.of(0x40, 0, 0, 0);
const EMPTY_MESSAGE = Buffer.alloc(5);

/** Opens `calls` calls of the method `path` with empty requests on one connection. */
export function openStalledCalls(address: string, path: string, calls: number): Socket {
  const [host = "", port] = address.split(":");
  const headers = encodeHeaders({
    ":method": "POST",
    ":scheme": "http",
    ":path": path,
    ":authority": address,
    "content-type": "application/grpc",
    "te": "trailers",
  });
  const socket = connect(Number(port), host).on("error", () => {}).resume();
  socket.write(Buffer.concat([
    HTTP2_PREFACE,
    frame(FRAME.settings, FLAG.none, 0),
    frame(FRAME.settings, FLAG.ack, 0),
    frame(FRAME.windowUpdate, FLAG.none, 0, CONNECTION_WINDOW),
    ...Array.from({ length: calls }, (_, i) => [
      frame(FRAME.headers, FLAG.endHeaders, 2 * i + 1, headers),
      frame(FRAME.data, FLAG.endStream, 2 * i + 1, EMPTY_MESSAGE),
    ]).flat(),
  ]));
  return socket;
}

function frame(type: number, flags: number, stream: number, body: Buffer = Buffer.of()): Buffer {
  const head = Buffer.of(0, 0, 0, type, flags, 0, 0, 0, 0);
  head.writeUIntBE(body.length, 0, 3);
  head.writeUInt32BE(stream, 5);
  return Buffer.concat([head, body]);
}

/** HPACK literals without indexing, for strings of less than 127 bytes. */
function encodeHeaders(headers: Readonly<Record<string, string>>): Buffer {
  const literal = (text: string) => [text.length, ...Buffer.from(text)];
  return Buffer.from(
    Object.entries(headers).flatMap(([name, value]) => [0, ...literal(name), ...literal(value)]),
  );
}
