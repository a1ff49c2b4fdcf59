/** Opens a connection as libpq does: the hosts in turn, each with and without TLS as `sslmode` says. */
import type { Buffer } from "node:buffer";
import { userInfo } from "node:os";
import type { Duplex } from "node:stream";
import type { ConnectionOptions } from "node:tls";
// @ts-types="@types/pg"
import type { Client, ClientConfig } from "pg";
import { explainTlsFailure, type TlsSettingNames } from "../../../base/credentials/mod.ts";
import { STEP_LIMITS } from "../../../base/mod.ts";
import { PermanentError, type StepContext, StepUnavailableError } from "../../../steps/step.ts";
import { withTimeLimit } from "../../../steps/time_limit.ts";
import { CopyDataFilter, type OnCopyData } from "./copy_data.ts";
import { isLastingState, messageOf, sqlState } from "./errors.ts";
import { listTransports } from "./tls.ts";
import type { Server, SessionKind, Target } from "./url.ts";
import { tlsSettingNames } from "../../../steps/tls_option.ts";

/** `name` is for messages, such as `PostgreSQL at db:5432`. */
export type Connection = { readonly client: Client; readonly name: string };

type Context = Pick<StepContext, "timers" | "status" | "files">;

const FILTERS = new WeakMap<Client, CopyDataFilter>();
const NO_TLS = "The server does not support SSL connections";
const TLS_NAMES: TlsSettingNames = {
  ca: "sslrootcert",
  pair: "sslcert and sslkey",
  insecure: "sslmode=require without sslrootcert",
};
const NO_PASSWORD = "the server needs a password; add it to the URL, or set password";
const NO_BINDING = "channel_binding=require needs TLS and SCRAM, which the server does not use";

export async function connect(
  target: Target,
  context: Context,
  signal: AbortSignal,
): Promise<Connection> {
  const { sessionKind, servers, options } = target;
  const seconds = Number(options.get("connect_timeout") ?? 0);
  const limitMs = seconds > 0 ? 1_000 * seconds : STEP_LIMITS.connectTimeoutMs;
  const kinds = sessionKind === "prefer-standby" ? ["standby", "any"] as const : [sessionKind];
  const errors = new Map<string, string>();
  let isPermanent = true;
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
        isPermanent &&= error instanceof PermanentError;
        errors.set(address, `cannot connect to ${address}: ${messageOf(error)}`);
      }
    }
  }
  throw new (isPermanent ? PermanentError : StepUnavailableError)({
    text: `PostgreSQL: ${[...errors.values()].join("; ")}`,
    failureKind: isPermanent ? "login" : "unreachable",
  });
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
  const errors = new Set<string>();
  let isRefused = false;
  for (const ssl of await listTransports(target, server, files)) {
    const { client, logIn } = await createClient(target, server, ssl);
    signal.throwIfAborted();
    let shouldFallBack = false;
    client.connection.once("connect", () => shouldFallBack = true);
    signal.addEventListener("abort", () => destroy(client));
    try {
      await logIn();
      shouldFallBack = false;
      await checkKind(client, kind);
      return client;
    } catch (error) {
      destroy(client);
      errors.add(explain(error, target));
      if (messageOf(error) !== NO_TLS || errors.size === 1) isRefused = isRefusal(error);
      if (!shouldFallBack) break;
    }
  }
  if (errors.size > 1) errors.delete(NO_TLS);
  throw new (isRefused ? PermanentError : Error)([...errors].join(", then "));
}

/** The login fails again until the URL or the server's settings change. */
function isRefusal(error: unknown): boolean {
  const message = messageOf(error);
  return isLastingState(sqlState(error)) || [NO_TLS, NO_BINDING, NO_PASSWORD].includes(message) ||
    explainTlsFailure(message, "the server", TLS_NAMES)?.isLasting === true;
}

function explain(error: unknown, { tls }: Target): string {
  const [message, state] = [messageOf(error), sqlState(error)];
  if (state !== undefined) return `${message} [${state}]`;
  const names = tls ? tlsSettingNames("tls") : TLS_NAMES;
  return explainTlsFailure(message, "the server", names)?.message ?? message;
}

async function createClient(
  { options }: Target,
  { address, port }: Server,
  ssl: ConnectionOptions | false,
): Promise<{ readonly client: Client; readonly logIn: () => Promise<void> }> {
  // Loaded when it is needed: a node without such a step saves the memory.
  // @ts-types="@types/pg"
  const { Client } = await import("pg");
  const binding = options.get("channel_binding") ?? "disable";
  let [offersBinding, hasProvedItself] = [false, false];
  const user = options.get("user") ?? userInfo().username;
  const client = new Client({
    host: address,
    port,
    user,
    database: options.get("dbname") ?? user,
    password: () => {
      if (binding === "require" && !(ssl && offersBinding)) throw new Error(NO_BINDING);
      const password = options.get("password");
      if (password === undefined) throw new Error(NO_PASSWORD);
      return password;
    },
    options: options.get("options"),
    application_name: options.get("application_name"),
    ssl,
    sslnegotiation: (ssl && options.get("sslnegotiation")) || "postgres",
    enableChannelBinding: ssl !== false && binding !== "disable",
    keepAlive: true,
    keepAliveInitialDelayMillis: 60_000,
    replication: options.get("replication"),
    pipeline: !options.has("replication"),
  } as ClientConfig);
  // The statements that are under way get the error as well.
  client.on("error", () => destroy(client));
  client.connection.on("authenticationSASL", ({ mechanisms }: { mechanisms: string[] }) => {
    offersBinding = mechanisms.includes("SCRAM-SHA-256-PLUS");
  });
  client.connection.on("authenticationSASLFinal", () => hasProvedItself = true);
  filterMessages(client);
  const logIn = async () => {
    await client.connect();
    // The input of `COPY` is sent behind its statement. The library would answer that it has none.
    client.connection.removeAllListeners("copyInResponse");
    if (binding === "require" && !hasProvedItself) throw new Error(NO_BINDING);
  };
  return { client, logIn };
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
