import type { Connect, GrpcConnectionOptions, ServiceConnection } from "./connection.ts";
import { ServiceCallError } from "./service_call_error.ts";
import { Code } from "./status_code.ts";

/** The first call loads grpc-js. */
export function connectByGrpc(options: GrpcConnectionOptions): Connect {
  return (endpoint) => {
    let connection: ServiceConnection | undefined;
    let isClosed = false;
    return {
      get isConnected(): boolean {
        return connection?.isConnected === true;
      },
      async call(path, request, signal, serviceIds) {
        if (connection === undefined) {
          const { GrpcConnection } = await import("./grpc_connection.ts");
          if (isClosed) throw new ServiceCallError(Code.UNAVAILABLE, "the connection was closed");
          connection ??= new GrpcConnection(endpoint, options);
        }
        return await connection.call(path, request, signal, serviceIds);
      },
      close() {
        isClosed = true;
        connection?.close();
      },
    };
  };
}
