import { isIP } from "node:net";
import type { ConnectionOptions, PeerCertificate } from "node:tls";
import { serverCheck, toConnectionOptions } from "../../../base/credentials/mod.ts";
import { type FileAccess, PermanentError } from "../../../steps/step.ts";
import type { Server, Target } from "./url.ts";

/** The ways to connect to a server, in the order in which they are tried. `false` is plain text. */
export async function listTransports(
  target: Target,
  { host, address }: Server,
  files: FileAccess,
): Promise<readonly (ConnectionOptions | false)[]> {
  if (target.sslMode === "disable" || address.startsWith("/")) return [false];
  const tls = await tlsOptions(target, host, files);
  if (target.sslMode === "allow") return [false, tls];
  return target.sslMode === "prefer" ? [tls, false] : [tls];
}

async function tlsOptions(
  { sslMode, options, tls }: Target,
  host: string,
  files: FileAccess,
): Promise<ConnectionOptions> {
  const read = (name: string) => readFile(name, options.get(name), files);
  const isSystem = options.get("sslrootcert") === "system";
  const ca = tls?.ca ?? (isSystem ? undefined : await read("sslrootcert"));
  const cert = tls?.cert ?? await read("sslcert");
  const key = tls?.key ?? await read("sslkey");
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
