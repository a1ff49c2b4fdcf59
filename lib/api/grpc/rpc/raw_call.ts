import type { Http2Stream } from "node:http2";
import type { Metadata } from "@grpc/grpc-js";

/** What unary and streaming calls of grpc-js have in common. */
export interface RawCall {
  readonly metadata: Metadata;
  getDeadline(): Date | number;
  /** Address and port of the client. */
  getPeer(): string;
  on(event: "cancelled", listener: () => void): unknown;
}

/** Undefined if absent, or if reading throws, as a closed session's socket does. */
export function readProperty(object: unknown, name: string): unknown {
  try {
    return typeof object === "object" && object !== null ? Reflect.get(object, name) : undefined;
  } catch {
    return undefined;
  }
}

/** The HTTP/2 stream under a grpc-js call. */
export function http2StreamOf(raw: object): Http2Stream | undefined {
  const stream = readProperty(readProperty(raw, "call"), "stream");
  return isHttp2Stream(stream) ? stream : undefined;
}

/**
 * Calls `listener` once the connection of a stream has room. HTTP/2 completes a write as soon as it fits into the
 * client's window, which can be far larger than what a stopped client receives.
 */
export function onConnectionRoom(stream: Http2Stream | undefined, listener: () => void): void {
  const socket = stream?.session?.socket;
  if (socket?.writableNeedDrain) socket.once("drain", listener);
  else listener();
}

function isHttp2Stream(value: unknown): value is Http2Stream {
  return typeof value === "object" && value !== null && "write" in value &&
    typeof value.write === "function";
}
