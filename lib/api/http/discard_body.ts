/** Reads the body of a refused request: most clients send all of it first, and would see a reset connection. */
import type { IncomingMessage } from "node:http";
import { Semaphore } from "../../base/concurrency.ts";
import { type Admission, HTTP_LIMITS, KIB, type Millis } from "../../base/mod.ts";
import { systemTimers } from "../../base/system.ts";

const SMALL_BYTES = 256 * KIB;
/** Large bodies start one after the other. Together they would leave admitted requests no time. */
const LARGE = new Semaphore(1);
/** Time after which the next body starts beside a slow one. */
const HEAD_START_MS: Millis = 200;

export async function discardBody(
  request: IncomingMessage,
  admission: Admission | undefined,
): Promise<void> {
  if (request.complete || Number(request.headers["content-length"]) <= SMALL_BYTES) {
    return await readToEnd(request, admission);
  }
  let ended: Promise<void> | undefined;
  await LARGE.run(() => {
    const late = Promise.withResolvers<void>();
    ended = readToEnd(request, admission);
    return Promise.race([ended, late.promise]).finally(
      systemTimers.after(HEAD_START_MS, late.resolve),
    );
  });
  await ended;
}

async function readToEnd(
  request: IncomingMessage,
  admission: Admission | undefined,
): Promise<void> {
  if (request.destroyed || request.readableEnded) return;
  const { promise, resolve } = Promise.withResolvers<void>();
  let bytes = 0;
  // An iterator would keep each chunk long enough to reach V8's old generation.
  request.on("data", ({ length }: Uint8Array) => {
    bytes += length;
    admission?.discard(length);
    if (bytes > HTTP_LIMITS.discardedBytes) resolve();
  });
  request.once("end", resolve).once("close", resolve).resume();
  await promise;
}
