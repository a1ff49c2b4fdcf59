/** The settings of a TLS client, and their form for `node:tls`. */
import { isIP } from "node:net";
import type { ConnectionOptions } from "node:tls";
import { type Authorities, readDefaultAuthorities, toAuthorities } from "./authorities.ts";
import { readCertificates } from "./pem.ts";
import { serverCheck } from "./verify_chain.ts";
import "../runtime/patch_early_alerts.ts";

/** `ca`, `cert` and `key` are valid PEM text. */
export type ClientTls = {
  readonly ca?: string | undefined;
  /** Whether `ca` adds to the default authorities. Otherwise it replaces them. */
  readonly keepsDefaults?: boolean | undefined;
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
  /** The certificate must be valid for this name in place of the host. */
  readonly serverName?: string | undefined;
  readonly insecure?: boolean | undefined;
};

export function authoritiesOf({ ca, keepsDefaults }: ClientTls): Authorities {
  if (ca === undefined) return readDefaultAuthorities();
  const own = toAuthorities(readCertificates({ path: "ca", content: ca }));
  if (!keepsDefaults) return own;
  const { pem, certificates } = readDefaultAuthorities();
  return { pem: own.pem + pem, certificates: [...own.certificates, ...certificates] };
}

export function toConnectionOptions(
  tls: ClientTls,
  { pem, certificates }: Authorities = authoritiesOf(tls),
): ConnectionOptions {
  const { cert, key, serverName, insecure = false } = tls;
  return {
    ca: pem,
    ...cert !== undefined && key !== undefined && { cert, key },
    ...serverName !== undefined && isIP(serverName) === 0 && { servername: serverName },
    rejectUnauthorized: !insecure,
    checkServerIdentity: (host, peer) => serverCheck(certificates)(serverName ?? host, peer),
  };
}
