import { BoundedMap, type Clock, type Millis } from "../mod.ts";
import { type Logger, loggerFor } from "./logger.ts";

export type RateLimit = {
  readonly clock: Clock;
  /** The same event is written at most once per interval. */
  readonly intervalMs: Millis;
  /** Fields that tell events apart, besides level and message. */
  readonly by?: readonly string[];
  /** Tracked events. Above it the least recently written one is evicted. */
  readonly maxEvents?: number;
};

/**
 * Returns a logger for events that can occur at any rate, such as invalid connections. Repeated
 * events, with the same level, message and fields `by`, are counted, and the next one that is written has the
 * count in the field `suppressed`.
 */
export function rateLimited(logger: Logger, limit: RateLimit): Logger {
  const { clock, intervalMs, by = [], maxEvents = 1_000 } = limit;
  const written = new BoundedMap<string, { at: Millis; suppressed: number }>(maxEvents);
  return loggerFor(
    ({ level, message, fields }) => {
      if (!logger.enabled(level)) return;
      const key = [level, message, ...by.map((name) => fields[name])].join(" ");
      const now = clock.monotonic();
      const previous = written.get(key);
      if (previous && now - previous.at < intervalMs) {
        previous.suppressed++;
        return;
      }
      written.set(key, { at: now, suppressed: 0 });
      const suppressed = previous?.suppressed || undefined;
      logger[level](message, { ...fields, suppressed });
    },
    (level) => logger.enabled(level),
    {},
  );
}
