/** Opens a connection as libpq does: the hosts in turn, each with and without TLS as `sslmode` says. */
import type { Buffer } from "node:buffer";
import type { Socket } from "node:net";
import { userInfo } from "node:os";
import type { Duplex } from "node:stream";
// @ts-types="@types/pg"
import type { Client, ClientConfig } from "pg";
import { STEP_LIMITS } from "../../../base/mod.ts";
import { type Endpoint, openScopedSocket } from "../../../steps/servers/address_scope.ts";
import { toConnectError } from "../../../steps/servers/unstated_mode.ts";
import { DecisionError, PermanentError, type StepContext } from "../../../steps/step.ts";
import { withTimeLimit } from "../../../steps/time_limit.ts";
import { TLS_ON_SOCKET } from "./checks.ts";
import { CopyDataFilter, type OnCopyData } from "./copy_data.ts";
import { messageOf } from "./errors.ts";
import { CLEAR_PASSWORD, explainLogin, NO_TLS } from "./login_errors.ts";
import { chooseMode, listTransports, readPems, type Transport } from "./tls.ts";
import { isUnixSocket, type Server, type SessionKind, type Target } from "./url.ts";

/** `name` is for messages, such as `PostgreSQL at db:5432`. */
export type Connection = { readonly client: Client; readonly name: string };

type Context = Pick<StepContext, "timers" | "status" | "files">;

/** One try to log in, on a socket that is connected and unused. */
type Attempt = {
  readonly socket: Socket;
  readonly ssl: Transport;
  readonly allowsClearPassword: boolean;
};

const FILTERS = new WeakMap<Client, CopyDataFilter>();
const NO_PASSWORD = "the server needs a password; add it to the URL, or set password";
const NO_BINDING = "channel_binding=require needs TLS and SCRAM, which the server does not use";

export async function connect(
  target: Target,
  context: Context,
  signal: AbortSignal,
): Promise<Connection> {
  const { sessionKind, servers, options } = target;
  if (target.tls !== undefined && servers.every(isUnixSocket)) {
    throw new DecisionError(`tls ${TLS_ON_SOCKET}`);
  }
  const seconds = Number(options.get("connect_timeout") ?? 0);
  const limitMs = seconds > 0 ? 1_000 * seconds : STEP_LIMITS.connectTimeoutMs;
  const kinds = sessionKind === "prefer-standby" ? ["standby", "any"] as const : [sessionKind];
  const errors = new Map<string, string>();
  const causes: unknown[] = [];
  for (const kind of kinds) {
    for (const server of servers) {
      const address = `${
        server.host.includes(":") ? `[${server.host}]` : server.host
      }:${server.port}`;
      const name = `PostgreSQL at ${address}`;
      try {
        const client = await withTimeLimit(
          context,
          { waitsFor: name, signal, limitMs },
          (signal) => connectTo(target, server, kind, context, signal),
        );
        return { client, name };
      } catch (error) {
        signal.throwIfAborted();
        causes.push(error);
        errors.set(address, `cannot connect to ${address}: ${messageOf(error)}`);
      }
    }
  }
  throw toConnectError(`PostgreSQL: ${[...errors.values()].join("; ")}`, causes);
}

/** `listener` gets the output of `copy` and of replication, which the library does not see. */
export function listenToCopyData(client: Client, listener: OnCopyData): void {
  (FILTERS.get(client) as CopyDataFilter).onCopyData = listener;
}

/** Closes the socket without waiting for the server. Statements that are under way fail. */
export function destroy(client: Client): void {
  client.connection.stream.destroy();
}

async function connectTo(
  target: Target,
  server: Server,
  kind: SessionKind,
  { files }: Context,
  signal: AbortSignal,
): Promise<Client> {
  // Loaded when it is needed: a node without such a step saves the memory.
  // @ts-types="@types/pg"
  const library = await import("pg");
  const pems = await readPems(target, server, files);
  const errors: Error[] = [];
  for (;;) {
    // Each attempt is judged by its own socket, since a name can have several addresses.
    const { socket, scope } = await openScopedSocket(endpointOf(server), signal);
    const mode = chooseMode(target, scope);
    const transports = listTransports(target, server, mode, pems);
    const isLast = errors.length >= transports.length - 1;
    const ssl = transports.at(isLast ? -1 : errors.length) as Transport;
    const allowsClearPassword = ssl !== false || scope === "local" || target.sslMode !== undefined;
    const attempt = { socket, ssl, allowsClearPassword };
    const { client, logIn } = createClient(library.Client, target, server, attempt);
    signal.addEventListener("abort", () => destroy(client));
    let isLoggedIn = false;
    try {
      await logIn();
      isLoggedIn = true;
      await checkKind(client, kind);
      return client;
    } catch (error) {
      destroy(client);
      errors.push(explainLogin(error, target, mode));
      if (isLast || isLoggedIn) throw joinErrors(errors);
    }
  }
}

function endpointOf(server: Server): Endpoint {
  const { address, port } = server;
  return isUnixSocket(server) ? { path: `${address}/.s.PGSQL.${port}` } : { host: address, port };
}

/** The last error decides the kind. A server without TLS is no error if another attempt was made. */
function joinErrors(all: readonly Error[]): Error {
  const errors = all.length > 1 ? all.filter(({ message }) => message !== NO_TLS) : all;
  const last = errors.at(-1) as Error;
  if (errors.length === 1) return last;
  const text = [...new Set(errors.map(({ message }) => message))].join(", then ");
  if (last instanceof DecisionError) return new DecisionError(text);
  return new (last instanceof PermanentError ? PermanentError : Error)(text);
}

function createClient(
  LibraryClient: typeof Client,
  { options }: Target,
  { address, port }: Server,
  { socket, ssl, allowsClearPassword }: Attempt,
): { readonly client: Client; readonly logIn: () => Promise<void> } {
  const binding = options.get("channel_binding") ?? "disable";
  let [offersBinding, hasProvedItself] = [false, false];
  let asksForClearPassword = false;
  const user = options.get("user") ?? userInfo().username;
  const getPassword = (): string => {
    if (binding === "require" && !(ssl && offersBinding)) throw new PermanentError(NO_BINDING);
    const password = options.get("password");
    if (password === undefined) throw new PermanentError(NO_PASSWORD);
    if (asksForClearPassword && !allowsClearPassword) throw new DecisionError(CLEAR_PASSWORD);
    return password;
  };
  const client = new LibraryClient({
    stream: () => asUnconnected(socket),
    host: address,
    port,
    user,
    database: options.get("dbname") ?? user,
    password: getPassword,
    options: options.get("options"),
    application_name: options.get("application_name"),
    ssl,
    sslnegotiation: (ssl && options.get("sslnegotiation")) || "postgres",
    enableChannelBinding: ssl !== false && binding !== "disable",
    replication: options.get("replication"),
    pipeline: !options.has("replication"),
  } as ClientConfig);
  // The statements that are under way get the error as well.
  client.on("error", () => destroy(client));
  client.connection.on("authenticationSASL", ({ mechanisms }: { mechanisms: string[] }) => {
    offersBinding = mechanisms.includes("SCRAM-SHA-256-PLUS");
  });
  client.connection.on("authenticationSASLFinal", () => hasProvedItself = true);
  client.connection.on("authenticationCleartextPassword", () => {
    asksForClearPassword = true;
    // The library keeps the password after an earlier request, such as for MD5, and would send it unchecked.
    Reflect.set(client, "password", getPassword);
  });
  filterMessages(client);
  const logIn = async () => {
    await client.connect();
    // The input of `COPY` is sent behind its statement. The library would answer that it has none.
    client.connection.removeAllListeners("copyInResponse");
    if (binding === "require" && !hasProvedItself) throw new PermanentError(NO_BINDING);
  };
  return { client, logIn };
}

/** The library connects its socket itself, and waits for the event. */
function asUnconnected(socket: Socket): Socket {
  socket.connect = (): Socket => {
    queueMicrotask(() => socket.emit("connect"));
    return socket;
  };
  return socket;
}

/** Also catches what the library throws from its `data` listener, as for GSSAPI, which would end the process. */
function filterMessages(client: Client): void {
  const { connection } = client;
  const attach: (stream: Duplex) => void = Reflect.get(connection, "attachListeners");
  Reflect.set(connection, "attachListeners", (stream: Duplex) => {
    attach.call(connection, stream);
    const parse = stream.listeners("data").at(-1) as (bytes: Uint8Array) => void;
    const filter = new CopyDataFilter(parse);
    FILTERS.set(client, filter);
    stream.off("data", parse).on("data", (bytes: Buffer) => {
      try {
        filter.add(bytes);
      } catch (error) {
        stream.destroy(error as Error);
      }
    });
  });
}

async function checkKind(client: Client, kind: SessionKind): Promise<void> {
  if (kind === "any") return;
  const { rows } = await client.query<{ readonly kinds: readonly string[] }>(`select array[
    case when pg_is_in_recovery() then 'standby' else 'primary' end,
    case current_setting('transaction_read_only') when 'on' then 'read-only' else 'read-write' end
  ] as kinds`);
  const kinds = rows[0]?.kinds ?? [];
  if (kinds.includes(kind)) return;
  throw new Error(`it is ${kinds.join(" and ")}, but target_session_attrs is ${kind}`);
}
