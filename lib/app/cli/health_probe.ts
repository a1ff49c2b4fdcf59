/**
 * Minimal client for grpc.health.v1.Health/Check. A container runs the check every few seconds with the CPU and
 * memory of the node, and loading grpc-js would cost much more than the call.
 */
import "../../base/runtime/patch_http2.ts";
import { Buffer } from "node:buffer";
import { type ClientHttp2Session, connect as connectHttp2 } from "node:http2";
import { connect } from "node:net";
import { connect as connectTls } from "node:tls";
import { CLI_LIMITS, type Timers } from "../../base/mod.ts";
import type { Address } from "../../base/config/mod.ts";
import type { ClientCertificates } from "./connection.ts";
import { TLS_HINT } from "./errors.ts";

const HEADERS = {
  ":method": "POST",
  ":path": "/grpc.health.v1.Health/Check",
  "content-type": "application/grpc",
  "te": "trailers",
} as const;
/** gRPC frame of an empty message: not compressed, length 0. */
const EMPTY_MESSAGE = Buffer.of(0, 0, 0, 0, 0);
/** gRPC frame of a HealthCheckResponse whose only field, `status`, is SERVING. */
const SERVING = Buffer.of(0, 0, 0, 0, 2, 0x08, 1);
/** What a node with TLS answers to plain text. */
const TLS_ALERT_BYTES = 7;
const UNEXPECTED = "unexpected response; not a node?";

type Finish = (error: string | undefined) => void;

/**
 * Resolves with undefined if the node is serving, or with an error message. Never rejects. With `tls`,
 * it accepts any server: the check reveals nothing, and its address may not be in the certificate.
 */
export function checkHealth(
  { host, port, hostPort }: Address,
  timers: Timers,
  tls?: ClientCertificates,
): Promise<string | undefined> {
  return new Promise((resolve) => {
    const socket = tls === undefined
      ? connect({ host, port, noDelay: true })
      : connectTls({ host, port, ...tls, rejectUnauthorized: false, ALPNProtocols: ["h2"] });
    let session: ClientHttp2Session | undefined;
    const finish: Finish = (error) => {
      cancel();
      resolve(error);
      session?.destroy();
      socket.destroy();
    };
    const cancel = timers.after(
      CLI_LIMITS.probeTimeoutMs,
      () => finish(`no response within ${CLI_LIMITS.probeTimeoutMs / 1_000} s`),
    );
    let hint = "";
    socket.on("error", () => finish(`connection failed${hint}`));
    socket.on("close", () => {
      const hasResponse = tls === undefined && socket.bytesRead > TLS_ALERT_BYTES;
      finish(hasResponse ? UNEXPECTED : `connection closed without a response${hint}`);
    });
    socket.on(tls === undefined ? "connect" : "secureConnect", () => {
      if (tls === undefined) hint = `; ${TLS_HINT}`;
      session = connectHttp2("http://localhost", { createConnection: () => socket });
      sendCheck(session, hostPort, finish);
    });
  });
}

function sendCheck(session: ClientHttp2Session, authority: string, finish: Finish): void {
  session.on("goaway", () => finish("node is stopping"));
  session.on("error", () => finish(UNEXPECTED));
  const stream = session.request({ ...HEADERS, ":authority": authority });
  let message = Buffer.alloc(0);
  stream.on("data", (bytes: Buffer) => {
    message = Buffer.concat([message, bytes]);
    // The trailers that follow the message are not needed.
    if (message.length >= SERVING.length) {
      finish(message.equals(SERVING) ? undefined : "not serving");
    }
  });
  // The session or the socket reports why a connection has ended.
  const endStream = (): void => void (session.destroyed || finish("not serving"));
  stream.on("error", endStream).on("close", endStream).end(EMPTY_MESSAGE);
}
