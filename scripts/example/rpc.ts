/** gRPC helpers for services: serve methods and call others. */
import "../../lib/base/runtime/patch_http2.ts";
import {
  Client,
  credentials,
  type handleUnaryCall,
  Metadata,
  Server,
  ServerCredentials,
  type ServiceError,
  status as Code,
} from "@grpc/grpc-js";
import type { MethodDefinition } from "@grpc/proto-loader";

/** The client part of a method definition. */
export type Method<In, Out> = Pick<
  MethodDefinition<In, never, unknown, Out>,
  "path" | "requestSerialize" | "responseDeserialize"
>;

const TIMEOUT_MS = 5_000;

/** Reconnects within a second to a service that restarts. */
const CHANNEL = {
  // A retry on a connection that has just been closed blocks the event loop forever.
  "grpc.enable_retries": 0,
  "grpc.initial_reconnect_backoff_ms": 100,
  "grpc.max_reconnect_backoff_ms": 1_000,
};

/**
 * Serves the methods that `add` registers on `listen` (`host:port`, port 0 for any). Exits if the
 * address is unavailable.
 */
export function serve(
  listen: string,
  add: (server: Server) => void,
): Promise<{ readonly address: string; readonly stop: () => void }> {
  const server = new Server();
  add(server);
  return new Promise((resolve) => {
    server.bindAsync(listen, ServerCredentials.createInsecure(), (error, port) => {
      if (error !== null) {
        console.error(`cannot listen on ${listen}: ${error.message}`);
        Deno.exit(1);
      }
      const address = `${listen.slice(0, listen.lastIndexOf(":"))}:${port}`;
      resolve({ address, stop: () => server.forceShutdown() });
    });
  });
}

/** Adapts a function to a gRPC handler. Errors become status INTERNAL. */
export function unary<In, Out>(
  handle: (request: In) => Promise<Out> | Out,
): handleUnaryCall<In, Out> {
  return ({ request }, callback) => {
    Promise.resolve(request).then(handle).then(
      (response) => callback(null, response),
      (error) => callback({ code: Code.INTERNAL, details: messageOf(error) }),
    );
  };
}

/** One channel per address, opened on first use. */
export class Channels {
  readonly #clients = new Map<string, Client>();

  to(address: string): Client {
    const client = this.#clients.get(address) ??
      new Client(address, credentials.createInsecure(), CHANNEL);
    this.#clients.set(address, client);
    return client;
  }

  /** Rejects for any status other than OK. */
  call<In, Out>(address: string, method: Method<In, Out>, request: In): Promise<Out> {
    const { path, requestSerialize, responseDeserialize } = method;
    return new Promise((resolve, reject) => {
      this.to(address).makeUnaryRequest(
        path,
        requestSerialize,
        responseDeserialize,
        request,
        new Metadata(),
        { deadline: Date.now() + TIMEOUT_MS },
        (error, response) => {
          if (response !== undefined) resolve(response);
          else reject(error);
        },
      );
    });
  }

  close(): void {
    for (const client of this.#clients.values()) client.close();
  }
}

/** Calls the cluster through one node, and switches to the next after connection errors. */
export class Router {
  #index = 0;

  constructor(readonly channels: Channels, private readonly nodes: readonly string[]) {}

  get node(): string {
    return this.nodes[this.#index % this.nodes.length] ?? "";
  }

  /** Rejects for any status other than OK. */
  async call<In, Out>(method: Method<In, Out>, request: In): Promise<Out> {
    try {
      return await this.channels.call(this.node, method, request);
    } catch (error) {
      const { code } = error as ServiceError;
      const nodeErrors = [Code.UNAVAILABLE, Code.CANCELLED, Code.DEADLINE_EXCEEDED];
      if (nodeErrors.includes(code)) this.#index++;
      throw error;
    }
  }
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
