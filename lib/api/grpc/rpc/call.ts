import { type Metadata, status as Code } from "@grpc/grpc-js";
import { ConveyorError, type Revision } from "../../../base/mod.ts";
import type { CallOptions, ReadOptions } from "../../../cluster/node/api.ts";
import type { Span, Tracing } from "../../../base/telemetry/mod.ts";
import { CallAccess } from "./call_access.ts";
import type { HandlerContext } from "./handler_context.ts";
import { http2StreamOf, type RawCall, readProperty } from "./raw_call.ts";
import { codeName, isInternal, type Status, statusOf } from "./status.ts";

/** Attribute names follow OpenTelemetry's conventions for gRPC. */
function startSpan(tracing: Tracing, path: string, metadata: Metadata): Span {
  const [service = "", method = ""] = path.split("/");
  const attributes = { "rpc.system": "grpc", "rpc.service": service, "rpc.method": method };
  return tracing.incoming(path, attributes, (name) => metadata.get(name)[0]?.toString());
}

const CONSISTENCY_KEY = "x-conveyor-read";

/**
 * A call in progress. Its end is reported exactly once, whatever ends it. It doubles as the options
 * of control plane requests, so its abort signal is created only on demand.
 */
export class Call implements CallOptions {
  readonly #startedAt: number;
  #abort: AbortController | undefined;
  #hasEnded = false;
  readonly access: CallAccess;
  readonly span: Span | undefined;
  protected readonly isStreaming: boolean = false;

  constructor(
    private readonly context: HandlerContext,
    private readonly method: string,
    private readonly raw: RawCall,
  ) {
    this.#startedAt = context.clock.monotonic();
    this.access = new CallAccess(context, method, raw);
    if (context.tracing !== undefined) this.span = startSpan(context.tracing, method, raw.metadata);
  }

  /** Nothing can be sent any more. */
  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  /** Aborted if the call ends before its handler has answered. */
  get signal(): AbortSignal {
    this.#abort ??= new AbortController();
    return this.#abort.signal;
  }

  /** The same object for all calls of one connection; undefined if it is closed, or for a call within the node. */
  get connection(): object | undefined {
    const session = readProperty(http2StreamOf(this.raw), "session");
    return typeof session === "object" && session !== null ? session : undefined;
  }

  onCommitted(revision: Revision): void {
    this.access.revision = revision;
  }

  /** Parses the call's metadata. Throws `invalid_argument` for an unknown consistency. */
  readOptions(): ReadOptions {
    const values = this.raw.metadata.get(CONSISTENCY_KEY);
    for (const value of values) {
      if (value !== "stale" && value !== "linearizable") {
        const message = `metadata ${CONSISTENCY_KEY}: must be "stale" or "linearizable", ` +
          `got ${JSON.stringify(String(value))}`;
        throw new ConveyorError("invalid_argument", message);
      }
    }
    const consistency = values.at(-1) === "stale" ? "stale" : "linearizable";
    return { consistency, signal: this.signal, span: this.span };
  }

  /** Ends the call and reports it. Returns false if it had ended before. */
  finish(code: Code): boolean {
    if (this.#hasEnded) return false;
    this.#hasEnded = true;
    const { clock, observer } = this.context;
    const seconds = (clock.monotonic() - this.#startedAt) / 1_000;
    const { isStreaming } = this;
    this.span?.set({ "rpc.grpc.status_code": code });
    this.span?.end(code === Code.OK ? undefined : codeName(code));
    this.access.report(code);
    observer.onCall?.({ method: this.method, code: codeName(code), seconds, isStreaming });
    return true;
  }

  /** Ends the call, logs internal errors and returns the status; undefined if it had ended. */
  fail(error: unknown): Status | undefined {
    const status = statusOf(error);
    if (isInternal(error)) {
      const cause = error instanceof Error ? error : String(error);
      this.context.logger.error("call failed", { method: this.method, error: cause });
    }
    return this.finish(status.code) ? status : undefined;
  }

  /**
   * Handles grpc-js's `cancelled` event: the client cancelled, or the deadline passed. grpc-js
   * emits it after a normal end too, which has no effect. Returns true if this ended the call.
   */
  cancel(): boolean {
    const isExpired = Number(this.raw.getDeadline()) <= this.context.clock.wall();
    if (!this.finish(isExpired ? Code.DEADLINE_EXCEEDED : Code.CANCELLED)) return false;
    (this.#abort ??= new AbortController()).abort();
    return true;
  }
}
