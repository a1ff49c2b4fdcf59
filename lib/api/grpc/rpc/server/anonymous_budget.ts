import type { EventEmitter } from "node:events";
import { setImmediate } from "node:timers";
import type { ServerInterceptingCall, ServerInterceptor } from "@grpc/grpc-js";
import { GRPC_LIMITS } from "../../../../base/mod.ts";
import type { CallGuard } from "../call_guard.ts";
import type { RawCall } from "../raw_call.ts";

type Session = { destroy(): void };

/** Members of grpc-js's innermost call that its types do not show. */
type StartedCall = Pick<RawCall, "metadata"> & {
  readonly stream: EventEmitter & { readonly session: Session | undefined };
  readonly incomingEncoding: string;
};

/** The best ratio of gzip and deflate. */
const MAX_COMPRESSION = 1_032;

/**
 * Limits the memory of all calls without a valid token or certificate. grpc-js receives a whole request
 * before a handler can refuse it, and health checks are never refused.
 */
export class AnonymousBudget {
  readonly #bytesBySession = new Map<Session, number>();
  #bytes = 0;

  constructor(private readonly guard: Pick<CallGuard, "isKnown">) {}

  /** Returns the call itself, since a wrapper would cost every call. */
  readonly interceptor: ServerInterceptor = (_method, call) => {
    this.#observe(call as unknown as StartedCall);
    return call as ServerInterceptingCall;
  };

  #observe(call: StartedCall): void {
    const { stream, stream: { session }, metadata, incomingEncoding } = call;
    const raw = { call, metadata };
    if (session === undefined || this.guard.isKnown(raw)) return;
    const ratio = incomingEncoding === "identity" ? 1 : MAX_COMPRESSION;
    let bytes: number = GRPC_LIMITS.openCallBytes;
    const release = () => {
      stream.off("data", onData).off("close", release);
      this.#add(session, -bytes);
    };
    const onData = ({ length }: Uint8Array) => {
      // A new token may have reached this node meanwhile.
      if (this.guard.isKnown(raw)) return release();
      bytes += length * ratio;
      this.#add(session, length * ratio);
    };
    stream.on("data", onData).on("close", release);
    this.#add(session, bytes);
  }

  #add(session: Session, bytes: number): void {
    const before = this.#bytesBySession.get(session) ?? 0;
    // The calls of a session that was closed here are no longer counted.
    const after = Math.max(0, before + bytes);
    if (after === 0) this.#bytesBySession.delete(session);
    else this.#bytesBySession.set(session, after);
    this.#bytes += after - before;
    if (this.#bytes > GRPC_LIMITS.anonymousBytes) this.#closeLargest();
  }

  #closeLargest(): void {
    const [session, bytes] = this.#bytesBySession.entries().reduce((a, b) => b[1] > a[1] ? b : a);
    this.#add(session, -bytes);
    // Not while the runtime parses the frames of this session.
    setImmediate(() => session.destroy());
  }
}
