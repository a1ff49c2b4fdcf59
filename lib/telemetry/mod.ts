/** telemetry: structured logs, one line per event in text or JSON, and OpenTelemetry traces. */
export { LineBuffer } from "./line_buffer.ts";
export { createLogger, type Logger, type LoggerOptions, silentLogger } from "./logger.ts";
export { type RateLimit, rateLimited } from "./rate_limited.ts";
export type { Fields, FieldValue, LogFormat, LogLevel } from "./render.ts";
export { openTracing, type Span, type SpanAttributes, type Tracing } from "./span.ts";
export { writeStandardOutput } from "./standard_output.ts";
export { lineWriter, type SyncWriter } from "./writer.ts";
