import { Buffer } from "node:buffer";
import { JetStreamApiError, type JetStreamManager, jetstreamManager } from "@nats-io/jetstream";
import {
  AuthorizationError,
  connect,
  credsAuthenticator,
  type NatsConnection,
  nkeyAuthenticator,
  type NodeConnectionOptions,
  PermissionViolationError,
} from "@nats-io/transport-node";
import { messageOf, splitUrl, STEP_LIMITS } from "../../base/mod.ts";
import { tlsOf } from "../../steps/servers/options.ts";
import { ServerLink } from "../../steps/servers/server_link.ts";
import type { WaitContext } from "../../steps/time_limit.ts";
import type { Connection } from "./options.ts";
import { loginOf } from "../../steps/login_options.ts";
import "./patch_transport.ts";

export type Client = {
  readonly connection: NatsConnection;
  readonly manager: JetStreamManager;
  /** These functions get the errors that no request gets: a denied publish, and the end of the connection. */
  readonly listeners: Set<(error: Error) => void>;
};

/** The codes of JetStream's errors. */
export const CODES = {
  noConsumer: 10_014,
  noMessage: 10_037,
  largeMessage: 10_054,
  noStream: 10_059,
  foreignFilter: 10_093,
  largeHeaders: 10_097,
} as const;

export function hasCode(error: unknown, code: number): boolean {
  return error instanceof JetStreamApiError && error.code === code;
}

export function linkTo(options: Connection, context: WaitContext): ServerLink<Client> {
  return new ServerLink({
    name: `NATS at ${splitUrl(options.url).hosts}`,
    connect: (closed) => open(options, closed),
    isOpen: ({ connection }) => !connection.isClosed(),
    findRemedy,
  }, context);
}

/** Each host is tried by itself, since the client does not tell TLS which IP address it has dialled. */
async function open(options: Connection, closed: AbortSignal): Promise<Client> {
  const errors: unknown[] = [];
  for (const host of splitUrl(options.url).hosts.split(",")) {
    const connection = await connect(toClientOptions(options, host)).catch((error) => {
      errors.push(error);
    });
    const close = (): void => void connection?.close().catch(() => {});
    if (closed.aborted) close();
    closed.throwIfAborted();
    if (connection === undefined) continue;
    closed.addEventListener("abort", close);
    const listeners: Client["listeners"] = new Set();
    void forwardErrors(connection, listeners);
    const timeout = 2 * STEP_LIMITS.callTimeoutMs;
    const manager = await jetstreamManager(connection, { checkAPI: false, timeout });
    return { connection, manager, listeners };
  }
  throw explainClosed(errors.at(-1), options);
}

/** With TLS 1.3, a refusal of the client's certificate shows only as a failed first write. */
function explainClosed(error: unknown, options: Connection): unknown {
  const hasTls = tlsOf(options, options.url.startsWith("tls:")) !== undefined;
  if (!hasTls || !/^write E/.test(messageOf(error))) return error;
  return new Error(
    "the server closed the connection after the handshake; if it verifies clients, check tls.cert and tls.key",
  );
}

function toClientOptions(options: Connection, address: string): NodeConnectionOptions {
  const { url, token, credentials } = options;
  const { username, password } = loginOf(options);
  const tls = tlsOf(options, url.startsWith("tls:"));
  const host = new URL(`http://${address}`).hostname.replace(/^\[|\]$/g, "");
  const authenticate = credentials?.includes("BEGIN") ? credsAuthenticator : nkeyAuthenticator;
  return {
    servers: address,
    name: "conveyor-etl-router",
    // After a silent reconnect, later messages would pass those that were lost.
    reconnect: false,
    ignoreClusterUpdates: true,
    noAsyncTraces: true,
    timeout: STEP_LIMITS.connectTimeoutMs,
    ...username !== "" && { user: username, pass: password },
    ...token !== undefined && { token },
    ...credentials !== undefined && { authenticator: authenticate(Buffer.from(credentials)) },
    // The client passes all fields to `node:tls`.
    ...tls && { tls: { ...tls, host } as object },
  };
}

async function forwardErrors(
  connection: NatsConnection,
  listeners: Client["listeners"],
): Promise<void> {
  const notify = (error: Error): void => listeners.forEach((listener) => listener(error));
  void connection.closed().then((error) => notify(error ?? new Error("the connection was closed")));
  for await (const status of connection.status()) {
    if (status.type === "error" && status.error instanceof PermissionViolationError) {
      notify(status.error);
    }
  }
}

function findRemedy(error: unknown): string | undefined {
  if (hasCode(error, CODES.noStream)) return "create it, or correct stream";
  if (hasCode(error, CODES.foreignFilter)) return "correct subject";
  if (error instanceof AuthorizationError) return "check username, password, token or credentials";
  const message = messageOf(error);
  if (/^Permissions Violation/.test(message)) return "allow that for the user";
  return /'tls'/.test(message) ? "set tls only if the server uses it" : undefined;
}
