// A client that knows for each failed call whether the node may have applied it.

import {
  Client,
  type ClientUnaryCall,
  Metadata,
  type ServiceError,
  status as Code,
} from "@grpc/grpc-js";
import { type ChannelSecurity, PLAIN } from "../../lib/base/credentials/channel.ts";
import { TRAILERS } from "../../lib/api/grpc/rpc/status.ts";
import type { ClientMethod } from "./grpc_client.ts";
import { until } from "./until.ts";

export type CallResult<Out> =
  | { readonly type: "done"; readonly value: Out }
  /** The node returned an error that a retry does not change. */
  | { readonly type: "rejected"; readonly code: Code; readonly details: string }
  /** The call was not applied. */
  | { readonly type: "refused"; readonly details: string }
  /** Outcome unknown: the call may have been applied, or may still be. `fromNode`: the node said so. */
  | {
    readonly type: "unknown";
    readonly code: Code;
    readonly details: string;
    readonly fromNode: boolean;
  };

export type CallOptions = {
  readonly deadlineMs?: number;
  /** Reads the node's local state. */
  readonly stale?: boolean;
  /** Trace context of the caller, in the format of W3C Trace Context. */
  readonly traceparent?: string;
  readonly token?: string;
};

const DEADLINE_MS = 20_000;

/** Reconnects fast, since nodes of a test restart within seconds. */
const CHANNEL = {
  // A retry on a connection that has just been closed blocks the event loop forever.
  "grpc.enable_retries": 0,
  "grpc.use_local_subchannel_pool": 1,
  "grpc.max_receive_message_length": -1,
  "grpc.initial_reconnect_backoff_ms": 50,
  "grpc.max_reconnect_backoff_ms": 500,
};

/** Calls one node, and opens a new connection after a call without answer. */
export class NodeClient {
  #channel: Client | undefined;
  readonly #calls = new Set<ClientUnaryCall>();

  /** `address`: `host:port` */
  constructor(readonly address: string, private readonly security: ChannelSecurity = PLAIN) {}

  get channel(): Client {
    const { credentials, options } = this.security;
    this.#channel ??= new Client(this.address, credentials, { ...options, ...CHANNEL });
    return this.#channel;
  }

  close(): void {
    this.#channel?.close();
    this.#channel = undefined;
  }

  /** Cancels all running calls. */
  cancelCalls(): void {
    for (const call of this.#calls) call.cancel();
  }

  /** Never rejects. */
  tryCall<In, Out>(
    { path, requestSerialize, responseDeserialize }: ClientMethod<In, Out>,
    request: In,
    { deadlineMs = DEADLINE_MS, stale = false, traceparent, token }: CallOptions = {},
  ): Promise<CallResult<Out>> {
    const metadata = new Metadata();
    if (stale) metadata.set("x-conveyor-read", "stale");
    if (traceparent !== undefined) metadata.set("traceparent", traceparent);
    if (token !== undefined) metadata.set("authorization", `Bearer ${token}`);
    const { channel } = this;
    return new Promise((resolve) => {
      const call = channel.makeUnaryRequest(
        path,
        requestSerialize,
        responseDeserialize,
        request,
        metadata,
        { deadline: Date.now() + deadlineMs },
        (error, response) => {
          this.#calls.delete(call);
          if (error === null && response !== undefined) {
            return resolve({ type: "done", value: response });
          }
          const answer = classifyError(error);
          // grpc-js can take long to notice that a connection is dead.
          if (answer.type === "unknown" && this.#channel === channel) this.close();
          resolve(answer);
        },
      );
      this.#calls.add(call);
    });
  }

  /**
   * Retries until the node answers, since the leader can change at any time on a slow machine. Only
   * for calls that may be applied twice. Throws if the node returns an error.
   */
  async call<In, Out>(
    method: ClientMethod<In, Out>,
    request: In,
    asking?: CallOptions,
  ): Promise<Out> {
    let last: CallResult<Out> | undefined;
    const answer = await until(`${method.path} at ${this.address}`, async () => {
      last = await this.tryCall(method, request, asking);
      return last.type === "done" || last.type === "rejected" ? last : undefined;
    }, { state: () => JSON.stringify(last) });
    if (answer.type === "done") return answer.value;
    throw new Error(`${method.path} at ${this.address}: ${JSON.stringify(answer)}`);
  }
}

/** Errors of calls that grpc-js never sent. */
const NOT_SENT = /No connection established|ECONNREFUSED|Waiting for LB pick/;

export function classifyError(
  error: ServiceError | null,
): Exclude<CallResult<never>, { type: "done" }> {
  if (error === null) throw new Error("call ended without response and error");
  const { code, details, metadata } = error;
  const fromNode = (metadata?.get("content-type").length ?? 0) > 0;
  switch (code) {
    case Code.NOT_FOUND:
    case Code.ABORTED:
    case Code.FAILED_PRECONDITION:
    case Code.ALREADY_EXISTS:
    case Code.INVALID_ARGUMENT:
    case Code.OUT_OF_RANGE:
    case Code.RESOURCE_EXHAUSTED:
    case Code.UNIMPLEMENTED:
      return { type: "rejected", code, details };
    case Code.UNAVAILABLE: {
      const isUnknown = (metadata?.get(TRAILERS.outcome).length ?? 0) > 0;
      // Other errors can come from a connection that broke after the node had received the call.
      const isNotApplied = NOT_SENT.test(details) || (fromNode && !isUnknown);
      return isNotApplied
        ? { type: "refused", details }
        : { type: "unknown", code, details, fromNode };
    }
    default:
      // Calls of a broken connection end with CANCELLED, and sometimes with INTERNAL.
      return { type: "unknown", code, details, fromNode };
  }
}
