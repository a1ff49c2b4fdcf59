/** Decides how a connection uses TLS. */
import { isIP } from "node:net";
import type { ConnectionOptions, PeerCertificate } from "node:tls";
import { serverCheck, toConnectionOptions } from "../../../base/credentials/mod.ts";
import type { Scope } from "../../../steps/servers/address_scope.ts";
import { type FileAccess, PermanentError } from "../../../steps/step.ts";
import { isUnixSocket, type Server, type SslMode, type Target } from "./url.ts";

/** `false` is plain text. */
export type Transport = ConnectionOptions | false;

/** The contents of the files. */
export type Pems = {
  readonly ca?: string | undefined;
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
};

export function chooseMode({ sslMode, options }: Target, scope: Scope): SslMode {
  if (sslMode !== undefined) return sslMode;
  if (scope === "public") return "verify-full";
  // With `prefer`, a server that fails the check would get the connection in plain text.
  return scope === "private" && options.has("sslrootcert") ? "verify-ca" : "prefer";
}

export async function readPems(
  { sslMode, options, tls }: Target,
  server: Server,
  files: FileAccess,
): Promise<Pems> {
  if (sslMode === "disable" || isUnixSocket(server)) return {};
  const read = (name: string) => readFile(name, options.get(name), files);
  const isSystem = options.get("sslrootcert") === "system";
  return {
    ca: tls?.ca ?? (isSystem ? undefined : await read("sslrootcert")),
    cert: tls?.cert ?? await read("sslcert"),
    key: tls?.key ?? await read("sslkey"),
  };
}

/** The ways to connect to a server, in the order in which they are tried. */
export function listTransports(
  target: Target,
  server: Server,
  sslMode: SslMode,
  pems: Pems,
): readonly Transport[] {
  if (sslMode === "disable" || isUnixSocket(server)) return [false];
  const tls = tlsOptions(target, server.host, sslMode, pems);
  if (sslMode === "allow") return [false, tls];
  return sslMode === "prefer" ? [tls, false] : [tls];
}

function tlsOptions(
  { options, tls }: Target,
  host: string,
  sslMode: SslMode,
  { ca, cert, key }: Pems,
): ConnectionOptions {
  const common: ConnectionOptions = {
    ...(cert !== undefined && { cert, key: key ?? cert }),
    ...(isIP(host) === 0 && { servername: host }),
    minVersion: options.get("ssl_min_protocol_version") === "TLSv1.3" ? "TLSv1.3" : "TLSv1.2",
  };
  if (tls !== undefined) {
    const serverName = tls.serverName ?? host;
    return { ...common, ...toConnectionOptions({ ...tls, ca, serverName }) };
  }
  if (ca === undefined) {
    if (!sslMode.startsWith("verify")) return { ...common, rejectUnauthorized: false };
    // Public authorities sign for everyone, so verify-ca needs the name as well.
    return { ...common, ...toConnectionOptions({ serverName: host }) };
  }
  const check = (_: string, peer: PeerCertificate) => {
    const error = serverCheck(ca)(host, peer);
    const isOtherName = error && "code" in error && error.code === "ERR_TLS_CERT_ALTNAME_INVALID";
    return isOtherName && sslMode !== "verify-full" ? undefined : error;
  };
  return { ...common, ca, checkServerIdentity: check };
}

async function readFile(
  option: string,
  path: string | undefined,
  files: FileAccess,
): Promise<string | undefined> {
  if (path === undefined) return undefined;
  try {
    return await Deno.readTextFile(await files.resolve(path, "tls"));
  } catch (error) {
    throw new PermanentError(`cannot read ${option}: ${(error as Error).message}`);
  }
}
