import type { Metadata } from "@grpc/grpc-js";

/** What unary and streaming calls of grpc-js have in common. */
export interface RawCall {
  readonly metadata: Metadata;
  getDeadline(): Date | number;
  /** Address and port of the client. */
  getPeer(): string;
  on(event: "cancelled", listener: () => void): unknown;
}

interface Http2Stream {
  write(bytes: Uint8Array): unknown;
  once?(event: "close", listener: () => void): unknown;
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
 * Closes the connection of a stream. With this runtime, nothing else frees the unsent data of a stream that has
 * ended: destroying the stream does not.
 */
export function disconnectClient(stream: object): void {
  const session = readProperty(stream, "session");
  const destroy = readProperty(session, "destroy");
  if (typeof destroy === "function") destroy.call(session);
}

function isHttp2Stream(value: unknown): value is Http2Stream {
  return typeof value === "object" && value !== null && "write" in value &&
    typeof value.write === "function";
}
