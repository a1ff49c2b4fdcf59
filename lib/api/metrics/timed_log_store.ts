import type { Clock } from "../../base/mod.ts";
import type { LogStore } from "../../cluster/storage/mod.ts";

/** Wraps a log store and passes the duration of each successful append to `observe`. */
export function timedLogStore(
  log: LogStore,
  clock: Pick<Clock, "monotonic">,
  observe: (seconds: number) => void,
): LogStore {
  return {
    recover: (...args) => log.recover(...args),
    read: (...args) => log.read(...args),
    compact: (...args) => log.compact(...args),
    reset: (...args) => log.reset(...args),
    async append(batch) {
      const startedAt = clock.monotonic();
      await log.append(batch);
      observe((clock.monotonic() - startedAt) / 1_000);
    },
  };
}
