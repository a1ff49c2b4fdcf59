/** The log and all `stdout` sinks write in turn, so that their lines do not mix. */

/** Starts a write. In the order of arrival. */
const waiting = new Set<() => void>();
let isWriting = false;

/**
 * Waits as long as standard output is not read, without stopping the event loop. `signal` withdraws a
 * write that has not started.
 */
export async function writeStandardOutput(bytes: Uint8Array, signal?: AbortSignal): Promise<void> {
  signal?.throwIfAborted();
  if (isWriting) await waitForTurn(signal);
  isWriting = true;
  try {
    for (let at = 0; at < bytes.length;) at += await Deno.stdout.write(bytes.subarray(at));
  } finally {
    const [next] = waiting;
    isWriting = next !== undefined;
    next?.();
  }
}

function waitForTurn(signal: AbortSignal | undefined): Promise<void> {
  return new Promise((resolve, reject) => {
    const start = (): void => {
      waiting.delete(start);
      signal?.removeEventListener("abort", withdraw);
      resolve();
    };
    const withdraw = (): void => {
      waiting.delete(start);
      reject(signal?.reason);
    };
    waiting.add(start);
    signal?.addEventListener("abort", withdraw, { once: true });
  });
}
