/**
 * credentials: what this node shows of itself, and what it accepts from others.
 *
 * In:  files with certificates, keys and the admin token.
 * Out: options for TLS servers and clients, which follow changes of the files; warnings about
 *      certificates that expire.
 * Owns: the content of these files in memory.
 * Never: decides what an identified client may do; `auth/` does.
 */
export { type Certificates, openCertificates } from "./certificates.ts";
export { connectionFailure } from "./connection_failure.ts";
export { HandshakeThrottle } from "./handshake_throttle.ts";
export { type NodeCredentials, openNodeCredentials } from "./node_credentials.ts";
export { formatCertificates, type PemFile, readCertificates, readKeyPair } from "./pem.ts";
export type { Reloaded } from "./reloaded.ts";
export {
  acceptTls,
  commonNameOf,
  connectTls,
  superviseTls,
  tcpSocketOf,
  type TlsServerOptions,
  tlsServerOptions,
} from "./tls_connections.ts";
export { serverCheck } from "./verify_chain.ts";
