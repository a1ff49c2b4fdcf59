import { GRPC_LIMITS, type Timers } from "../../../base/mod.ts";
import { sleep } from "../../../base/wait.ts";

/**
 * Filters a long list in slices, so that the event loop stays responsive. Stops early, with an
 * incomplete result, once the call has ended.
 */
export async function filterInSlices<T>(
  items: readonly T[],
  matches: (item: T) => boolean,
  timers: Timers,
  call: { readonly hasEnded: boolean },
): Promise<T[]> {
  const found: T[] = [];
  for (let from = 0; from < items.length; from += GRPC_LIMITS.sliceFilterChecks) {
    if (from > 0) await sleep(timers, 0);
    if (call.hasEnded) break;
    for (const item of items.slice(from, from + GRPC_LIMITS.sliceFilterChecks)) {
      if (matches(item)) found.push(item);
    }
  }
  return found;
}
