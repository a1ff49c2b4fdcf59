import assert from "node:assert/strict";
import { type SpanOptions, SpanStatusCode, trace, type Tracer } from "@opentelemetry/api";
import { openTracing } from "./mod.ts";
import { createTracing } from "./tracing.ts";

Deno.test("tracing is enabled only if Deno exports telemetry", async () => {
  assert.ok(await openTracing({ OTEL_DENO: "true" }, "1.0.0"));
  for (
    const env of [{}, { OTEL_DENO: "false" }, { OTEL_DENO: "true", OTEL_SDK_DISABLED: "true" }]
  ) {
    assert.equal(await openTracing(env, "1.0.0"), undefined);
  }
});

Deno.test("a span has its attributes, and the outcome of its first end", () => {
  const calls: unknown[][] = [];
  const startSpan = (name: string, { attributes }: SpanOptions) => {
    const record = (method: string) => (...args: unknown[]) => calls.push([name, method, ...args]);
    record("start")(attributes);
    return {
      spanContext: () => ({ traceId: "a".repeat(32), spanId: "b".repeat(16), traceFlags: 1 }),
      setAttributes: record("set"),
      setStatus: record("status"),
      end: record("end"),
    };
  };
  trace.setGlobalTracerProvider({ getTracer: () => ({ startSpan }) as unknown as Tracer });
  try {
    const span = createTracing("1.0.0").incoming("call", { rpc: "Register" }, () => undefined);
    const child = span.child("propose", { index: 1 });
    assert.equal(child.traceparent, `00-${"a".repeat(32)}-${"b".repeat(16)}-01`);
    child.set({ term: 2 });
    child.end("it failed");
    child.end();
    span.end();
    span.end("too late");
  } finally {
    trace.disable();
  }
  assert.deepEqual(calls, [
    ["call", "start", { rpc: "Register" }],
    ["propose", "start", { index: 1 }],
    ["propose", "set", { term: 2 }],
    ["propose", "status", { code: SpanStatusCode.ERROR, message: "it failed" }],
    ["propose", "end"],
    ["call", "end"],
  ]);
});
