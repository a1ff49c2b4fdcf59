import type { Buffer } from "node:buffer";
import { FatalError, GRPC_LIMITS, type Timers } from "../../../base/mod.ts";
import { sleep } from "../../../base/wait.ts";
import type { Call } from "./call.ts";

/** Items in the first slice, before the size of an item is known. */
const FIRST_SLICE_ITEMS = 16;

/** One encoded message in chunks. */
export type ChunkedResponse = {
  /** Of all chunks together. */
  readonly byteLength: number;
  /** Can be iterated once: some chunks are encoded on demand. */
  readonly chunks: Iterable<Buffer>;
};

/** Items `from` to `to` (exclusive), encoded again when they are sent. */
type Slice = { readonly from: number; readonly to: number; readonly byteLength: number };

/** Encodes items as a message; `from` is the index of the first. */
export type EncodeItems<Item> = (items: readonly Item[], from: number) => Buffer;

/**
 * Encodes a response with a long repeated field in slices, so that the event loop stays responsive:
 * the message `first`, followed by `items`. Concatenated protobuf messages merge into one.
 *
 * gRPC sends a message's length first, so everything is encoded once to measure it. Of a large
 * response only the beginning is kept in memory; the rest is encoded again while it is sent.
 * `encode` must therefore return the same bytes for the same items.
 */
export async function encodeChunked<Item>(
  timers: Timers,
  call: Call,
  first: Buffer,
  items: readonly Item[],
  encode: EncodeItems<Item>,
): Promise<ChunkedResponse> {
  const cached = [first];
  const uncached: Slice[] = [];
  let byteLength = first.length;
  let count = FIRST_SLICE_ITEMS;
  for (let from = 0; from < items.length && !call.hasEnded;) {
    if (from > 0) await sleep(timers, 0);
    const to = Math.min(from + count, items.length);
    const bytes = encode(items.slice(from, to), from);
    byteLength += bytes.length;
    if (byteLength <= GRPC_LIMITS.cachedResponseBytes) cached.push(bytes);
    else uncached.push({ from, to, byteLength: bytes.length });
    from = to;
    // Item sizes may differ by a factor of a thousand, so the estimate grows slowly.
    const fitting = Math.floor(count * GRPC_LIMITS.sliceBytes / bytes.length);
    count = Math.max(1, Math.min(fitting, 4 * count, GRPC_LIMITS.sliceServices));
  }
  return { byteLength, chunks: generateChunks(cached, uncached, items, encode) };
}

function* generateChunks<Item>(
  cached: Buffer[],
  uncached: readonly Slice[],
  items: readonly Item[],
  encode: EncodeItems<Item>,
): Generator<Buffer> {
  // Each chunk is released before the next one is sent.
  for (let chunk = cached.shift(); chunk !== undefined; chunk = cached.shift()) yield chunk;
  for (const { from, to, byteLength } of uncached) {
    const bytes = encode(items.slice(from, to), from);
    if (bytes.length !== byteLength) {
      throw new FatalError(
        `encoding items ${from} to ${to} took ${byteLength} bytes first, then ${bytes.length}`,
      );
    }
    yield bytes;
  }
}
