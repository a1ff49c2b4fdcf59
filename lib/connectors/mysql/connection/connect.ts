/** Opens a connection: the hosts in turn, with TLS as `tls` or `ssl-mode` says. */
import { connect as openSocket, type Socket } from "node:net";
import type { PeerCertificate, TLSSocket } from "node:tls";
import type { Connection, SslOptions } from "mysql2";
import {
  explainTlsFailure,
  findChainError,
  readDefaultAuthorities,
  serverCheck,
  type TlsSettingNames,
} from "../../../base/credentials/mod.ts";
import { STEP_LIMITS } from "../../../base/mod.ts";
import { PermanentError, type StepContext, StepUnavailableError } from "../../../steps/step.ts";
import { withTimeLimit } from "../../../steps/time_limit.ts";
import { isLasting, messageOf } from "./errors.ts";
import { Link } from "./link.ts";
import type { Address, Target } from "./url.ts";
import { tlsSettingNames } from "../../../steps/tls_option.ts";

export type Context = Pick<StepContext, "timers" | "status" | "files">;

type Internals = { readonly stream: TLSSocket; startTLS(onSecure: (error?: Error) => void): void };

type PeerCheck = (peer: PeerCertificate) => Error | undefined;

const NO_TLS = "HANDSHAKE_NO_SSL_SUPPORT";
const TLS_NAMES: TlsSettingNames = {
  ca: "ssl-ca",
  pair: "ssl-cert and ssl-key",
  insecure: "ssl-mode=required",
};
const NO_PUBLIC_KEY = /allowPublicKeyRetrieval/;

export async function connect(target: Target, context: Context, stop: AbortSignal): Promise<Link> {
  const { addresses, parameters } = target;
  const limitMs = 1_000 * Number(parameters.get("connect-timeout")) || STEP_LIMITS.connectTimeoutMs;
  const errors: string[] = [];
  let isPermanent = true;
  for (const address of addresses) {
    const { host, port } = address;
    const name = parameters.get("socket") ?? `${host.includes(":") ? `[${host}]` : host}:${port}`;
    const waitsFor = `MySQL at ${name}`;
    try {
      const link = await withTimeLimit(
        context,
        { waitsFor, signal: stop, limitMs },
        async (signal) => {
          const { connection, socket } = await logIn(target, address, context, signal);
          return await Link.start(connection, socket, waitsFor, context, signal);
        },
      );
      if (addresses.length === 1 || !link.server.isReadOnly) return link;
      link[Symbol.dispose]();
      throw new Error("it is read-only");
    } catch (error) {
      stop.throwIfAborted();
      const message = messageOf(error);
      const names = target.tls ? tlsSettingNames("tls") : TLS_NAMES;
      const failure = explainTlsFailure(message, "the server", names);
      isPermanent &&= error instanceof PermanentError || isLasting(error) ||
        codeOf(error) === NO_TLS ||
        failure?.isLasting === true || NO_PUBLIC_KEY.test(message);
      errors.push(`cannot connect to ${name}: ${failure?.message ?? explain(message)}`);
    }
  }
  throw new (isPermanent ? PermanentError : StepUnavailableError)({
    text: `MySQL: ${errors.join("; ")}`,
    failureKind: isPermanent ? "login" : "unreachable",
  });
}

function explain(message: string): string {
  return NO_PUBLIC_KEY.test(message)
    ? "the login needs TLS; turn it on, or add get-server-public-key=true to the URL"
    : message;
}

async function logIn(
  target: Target,
  address: Address,
  context: Context,
  signal: AbortSignal,
): Promise<{ readonly connection: Connection; readonly socket: Socket }> {
  // Loaded when it is needed: a node without such a step saves the memory.
  const { createConnection } = (await import("mysql2")).default;
  const { parameters, database, sslMode } = target;
  const [path, ssl] = [parameters.get("socket"), await tlsOptions(target, context)];
  signal.throwIfAborted();
  const socket = path === undefined
    ? openSocket({ ...address, noDelay: true, keepAlive: true, keepAliveInitialDelay: 60_000 })
    : openSocket(path);
  // Without it, the certificate of an IP address is checked against `localhost`.
  Reflect.set(socket, "_host", address.host);
  signal.addEventListener("abort", () => socket.destroy());
  const connection = createConnection({
    ...{ ...address, stream: socket, connectTimeout: 0, flags: ["-LOCAL_FILES"] },
    ...{ user: parameters.get("user") ?? "", password: parameters.get("password") ?? "" },
    ...{ ...database !== undefined && { database }, ...ssl && { ssl } },
    ...{ dateStrings: true, jsonStrings: true, supportBigNumbers: true, bigNumberStrings: true },
    charset: "UTF8MB4_GENERAL_CI",
    allowPublicKeyRetrieval: /^(|true|1|on)$/i.test(
      parameters.get("get-server-public-key") ?? "no",
    ),
    connectAttributes: { program_name: "conveyor-etl-router" },
  });
  const verify = ssl?.rejectUnauthorized ? checkOf(target, address, `${ssl.ca}`) : undefined;
  if (verify !== undefined) verifyBeforeLogin(connection, verify);
  try {
    await new Promise((resolve, reject) => connection.on("connect", resolve).on("error", reject));
    if (ssl?.rejectUnauthorized && verify === undefined) {
      warnIfUnverified(connection, `${ssl.ca}`, context);
    }
    return { connection, socket };
  } catch (error) {
    socket.destroy();
    if (sslMode !== "preferred" || codeOf(error) !== NO_TLS) throw error;
    return await logIn({ ...target, sslMode: "disabled" }, address, context, signal);
  }
}

/** With the option `tls`, the check includes the name: the library knows only that of the address. */
function checkOf(
  { tls, parameters }: Target,
  { host }: Address,
  ca: string,
): PeerCheck | undefined {
  const hasOwnCa = tls?.ca !== undefined || parameters.has("ssl-ca");
  const authorities = hasOwnCa ? ca : readDefaultAuthorities().certificates;
  if (tls !== undefined) return (peer) => serverCheck(authorities)(tls.serverName ?? host, peer);
  return hasOwnCa ? undefined : (peer) => findChainError(peer, authorities, "server");
}

/** The library has no option for the second check that Deno needs. */
function verifyBeforeLogin(connection: Connection, check: PeerCheck): void {
  const internals = connection as unknown as Internals;
  const startTls = internals.startTLS.bind(connection);
  const verify = (): Error | undefined => check(internals.stream.getPeerCertificate(true));
  internals.startTLS = (onSecure) => startTls((error) => onSecure(error ?? verify()));
}

/** A refusal would stop stored pipelines: the manual of MySQL creates certificates of version 1. */
function warnIfUnverified(connection: Connection, ca: string, { status }: Context): void {
  const chain = (connection as unknown as Internals).stream.getPeerCertificate(true);
  const error = findChainError(chain, ca, "server");
  const text = error &&
    `MySQL: ssl-ca does not prove the identity of this server: ${error.message}; ` +
      "give it a certificate of X.509 version 3 from that CA";
  if (text !== undefined) {
    status.report({ kind: "warning", code: "connection_doubtful", key: "ssl-ca", text });
  }
}

async function tlsOptions(
  { sslMode, parameters, tls }: Target,
  { files }: Context,
): Promise<SslOptions | undefined> {
  if (sslMode === "disabled" || (sslMode === "preferred" && parameters.has("socket"))) {
    return undefined;
  }
  const pems: { ca?: string; cert?: string; key?: string } = {};
  for (const name of ["ca", "cert", "key"] as const) {
    const path = parameters.get(`ssl-${name}`);
    try {
      if (tls?.[name] !== undefined) pems[name] = tls[name];
      else if (path !== undefined) {
        pems[name] = await Deno.readTextFile(await files.resolve(path, "tls"));
      }
    } catch (error) {
      throw new PermanentError(`cannot read ssl-${name}: ${messageOf(error)}`);
    }
  }
  const rejectUnauthorized = sslMode.startsWith("verify");
  // Public authorities sign for everyone, so verify_ca needs the name as well.
  const verifyIdentity = sslMode === "verify_identity" || (rejectUnauthorized && !pems.ca);
  if (rejectUnauthorized) pems.ca ??= readDefaultAuthorities().pem;
  return { ...pems, rejectUnauthorized, verifyIdentity: verifyIdentity && tls === undefined };
}

function codeOf(error: unknown): unknown {
  return (error as { code?: unknown } | undefined)?.code;
}
