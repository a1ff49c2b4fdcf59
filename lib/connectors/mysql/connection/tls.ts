/** Decides how a connection uses TLS, and verifies its server. */
import type { PeerCertificate, TLSSocket } from "node:tls";
import type { Connection, SslOptions } from "mysql2";
import {
  findChainError,
  readDefaultAuthorities,
  serverCheck,
} from "../../../base/credentials/mod.ts";
import type { Scope } from "../../../steps/servers/address_scope.ts";
import { type FileAccess, PermanentError } from "../../../steps/step.ts";
import { messageOf } from "./errors.ts";
import { refuseUnproven } from "./login_errors.ts";
import type { Address, SslMode, Target } from "./url.ts";

/** The contents of the files. */
export type Pems = { ca?: string; cert?: string; key?: string };

type Internals = { readonly stream: TLSSocket; startTLS(onSecure: (error?: Error) => void): void };

type PeerCheck = (peer: PeerCertificate) => Error | undefined;

export function chooseMode(target: Target, scope: Scope): SslMode {
  if (isAlwaysPlain(target)) return "disabled";
  return target.sslMode ?? (scope === "public" ? "verify_identity" : "preferred");
}

function isAlwaysPlain({ sslMode = "preferred", parameters }: Target): boolean {
  return sslMode === "disabled" || (sslMode === "preferred" && parameters.has("socket"));
}

export async function readPems(target: Target, files: FileAccess): Promise<Pems> {
  const { parameters, tls } = target;
  const pems: Pems = {};
  if (isAlwaysPlain(target)) return pems;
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
  return pems;
}

/** Returns undefined for plain text. */
export function toSslOptions({ tls }: Target, mode: SslMode, pems: Pems): SslOptions | undefined {
  if (mode === "disabled") return undefined;
  if (!mode.startsWith("verify")) return { ...pems, rejectUnauthorized: false };
  // Public authorities sign for everyone, so verify_ca needs the name as well.
  const needsName = mode === "verify_identity" || !pems.ca;
  return {
    ...pems,
    ca: pems.ca ?? readDefaultAuthorities().pem,
    rejectUnauthorized: true,
    verifyIdentity: needsName && tls === undefined,
  };
}

/** The library has no option for the second check that Deno needs. */
export function verifyBeforeLogin(
  connection: Connection,
  target: Target,
  address: Address,
  pems: Pems,
): void {
  const check = checkOf(target, address, pems);
  const internals = connection as unknown as Internals;
  const startTls = internals.startTLS.bind(connection);
  const verify = (): Error | undefined => check(internals.stream.getPeerCertificate(true));
  internals.startTLS = (onSecure) => startTls((error) => onSecure(error ?? verify()));
}

/** With the option `tls`, the check includes the name: the library knows only that of the address. */
function checkOf({ tls }: Target, { host }: Address, { ca }: Pems): PeerCheck {
  const authorities = ca ?? readDefaultAuthorities().certificates;
  if (tls !== undefined) return (peer) => serverCheck(authorities)(tls.serverName ?? host, peer);
  return (peer) => {
    const error = findChainError(peer, authorities, "server");
    return error !== undefined && ca !== undefined ? refuseUnproven(error) : error;
  };
}
