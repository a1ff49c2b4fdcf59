import type { Buffer } from "node:buffer";
import type { DeliveryLimits, Endpoint } from "../../base/mod.ts";
import type { Certificates, Reloaded } from "../../base/credentials/mod.ts";

/** Carries unary calls to one service. */
export interface ServiceConnection {
  readonly isConnected?: boolean;
  /**
   * Returns the encoded response. Fails with an error whose `code` is a gRPC status. `serviceIds` are the
   * services that the call is for; a fixed address has none.
   */
  call(
    path: string,
    request: Buffer,
    signal: AbortSignal,
    serviceIds: readonly string[],
  ): Promise<Buffer>;
  close(): void;
}

export type Connect = (endpoint: Endpoint) => ServiceConnection;

export type GrpcConnectionOptions = {
  readonly limits: DeliveryLimits;
  /** Without them, TLS accepts certificates of public authorities only. */
  readonly certificates?: Reloaded<Certificates> | undefined;
};

export function addressOf({ host, port }: Endpoint): string {
  return host.includes(":") && !host.startsWith("[") ? `[${host}]:${port}` : `${host}:${port}`;
}
