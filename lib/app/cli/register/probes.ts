/** The checks of `register`: one attempt to reach the server, of each kind. */
import { Buffer } from "node:buffer";
import { Agent } from "node:http";
import { isDeepStrictEqual } from "node:util";
import { Client, status as Code } from "@grpc/grpc-js";
import { loadSync, type MethodDefinition, type ServiceDefinition } from "@grpc/proto-loader";
import { HEALTH_PROTO } from "../../../api/grpc/standard/health_proto.ts";
import type { Address } from "../../../base/config/mod.ts";
import { PLAIN, tlsChannel } from "../../../base/credentials/channel.ts";
import {
  authoritiesOf,
  type ClientTls,
  connectionFailure,
  explainTlsFailure,
  type TlsSettingNames,
} from "../../../base/credentials/mod.ts";
import { sendRequest, VerifyingAgent } from "../../../base/https/mod.ts";
import { messageOf, throwFetchCause } from "../../../base/mod.ts";
import type { Check } from "./request.ts";

/** Resolves if the server is healthy, and rejects with the reason if not. */
export type Probe = (signal: AbortSignal) => Promise<void>;

type HealthCheck = MethodDefinition<{ service: string }, object, object, { status: string }>;
type GrpcCheck = Extract<Check, { kind: "grpc" }>;

const TLS_NAMES: TlsSettingNames = {
  ca: "--check-ca",
  pair: "--check-cert and --check-key",
  serverName: "--check-server-name",
  insecure: "--check-insecure",
};

/** `readTls` returns the current certificates. */
export function createProbe(check: Check, readTls: () => ClientTls): Probe {
  switch (check.kind) {
    case "tcp":
      return tcpProbe(check.address);
    case "grpc":
      return grpcProbe(check, readTls);
    case "url":
      return urlProbe(check.url, readTls);
  }
}

function tcpProbe({ host: hostname, port }: Address): Probe {
  return async (signal) => (await Deno.connect({ hostname, port, signal })).close();
}

function connectGrpc({ address, useTls }: GrpcCheck, tls: ClientTls): Client {
  const { cert, key, insecure, serverName } = tls;
  const { credentials, options } = !useTls ? PLAIN : tlsChannel(serverName ?? address.host, {
    ca: Buffer.from(authoritiesOf(tls).pem),
    ...cert && key && { cert: Buffer.from(cert), key: Buffer.from(key) },
    insecure,
  });
  return new Client(address.hostPort, credentials, {
    ...serverName &&
      { "grpc.ssl_target_name_override": serverName, "grpc.default_authority": serverName },
    ...options,
    "grpc.enable_http_proxy": 0,
    // By default, a server that comes back is noticed after up to two minutes.
    "grpc.initial_reconnect_backoff_ms": 250,
    "grpc.max_reconnect_backoff_ms": 1_000,
  });
}

function grpcProbe(check: GrpcCheck, readTls: () => ClientTls): Probe {
  const { service } = check;
  const { path, requestSerialize, responseDeserialize } = loadHealthCheck();
  let usedTls = readTls();
  let client = connectGrpc(check, usedTls);
  return (signal) =>
    new Promise((resolve, reject) => {
      const tls = readTls();
      if (!isDeepStrictEqual(tls, usedTls)) {
        client.close();
        client = connectGrpc(check, tls);
        usedTls = tls;
      }
      const call = client.makeUnaryRequest(
        path,
        requestSerialize,
        responseDeserialize,
        { service },
        (error, response) => {
          if (error !== null) reject(new Error(describeStatus(error.code, error.details)));
          else if (response?.status === "SERVING") resolve();
          else reject(new Error(`status ${response?.status}`));
        },
      );
      signal.addEventListener("abort", () => call.cancel());
    });
}

function loadHealthCheck(): HealthCheck {
  const definitions = loadSync(HEALTH_PROTO, { enums: String, defaults: true });
  return (definitions["grpc.health.v1.Health"] as ServiceDefinition).Check as HealthCheck;
}

function describeStatus(code: Code, details: string): string {
  if (code === Code.UNIMPLEMENTED) return "the server has no health service; use --check tcp";
  if (code === Code.NOT_FOUND) return "the health service does not know this service";
  const reason = connectionFailure(details)?.reason.replace(/ \(\d{4}-[^)]*\)$/, "");
  if (reason === undefined) return `${Code[code]}: ${details}`;
  // The error of a closed connection depends on the timing, and each new reason is a write.
  const isClosed = /^Failed to connect|ECONNRESET|EPIPE|write after end|Protocol error/.test(
    reason,
  );
  return isClosed
    ? "the server closes the connection; check that it speaks gRPC, and --endpoint-tls"
    : explainTlsFailure(reason, "the server", TLS_NAMES)?.message ?? reason;
}

function urlProbe(url: URL, readTls: () => ClientTls): Probe {
  const send = createSender(url, readTls);
  return async (signal) => {
    const response = await send(signal).catch((error: unknown) => {
      const failure = explainTlsFailure(messageOf(error), "the server", TLS_NAMES);
      throw failure === undefined ? error : new Error(failure.message);
    });
    await response.body?.cancel();
    if (response.status >= 400) throw new Error(`status ${response.status}`);
  };
}

/** Each request has a new connection: one that is kept could pass while the server accepts no other. */
function createSender(
  url: URL,
  readTls: () => ClientTls,
): (signal: AbortSignal) => Promise<Response> {
  const { serverName } = readTls();
  if (url.protocol === "http:" && serverName === undefined) {
    const client = createDirectClient(url, { poolMaxIdlePerHost: 0 });
    return (signal) => fetch(url, { client, signal, redirect: "manual" }).catch(throwFetchCause);
  }
  const agent = url.protocol === "http:"
    ? new Agent({ keepAlive: false })
    : new VerifyingAgent({ tlsFor: readTls, usesProxy: false, keepAlive: false });
  const host = `${serverName ?? url.hostname}${url.port && `:${url.port}`}`;
  return (signal) => sendRequest(url, { headers: { host }, signal }, agent);
}

/** Deno has no option against a proxy: a client reads the environment when it is created. */
function createDirectClient(url: URL, options: Deno.CreateHttpClientOptions): Deno.HttpClient {
  const given = Deno.env.get("NO_PROXY");
  Deno.env.set("NO_PROXY", url.hostname.replace(/^\[|\]$/g, ""));
  try {
    return Deno.createHttpClient(options);
  } finally {
    if (given === undefined) Deno.env.delete("NO_PROXY");
    else Deno.env.set("NO_PROXY", given);
  }
}
