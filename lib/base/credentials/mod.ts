/**
 * credentials: what this node shows of itself, and what it accepts from others.
 *
 * In:  files with certificates, keys and the admin token.
 * Out: options for TLS servers and clients, which follow changes of the files; warnings about
 *      certificates that expire.
 * Owns: the content of these files in memory.
 * Never: decides what an identified client may do; `auth/` does.
 */
export { setTlsReading } from "../runtime/patch_tls_flow.ts";
export { tcpSocketOf } from "../runtime/tcp_socket.ts";
export { readDefaultAuthorities } from "./authorities.ts";
export { readFetchClient } from "./fetch_client.ts";
export { type Certificates, openCertificates } from "./certificates.ts";
export { authoritiesOf, type ClientTls, toConnectionOptions } from "./client_tls.ts";
export { connectionFailure } from "./connection_failure.ts";
export { HandshakeThrottle } from "./handshake_throttle.ts";
export { type NodeCredentials, openNodeCredentials } from "./node_credentials.ts";
export { formatCertificates, type PemFile, readCertificates, readKeyPair } from "./pem.ts";
export { bypassesProxy } from "./proxy.ts";
export type { Reloaded } from "./reloaded.ts";
export {
  acceptTls,
  commonNameOf,
  connectTls,
  superviseTls,
  type TlsServerOptions,
  tlsServerOptions,
} from "./tls_connections.ts";
export {
  type Distrust,
  explainTlsFailure,
  type TlsFailure,
  type TlsSettingNames,
} from "./tls_failure.ts";
export { findChainError, serverCheck } from "./verify_chain.ts";
export { verifyServer } from "./verify_server.ts";
