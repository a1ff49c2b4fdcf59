/** The period of a run, as the steps get it that bind `:start` and `:end` in SQL. */
import * as z from "zod";
import type { Millis } from "../../base/mod.ts";

/** `end` is not part of it. */
export type Period = { readonly start: Millis; readonly end: Millis; readonly timeZone: string };

/** A start or an end, with the offset that the job's time zone has then. */
export type Boundary = {
  readonly epochMs: Millis;
  /** Such as `2026-03-01 02:00:00`. */
  readonly local: string;
  /** Such as `+01:00`. */
  readonly offset: string;
};

export type Boundaries = Readonly<Record<"start" | "end", Boundary>>;

const TIME = String.raw`\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d{1,3})?[+-]\d\d:\d\d`;
const INTERVAL = new RegExp(`^${TIME}/${TIME}$`);
const OFFSET_CHARS = "+01:00".length;

export const PERIOD_OPTION: z.ZodOptional<z.ZodType<Boundaries, string>> = z.string()
  .refine(isInterval, {
    error: "must be two times, such as 2026-03-01T00:00:00+01:00/2026-03-02T00:00:00+01:00",
  })
  .transform(parseBoundaries).optional().meta({
    description: "The values of [`:start` and `:end`](../periods.md); a `Job` sets it for each run",
    since: 9,
  });

/** Returns the value of `PERIOD_OPTION`, an interval of ISO 8601. */
export function formatPeriodOption({ start, end, timeZone }: Period): string {
  const format = (epochMs: Millis): string =>
    Temporal.Instant.fromEpochMilliseconds(epochMs).toString({ timeZone });
  return `${format(start)}/${format(end)}`;
}

function isInterval(text: string): boolean {
  return INTERVAL.test(text) && text.split("/").every((it) => !Number.isNaN(Date.parse(it)));
}

function parseBoundaries(interval: string): Boundaries {
  const [start = "", end = ""] = interval.split("/");
  return { start: parseBoundary(start), end: parseBoundary(end) };
}

function parseBoundary(time: string): Boundary {
  return {
    epochMs: Date.parse(time),
    local: time.slice(0, -OFFSET_CHARS).replace("T", " "),
    offset: time.slice(-OFFSET_CHARS),
  };
}
