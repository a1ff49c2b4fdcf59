/** Trace spans of a write. Untraced writes skip all of it. */
import type { Command } from "../state/mod.ts";
import type { Span, Tracing } from "../../base/telemetry/mod.ts";
import type { CallOptions } from "./api.ts";

/** Runs `work` in a child of the call's span. */
export async function traceProposal<T>(
  { span }: CallOptions,
  command: Command["type"],
  work: (span: Span | undefined) => Promise<T>,
): Promise<T> {
  if (span === undefined) return await work(undefined);
  return await runInSpan(span.child("propose", { "conveyor.command": command }), work);
}

/** On the leader: continues the trace of a follower that forwarded the write. */
export async function traceForwardedProposal<T>(
  tracing: Tracing | undefined,
  traceparent: string | undefined,
  work: (span: Span | undefined) => Promise<T>,
): Promise<T> {
  if (tracing === undefined || traceparent === undefined) return await work(undefined);
  const getHeader = (name: string) => name === "traceparent" ? traceparent : undefined;
  return await runInSpan(tracing.incoming("lead", {}, getHeader), work);
}

async function runInSpan<T>(span: Span, work: (span: Span) => Promise<T>): Promise<T> {
  try {
    const result = await work(span);
    span.end();
    return result;
  } catch (error) {
    span.end(String(error));
    throw error;
  }
}
