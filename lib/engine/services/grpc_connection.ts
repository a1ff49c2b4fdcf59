import { Buffer } from "node:buffer";
import { Client, connectivityState, Metadata, type ServiceError } from "@grpc/grpc-js";
import type { Endpoint, Millis } from "../../base/mod.ts";
import { systemClock, systemTimers } from "../../base/system.ts";
import { startTimeLimit } from "../../base/wait.ts";
import { proxyOptions, serviceChannel } from "../../base/credentials/channel.ts";
import { addressOf, type GrpcConnectionOptions, type ServiceConnection } from "./connection.ts";
import { ServiceCallError } from "./service_call_error.ts";
import { Code } from "./status_code.ts";

const SERVICE_ID_KEY = "conveyor-service-id";

export class GrpcConnection implements ServiceConnection {
  readonly #client: Client;

  constructor(endpoint: Endpoint, private readonly options: GrpcConnectionOptions) {
    this.#client = createClient(endpoint, options);
  }

  get isConnected(): boolean {
    return this.#client.getChannel().getConnectivityState(false) === connectivityState.READY;
  }

  call(
    path: string,
    request: Buffer,
    signal: AbortSignal,
    serviceIds: readonly string[],
  ): Promise<Buffer> {
    const { callTimeoutMs } = this.options.limits;
    const deadline = systemClock.monotonic() + callTimeoutMs;
    return new Promise<Buffer>((resolve, reject) => {
      if (signal.aborted) {
        return reject(new ServiceCallError(Code.CANCELLED, "the node is stopping"));
      }
      const cancel = () => call.cancel();
      const onResponse = (error: ServiceError | null, response?: Buffer) => {
        signal.removeEventListener("abort", cancel);
        cancelLimit();
        if (error === null) return resolve(response ?? Buffer.alloc(0));
        // Servers end a call at its deadline with various codes.
        const isLate = !signal.aborted && systemClock.monotonic() >= deadline;
        reject(isLate ? deadlineExceeded(callTimeoutMs) : error);
      };
      const metadata = new Metadata();
      // The `deadline` of grpc-js would drop a response that arrives while this process stands still.
      metadata.set("grpc-timeout", `${callTimeoutMs}m`);
      if (serviceIds.length > 0) metadata.set(SERVICE_ID_KEY, serviceIds.map(escapeId).join());
      const call = this.#client.makeUnaryRequest(
        path,
        identity,
        identity,
        request,
        metadata,
        onResponse,
      );
      const cancelLimit = startTimeLimit(systemTimers, callTimeoutMs, () => {
        reject(deadlineExceeded(callTimeoutMs));
        cancel();
      });
      signal.addEventListener("abort", cancel);
    });
  }

  close(): void {
    this.#client.close();
  }
}

function deadlineExceeded(timeoutMs: Millis): ServiceCallError {
  return new ServiceCallError(Code.DEADLINE_EXCEEDED, `no answer within ${timeoutMs / 1_000} s`);
}

function createClient(
  endpoint: Endpoint,
  { limits, certificates }: GrpcConnectionOptions,
): Client {
  const { credentials, options } = serviceChannel(endpoint, certificates);
  return new Client(addressOf(endpoint), credentials, {
    ...options,
    ...proxyOptions(endpoint.host, endpoint.port),
    "grpc.max_receive_message_length": limits.responseBytes,
    "grpc.max_send_message_length": -1,
    "grpc-node.flow_control_window": limits.responseWindowBytes,
    "grpc.enable_channelz": 0,
    "grpc.enable_retries": 0,
    // Else a new client would reuse the connection that timed out.
    "grpc.use_local_subchannel_pool": 1,
    "grpc.initial_reconnect_backoff_ms": limits.coolDownMs,
    "grpc.min_reconnect_backoff_ms": limits.coolDownMs,
    "grpc.max_reconnect_backoff_ms": limits.coolDownMaxMs,
  });
}

/** Metadata is printable ASCII, and a comma separates the ids. */
function escapeId(id: string): string {
  return id.toWellFormed().replace(/[^!-~]|[%,]/gu, encodeURIComponent);
}

function identity(bytes: Buffer): Buffer {
  return bytes;
}
