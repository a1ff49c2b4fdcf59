/** telemetry: structured logs, one line per event in text or JSON, and OpenTelemetry traces. */
export type { Env, LogEnv } from "./env.ts";
export { LineBuffer } from "./line_buffer.ts";
export { type BasicLogger, createLogger, type Logger, silentLogger } from "./logger.ts";
export { rateLimited } from "./rate_limited.ts";
export type { Fields, LogFormat, LogLevel } from "./render.ts";
export { openTracing, type Span, type Tracing } from "./span.ts";
export { writeStandardOutput } from "./standard_output.ts";
export { lineWriter } from "./writer.ts";
