/**
 * Traces, which Deno exports if `OTEL_DENO=true` is set. Otherwise there is no `Tracing`, and the
 * OpenTelemetry package is not loaded.
 */

export type SpanAttributes = Readonly<Record<string, string | number | boolean>>;

export interface Span {
  /** Starts a child span. */
  child(name: string, attributes?: SpanAttributes): Span;
  /** W3C Trace Context header for calls to other processes. */
  readonly traceparent: string;
  set(attributes: SpanAttributes): void;
  /** Only the first call has an effect. */
  end(error?: string): void;
}

export interface Tracing {
  /** Starts the span of an incoming call. `header` reads the call's trace context headers. */
  incoming(
    name: string,
    attributes: SpanAttributes,
    header: (name: string) => string | undefined,
  ): Span;
}

/**
 * Returns undefined unless Deno exports telemetry. A compiled binary exports it only if the variables
 * were also set during compilation.
 */
export async function openTracing(
  env: Readonly<Record<string, string>>,
  version: string,
): Promise<Tracing | undefined> {
  if (env["OTEL_DENO"] !== "true" || env["OTEL_SDK_DISABLED"] === "true") return undefined;
  const { createTracing } = await import("./tracing.ts");
  return createTracing(version);
}
