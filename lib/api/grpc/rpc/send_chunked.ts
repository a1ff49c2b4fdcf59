import { Buffer } from "node:buffer";
import type { Http2Stream } from "node:http2";
import { Metadata } from "@grpc/grpc-js";
import type { Timers } from "../../../base/mod.ts";
import { sleep } from "../../../base/wait.ts";
import type { ChunkedResponse } from "./chunked_response.ts";
import { http2StreamOf, onConnectionRoom } from "./raw_call.ts";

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
    await send(stream, chunk);
    await sleep(timers, 0);
    if (hasEnded()) break;
  }
  return true;
}

/** Resolves when the client has taken the chunk, or the stream is closed. */
function send(stream: Http2Stream, chunk: Uint8Array): Promise<void> {
  return new Promise((resolve) => {
    const done = (): void => {
      stream.off("close", done);
      resolve();
    };
    stream.on("close", done);
    stream.write(chunk, () => onConnectionRoom(stream, done));
  });
}

function messagePrefix(byteLength: number): Buffer {
  const prefix = Buffer.alloc(PREFIX_BYTES);
  prefix.writeUInt32BE(byteLength, 1);
  return prefix;
}
