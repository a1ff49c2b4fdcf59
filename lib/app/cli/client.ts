import {
  type ChannelOptions,
  Client,
  connectivityState as State,
  Metadata,
  type ServiceError,
  status as Code,
} from "@grpc/grpc-js";
import type { MethodDefinition } from "@grpc/proto-loader";
import { CLI_LIMITS } from "../../base/mod.ts";
import type { Address } from "../../base/config/mod.ts";
import {
  connectionFailure,
  explainTlsFailure,
  type TlsSettingNames,
} from "../../base/credentials/mod.ts";
import { PLAIN, proxyOptions, tlsChannel } from "../../base/credentials/channel.ts";
import type { Connection } from "./connection.ts";
import { CommandError, TLS_HINT } from "./errors.ts";
import { TOKEN_VARIABLE } from "./flags.ts";
import type { Io } from "./io.ts";

export type ClientMethod<Request, Response> = Pick<
  MethodDefinition<Request, never, unknown, Response>,
  "path" | "requestSerialize" | "responseDeserialize"
>;

const CONNECTION_FAILED = "connection failed";
const TLS_NAMES: TlsSettingNames = { ca: "--tls-ca", pair: "--tls-cert and --tls-key" };

/** Trailer of a failed write that may have been applied. It must not be retried automatically. */
const OUTCOME_TRAILER = "x-conveyor-outcome";

/** A gRPC status other than OK. */
export class CallError extends CommandError {
  constructor(readonly code: Code, readonly details: string, server: string) {
    super(`${server}: ${formatStatus(code, details)}`);
  }
}

export function formatStatus(code: Code, details: string): string {
  const hint = code === Code.UNAUTHENTICATED ? `; set --token-file or $${TOKEN_VARIABLE}` : "";
  return `${Code[code]}: ${details}${hint}`;
}

/** All nodes are unreachable or unavailable. */
export class NoNodeError extends CommandError {}

/** Client of a cluster: uses one node, and another one if that is unavailable. */
export class ClusterClient {
  #client: Client | undefined;
  /** The certificates of `#client`. */
  #tls: Connection["tls"];
  /** The address of `#client`. */
  #dialed = "";
  #serverIndex = 0;
  /** Finds a node. Other calls wait for it: each failure would skip a server. */
  #firstCall: Promise<unknown> | undefined;
  #pings: ChannelOptions = {};

  constructor(
    private readonly servers: readonly Address[],
    private readonly clock: Io["clock"],
    private readonly connection: Connection = { token: undefined, tls: undefined },
  ) {}

  /** For calls without a deadline: they fail if their node stops responding. Call it first. */
  enablePings(): void {
    this.#pings = {
      "grpc.keepalive_time_ms": CLI_LIMITS.pingIntervalMs,
      "grpc.keepalive_timeout_ms": CLI_LIMITS.pingTimeoutMs,
    };
  }

  /**
   * Calls a method. If a node is unavailable and the request was not applied, the next node is tried.
   * Throws CallError for any other status, and NoNodeError if no node is available.
   */
  call<Request, Response>(
    method: ClientMethod<Request, Response>,
    request: Request,
    timeoutMs: number = CLI_LIMITS.callTimeoutMs,
  ): Promise<Response> {
    const send = () =>
      this.tryNodes((client, metadata) => {
        const deadline = this.clock.wall() + timeoutMs;
        return callUnary(client, method, request, metadata, deadline);
      });
    if (this.#firstCall !== undefined) return this.#firstCall.then(send);
    const response = send();
    this.#firstCall = response.catch(() => {});
    return response;
  }

  /**
   * Reads a stream until it ends, or until `onMessage` returns false. If the node goes away, another one is
   * called. Throws as `call`.
   */
  readStream<Request, Response>(
    method: ClientMethod<Request, Response>,
    request: Request,
    onMessage: (message: Response) => boolean,
  ): Promise<void> {
    return this.tryNodes((client, metadata) =>
      readStream(client, method, request, metadata, onMessage)
    );
  }

  /** Calls `use` for one node after another, while it fails with UNAVAILABLE. Throws as `call`. */
  async tryNodes<Result>(
    use: (client: Client, metadata: Metadata) => Promise<Result>,
  ): Promise<Result> {
    this.#closeIfOutdated();
    const failures: string[] = [];
    for (let attempt = 0; attempt < this.servers.length; attempt++) {
      const address = this.servers[this.#serverIndex];
      if (address === undefined) break;
      const server = address.hostPort;
      try {
        return await use(this.#client ??= await this.#connect(address), this.#metadata());
      } catch (error) {
        if (!isStatus(error)) throw error;
        if (!canRetry(error)) throw new CallError(error.code, detailsOf(error), server);
        failures.push(`${server}: ${this.#describe(error.details)}`);
        this.selectNextServer();
      }
    }
    throw new NoNodeError(noNodeAvailable(failures));
  }

  /** Reads a stream from the node that answered the last call. Throws CallError. */
  async *stream<Request, Response>(
    { path, requestSerialize, responseDeserialize }: ClientMethod<Request, Response>,
    request: Request,
  ): AsyncGenerator<Response> {
    const server = this.servers[this.#serverIndex]?.hostPort ?? "";
    if (this.#client === undefined) throw new Error("stream() needs a call before it");
    const metadata = this.#metadata();
    try {
      yield* this.#client.makeServerStreamRequest(
        ...[path, requestSerialize, responseDeserialize, request, metadata] as const,
      );
    } catch (error) {
      throw isStatus(error) ? new CallError(error.code, error.details, server) : error;
    }
  }

  close(): void {
    this.#client?.close();
    this.#client = undefined;
  }

  selectNextServer(): void {
    this.close();
    this.#serverIndex = (this.#serverIndex + 1) % this.servers.length;
  }

  /** A channel reconnects with the certificates that it was created with. */
  #closeIfOutdated(): void {
    const state = this.#client?.getChannel().getConnectivityState(false);
    if (state !== undefined && state !== State.READY && this.connection.tls !== this.#tls) {
      this.close();
    }
  }

  /** Adds what probably helps to the details of a failed connection. */
  #describe(details: string): string {
    const { reason, isOfProxy } = connectionFailure(details) ?? {};
    if (reason === undefined || isOfProxy) return reason ?? details;
    const { tls } = this.connection;
    if (tls === undefined) {
      // A server with TLS accepts the connection and closes it. The error depends on the timing.
      const mayUseTls = /^Failed to connect|ECONNRESET|EPIPE/.test(reason);
      return mayUseTls ? `${CONNECTION_FAILED}; ${TLS_HINT}` : CONNECTION_FAILED;
    }
    // A server that requires a certificate closes the connection after the handshake.
    const isClosed = /EPIPE|ECONNRESET|socket hang up|CertificateRequired/.test(reason);
    if (!isClosed) return explainTlsFailure(reason, "the node", TLS_NAMES)?.message ?? reason;
    return tls.cert === undefined
      ? "requires a certificate; set --tls-cert and --tls-key"
      : "closed the connection; check that --tls-cert is of the node's CA and has not expired";
  }

  #metadata(): Metadata {
    const metadata = new Metadata();
    const token = this.connection.token ?? this.#findOwnerToken();
    if (token !== undefined) metadata.set("authorization", `Bearer ${token}`);
    return metadata;
  }

  /** Reads it for each call, since a node has a new one after a restart. */
  #findOwnerToken(): string | undefined {
    // A token that a crash has left would take the place of the certificate's role.
    if (this.#tls?.cert !== undefined) return undefined;
    const server = this.servers[this.#serverIndex];
    const found = server && this.connection.findOwnerToken?.(server);
    const isThatNode = this.#tls !== undefined || found?.hostPort === this.#dialed;
    return isThatNode ? found?.token : undefined;
  }

  async #connect(server: Address): Promise<Client> {
    const { host, port } = server;
    const { tls } = this.connection;
    // With TLS, the name stays: the certificate is for it.
    const ownNode = tls === undefined ? this.connection.findOwnerToken?.(server) : undefined;
    const hostPort = this.#dialed = ownNode?.hostPort ?? server.hostPort;
    this.#tls = tls;
    const { credentials, options } = tls === undefined ? PLAIN : tlsChannel(host, tls);
    const client = new Client(hostPort, credentials, {
      ...options,
      ...this.#pings,
      ...proxyOptions(host, port),
      "grpc.use_local_subchannel_pool": 1,
      "grpc.max_receive_message_length": -1,
      "grpc.enable_retries": 0,
    });
    const error = await waitUntilReady(client, this.clock.wall() + CLI_LIMITS.connectTimeoutMs);
    // After a failed connection, the first call has the reason.
    if (error === undefined || error === CONNECTION_FAILED) return client;
    client.close();
    throw statusError(Code.UNAVAILABLE, error);
  }
}

/** Calls `use` with a client that is closed afterwards. */
export async function withClient<T>(
  servers: readonly Address[],
  io: Io,
  use: (client: ClusterClient) => Promise<T>,
): Promise<T> {
  const client = new ClusterClient(servers, io.clock, io.connection);
  try {
    return await use(client);
  } finally {
    client.close();
  }
}

/** Makes one call on a connection of its own. */
export function callOnce<Request, Response>(
  servers: readonly Address[],
  io: Io,
  method: ClientMethod<Request, Response>,
  request: Request,
  timeoutMs?: number,
): Promise<Response> {
  return withClient(servers, io, (client) => client.call(method, request, timeoutMs));
}

/** Resolves with undefined once the client is connected, or with an error message. */
function waitUntilReady(client: Client, deadline: number): Promise<string | undefined> {
  const channel = client.getChannel();
  return new Promise((resolve) => {
    const checkState = () => {
      const state = channel.getConnectivityState(true);
      if (state === State.READY) return resolve(undefined);
      if (state === State.TRANSIENT_FAILURE || state === State.SHUTDOWN) {
        return resolve(CONNECTION_FAILED);
      }
      channel.watchConnectivityState(state, deadline, (error) => {
        if (error) resolve(`no connection within ${CLI_LIMITS.connectTimeoutMs / 1_000} s`);
        else checkState();
      });
    };
    checkState();
  });
}

function callUnary<Request, Response>(
  client: Client,
  method: ClientMethod<Request, Response>,
  request: Request,
  metadata: Metadata,
  deadline: number,
): Promise<Response> {
  return new Promise((resolve, reject) => {
    client.makeUnaryRequest(
      method.path,
      method.requestSerialize,
      method.responseDeserialize,
      request,
      metadata,
      { deadline },
      (error, response) => {
        if (error !== null) reject(error);
        else if (response !== undefined) resolve(response);
      },
    );
  });
}

/** Reads a stream from one node, until it ends or `onMessage` returns false. */
export function readStream<Request, Response>(
  client: Client,
  method: ClientMethod<Request, Response>,
  request: Request,
  metadata: Metadata,
  onMessage: (message: Response) => boolean,
): Promise<void> {
  const { path, requestSerialize, responseDeserialize } = method;
  return new Promise((resolve, reject) => {
    const stream = client.makeServerStreamRequest(
      path,
      requestSerialize,
      responseDeserialize,
      request,
      metadata,
    );
    stream.on("data", (message: Response) => {
      if (onMessage(message)) return;
      resolve();
      stream.cancel();
    });
    stream.on("end", resolve);
    stream.on("error", (error: ServiceError) => {
      // grpc-js reports CANCELLED if the connection is lost, and INTERNAL if a proxy resets the stream.
      const isLost = error.code === Code.CANCELLED ||
        (error.code === Code.INTERNAL && error.details.startsWith("Received RST_STREAM"));
      reject(isLost ? statusError(Code.UNAVAILABLE, "connection lost") : error);
    });
  });
}

type Status = Pick<ServiceError, "code" | "details" | "metadata">;

function isStatus(error: unknown): error is Status {
  return error instanceof Error && "code" in error && "details" in error;
}

export function statusError(code: Code, details: string): Error & Status {
  return Object.assign(new Error(details), { code, details, metadata: new Metadata() });
}

/** Whether the request was not applied, so that another node can be tried. */
export function canRetry({ code, metadata }: Status): boolean {
  return code === Code.UNAVAILABLE && metadata.get(OUTCOME_TRAILER).length === 0;
}

export function detailsOf({ code, details, metadata }: Status): string {
  if (code === Code.UNIMPLEMENTED && details.startsWith("The server does not implement")) {
    return `${details}; commands need nodes of 0.8.0 or later`;
  }
  // grpc-js also reports CANCELLED if the connection is lost during a call.
  const isOutcomeUnknown = code === Code.CANCELLED || code === Code.DEADLINE_EXCEEDED ||
    metadata.get(OUTCOME_TRAILER).length > 0;
  return isOutcomeUnknown
    ? `${withoutInternals(details)}; outcome unknown, check the state before you retry`
    : details;
}

/** grpc-js appends the timings of its own stages to an exceeded deadline. */
export function withoutInternals(details: string): string {
  return details.replace(/^Deadline exceeded after ([\d.]+)s.*/s, "deadline exceeded after $1 s");
}

function noNodeAvailable(failures: readonly string[]): string {
  const hint = "set --server to the address of a node";
  const [first] = failures;
  if (failures.length === 1) return `no node available: ${first}; ${hint}`;
  return [`no node available; ${hint}:`, ...failures.map((failure) => `  ${failure}`)].join("\n");
}

/** For a call that only adds to an output, and that some roles may not make. */
export function ignoreDeniedCall(error: unknown): undefined {
  if (!(error instanceof CallError) || error.code !== Code.PERMISSION_DENIED) throw error;
}
