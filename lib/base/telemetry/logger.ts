import type { Clock } from "../mod.ts";
import { type Fields, type LogEvent, type LogFormat, type LogLevel, render } from "./render.ts";

/** Injected, never global. Methods never throw. */
export interface Logger {
  debug(message: string, fields?: Fields): void;
  info(message: string, fields?: Fields): void;
  warn(message: string, fields?: Fields): void;
  error(message: string, fields?: Fields): void;
  /** Returns a logger that adds `fields` to every event. Fields of the event take precedence. */
  child(fields: Fields): Logger;
  /** Whether events of this level are written. Check it before computing expensive fields. */
  enabled(level: LogLevel): boolean;
}

/** The part of a logger that consensus and transport use. */
export type BasicLogger = Pick<Logger, "debug" | "info" | "warn">;

const RANK: Record<LogLevel, number> = { debug: 0, info: 1, warn: 2, error: 3 };

export type LoggerOptions = {
  /** Minimum level that is written. */
  readonly level: LogLevel;
  readonly format: LogFormat;
  readonly clock: Clock;
  /** Receives complete lines, including the newline. */
  readonly write: (line: string) => void;
};

/** Returns a logger that writes one line per event. */
export function createLogger(options: LoggerOptions): Logger {
  const { level: minLevel, format, clock, write } = options;
  const enabled = (level: LogLevel) => RANK[level] >= RANK[minLevel];
  const emit = (event: Omit<LogEvent, "time">) => {
    if (!enabled(event.level)) return;
    const withStack = enabled("debug");
    write(`${render({ ...event, time: clock.wall() }, format, { withStack })}\n`);
  };
  return loggerFor(emit, enabled, {});
}

export function silentLogger(): Logger {
  return loggerFor(() => {}, () => false, {});
}

/** Returns a logger that passes events to `emit`. */
export function loggerFor(
  emit: (event: Omit<LogEvent, "time">) => void,
  enabled: (level: LogLevel) => boolean,
  baseFields: Fields,
): Logger {
  const at = (level: LogLevel) => (message: string, fields: Fields = {}) =>
    emit({ level, message, fields: { ...baseFields, ...fields } });
  return {
    debug: at("debug"),
    info: at("info"),
    warn: at("warn"),
    error: at("error"),
    child: (fields) => loggerFor(emit, enabled, { ...baseFields, ...fields }),
    enabled,
  };
}
