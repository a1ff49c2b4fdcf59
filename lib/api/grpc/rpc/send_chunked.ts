import { Buffer } from "node:buffer";
import { Metadata } from "@grpc/grpc-js";
import { GRPC_LIMITS, type Timers } from "../../../base/mod.ts";
import { pollUntil, sleep } from "../../../base/wait.ts";
import type { ChunkedResponse } from "./chunked_response.ts";
import { http2StreamOf, readProperty } from "./raw_call.ts";

/** The part of a grpc-js unary call that is needed here. */
interface UnaryCall {
  sendMetadata(metadata: Metadata): void;
}

/** gRPC over HTTP/2 puts a compression flag (0) and a length before each message. */
const PREFIX_BYTES = 5;

/**
 * Writes a large response chunk by chunk, no faster than the client reads, and yields to the event
 * loop in between. Resolves when everything is written or the call has ended. The caller ends the
 * call with its status.
 *
 * grpc-js would copy the whole message and pass it to HTTP/2 at once, which blocks a node for
 * seconds with 90 MB. The HTTP/2 stream isn't part of grpc-js's API: if a new version hides it, this
 * returns false without side effects, and a unit test fails.
 */
export async function sendChunked(
  raw: UnaryCall,
  { byteLength, chunks }: ChunkedResponse,
  timers: Timers,
  hasEnded: () => boolean,
): Promise<boolean> {
  const stream = http2StreamOf(raw);
  if (stream === undefined) return false;
  raw.sendMetadata(new Metadata());
  stream.write(messagePrefix(byteLength));
  for (const chunk of chunks) {
    stream.write(chunk);
    await sleep(timers, 0);
    await pollUntil(timers, () => hasEnded() || !isClientBehind(stream), {
      intervalMs: GRPC_LIMITS.unsentPollMs,
    });
    if (hasEnded()) break;
  }
  return true;
}

function messagePrefix(byteLength: number): Buffer {
  const prefix = Buffer.alloc(PREFIX_BYTES);
  prefix.writeUInt32BE(byteLength, 1);
  return prefix;
}

/**
 * Whether written data waits for the client. Deno buffers all writes and has no per-stream signal,
 * so this looks at the connection's flow-control window and at the socket's unsent bytes.
 */
export function isClientBehind(stream: object): boolean {
  const session = readProperty(stream, "session");
  const window = readProperty(readProperty(session, "state"), "remoteWindowSize");
  if (typeof window === "number" && window <= 0) return true;
  const unsentBytes = readProperty(readProperty(session, "socket"), "writableLength");
  return typeof unsentBytes === "number" && unsentBytes > GRPC_LIMITS.unsentBytes;
}
