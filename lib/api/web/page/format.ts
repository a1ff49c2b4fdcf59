/** Numbers, sizes and durations as text. */

const COUNT = new Intl.NumberFormat("en-US", { maximumFractionDigits: 0 });

export function formatCount(value: number): string {
  return COUNT.format(value);
}

/** `1 record`, `2 records`. */
export function plural(count: number, noun: string, many = `${noun}s`): string {
  return `${formatCount(count)} ${count === 1 ? noun : many}`;
}

export function formatRate(perSecond: number): string {
  const isSmall = perSecond > 0 && perSecond < 9.95;
  return `${isSmall ? perSecond.toFixed(1).replace(/\.0$/, "") : formatCount(perSecond)}/s`;
}

const UNITS = [
  { name: "d", ms: 86_400_000 },
  { name: "h", ms: 3_600_000 },
  { name: "min", ms: 60_000 },
  { name: "s", ms: 1_000 },
] as const;

/** One or two units: `0.2 s`, `14 min`, `2 h 36 min`. */
export function formatDuration(ms: number): string {
  if (ms < 10_000) return `${(Math.max(ms, 0) / 1_000).toFixed(1).replace(/\.0$/, "")} s`;
  const index = UNITS.findIndex((unit) => ms >= unit.ms);
  const unit = UNITS[index];
  if (unit === undefined) return "0 s";
  const whole = Math.floor(ms / unit.ms);
  const next = UNITS[index + 1];
  const rest = next === undefined ? 0 : Math.floor((ms % unit.ms) / next.ms);
  const isExact = unit.name === "min" || rest === 0 || next === undefined;
  return isExact ? `${whole} ${unit.name}` : `${whole} ${unit.name} ${rest} ${next.name}`;
}

/** Latencies: `0.1 ms`, `21 ms`, `1.4 s`. */
export function formatLatency(ms: number): string {
  if (ms >= 1_000) return formatDuration(ms);
  return `${ms < 9.95 ? ms.toFixed(1).replace(/\.0$/, "") : Math.round(ms)} ms`;
}

const BYTE_UNITS = ["B", "kB", "MB", "GB", "TB", "PB"] as const;

export function formatBytes(bytes: number): string {
  const power = bytes < 1 ? 0 : Math.min(Math.floor(Math.log10(bytes) / 3), BYTE_UNITS.length - 1);
  const value = bytes / 1_000 ** power;
  return `${power > 0 && value < 9.95 ? value.toFixed(1) : Math.round(value)} ${BYTE_UNITS[power]}`;
}

const TIME = new Intl.DateTimeFormat("en-GB", { hour: "2-digit", minute: "2-digit" });
const SECONDS = new Intl.DateTimeFormat("en-GB", { timeStyle: "medium" });
const DAY = new Intl.DateTimeFormat("en-GB", { day: "numeric", month: "short" });
const FULL = new Intl.DateTimeFormat("en-GB", { dateStyle: "full", timeStyle: "long" });

/** In the reader's zone; with the day unless it is today. */
export function formatTime(at: number, now: number, precision: "minutes" | "seconds"): string {
  const date = new Date(at);
  const time = (precision === "minutes" ? TIME : SECONDS).format(date);
  const isToday = date.toDateString() === new Date(now).toDateString();
  return isToday ? time : `${DAY.format(date)} ${time}`;
}

/** With date and zone. */
export function formatFullTime(at: number): string {
  return FULL.format(new Date(at));
}

/** Errors of services, without what the page shows beside them: the stage and the gRPC status. */
export function formatReason(reason: string): string {
  return reason.replace(/^(service "[^"]*": )?([A-Z_]+: )?/, "");
}

/** For example `Nodes 2, 3 don't respond`. */
export function formatUnreachable(nodes: readonly number[]): string {
  return nodes.length === 1
    ? `Node ${nodes.join()} doesn't respond`
    : `Nodes ${nodes.join(", ")} don't respond`;
}

/** `posts_refused` becomes `Posts refused`. */
export function formatCode(code: string): string {
  return code.charAt(0).toUpperCase() + code.slice(1).replaceAll("_", " ");
}
