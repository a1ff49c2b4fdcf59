import { ConveyorError, DELIVERY_LIMITS, type Millis } from "../../../base/mod.ts";
import { sleep } from "../../../base/wait.ts";
import type { HandlerContext } from "./handler_context.ts";

const RETRY_MS: Millis = 50;

/** Repeats a change that needs partitions without an owner, while their last records are finished. */
export async function retryUntilReleased<T>(
  { clock, timers }: Pick<HandlerContext, "clock" | "timers">,
  change: () => Promise<T>,
): Promise<T> {
  const deadline = clock.monotonic() + DELIVERY_LIMITS.releaseWaitMs;
  for (;;) {
    try {
      return await change();
    } catch (error) {
      const code = error instanceof ConveyorError ? error.code : undefined;
      const canRetry = code === "failed_precondition" || code === "unavailable";
      if (!canRetry || clock.monotonic() >= deadline) throw error;
    }
    await sleep(timers, RETRY_MS);
  }
}
