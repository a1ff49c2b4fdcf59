/**
 * Credentials of gRPC clients. Apart from `mod.ts`, so that what makes no gRPC calls does not load
 * grpc-js.
 */
import "../runtime/patch_http2.ts";
import { Buffer } from "node:buffer";
import { isIP } from "node:net";
import { env } from "node:process";
import type { PeerCertificate } from "node:tls";
import { type ChannelCredentials, type ChannelOptions, credentials } from "@grpc/grpc-js";
import type { Endpoint } from "../mod.ts";
import { readDefaultAuthorities } from "./authorities.ts";
import type { Certificates } from "./certificates.ts";
import { bypassesProxy } from "./proxy.ts";
import type { Reloaded } from "./reloaded.ts";
import { serverCheck } from "./verify_chain.ts";

export type ChannelSecurity = {
  readonly credentials: ChannelCredentials;
  readonly options: ChannelOptions;
};

export type ClientCertificates = {
  /** Undefined to accept public authorities. */
  readonly ca: Buffer | undefined;
  readonly cert?: Buffer | undefined;
  readonly key?: Buffer | undefined;
  /** Accepts any certificate of the server. */
  readonly insecure?: boolean | undefined;
};

export const PLAIN: ChannelSecurity = { credentials: credentials.createInsecure(), options: {} };

/** TLS to a server whose certificate must be valid for `host`. */
export function tlsChannel(
  host: string,
  { ca, cert = undefined, key = undefined, insecure = false }: ClientCertificates,
): ChannelSecurity {
  // Deno's handshake fails without explicit authorities.
  const authorities = ca ?? Buffer.from(readDefaultAuthorities().pem);
  const address = host.replace(/^\[|\]$/g, "");
  const pair = [key ?? null, cert ?? null] as const;
  const checkServerIdentity = (_name: string, certificate: PeerCertificate) =>
    serverCheck(authorities)(address, certificate);
  return {
    credentials: credentials.createSsl(authorities, ...pair, {
      checkServerIdentity,
      rejectUnauthorized: !insecure,
    }),
    // Deno rejects an IP address as the name of a server.
    options: isIP(address) === 0 ? {} : { "grpc.ssl_target_name_override": "address.invalid" },
  };
}

/**
 * For a service that the node delivers records to.
 * With TLS, the service's certificate must be signed by a public authority or by the CA of the node.
 * The node shows its own certificate if the service requests one. Call it for every new connection,
 * since the certificates may change.
 */
export function serviceChannel(
  { host, useTls }: Endpoint,
  certificates: Reloaded<Certificates> | undefined,
): ChannelSecurity {
  if (!useTls) return PLAIN;
  const { ca, cert, key } = certificates?.current ?? {};
  return tlsChannel(host, {
    ca: Buffer.from(`${readDefaultAuthorities().pem}${ca ?? ""}`),
    cert,
    key,
  });
}

export function proxyOptions(host: string, port: number): ChannelOptions {
  return bypassesProxy(host, port, env) ? { "grpc.enable_http_proxy": 0 } : {};
}
