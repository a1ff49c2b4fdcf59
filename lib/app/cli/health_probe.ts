/**
 * Minimal client for grpc.health.v1.Health/Check over HTTP/2 (RFC 9113). A container runs the check
 * every few seconds with the CPU and memory of the node, and loading grpc-js would cost much more than
 * the call. The client does not decode headers: only a response with status OK has a message.
 */
import { connect, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { CLI_LIMITS, concatBytes, HTTP2_PREFACE, type Timers } from "../../base/mod.ts";
import type { Address } from "../../base/config/mod.ts";
import type { ClientCertificates } from "./connection.ts";
import { TLS_HINT } from "./errors.ts";

const FRAME = { data: 0, headers: 1, reset: 3, settings: 4, goAway: 7 } as const;
const FLAG = { ack: 1, endStream: 1, endHeaders: 4, padded: 8 } as const;
const FRAME_HEAD = 9;
const PATH = "/grpc.health.v1.Health/Check";
/** HealthCheckResponse: the tag of its only field, `status`, and the value SERVING. */
const [STATUS_TAG, SERVING] = [0x08, 1];
/** gRPC frame of an empty message: not compressed, length 0. */
const EMPTY_MESSAGE = Uint8Array.of(0, 0, 0, 0, 0);

const encoder = new TextEncoder();

/**
 * Resolves with undefined if the node is serving, or with an error message. Never rejects. With `tls`,
 * it accepts any server: the check reveals nothing, and its address may not be in the certificate.
 */
export function checkHealth(
  address: Address,
  timers: Timers,
  tls?: ClientCertificates,
): Promise<string | undefined> {
  return new Promise((resolve) => {
    const { host, port } = address;
    const socket = tls === undefined
      ? connect({ host, port, noDelay: true })
      : connectTls({ host, port, ...tls, rejectUnauthorized: false, ALPNProtocols: ["h2"] });
    const reader = new ResponseReader();
    const finish = (error: string | undefined) => {
      cancel();
      socket.destroy();
      resolve(error);
    };
    const cancel = timers.after(
      CLI_LIMITS.probeTimeoutMs,
      () => finish(`no response within ${CLI_LIMITS.probeTimeoutMs / 1_000} s`),
    );
    const connected = tls === undefined ? "connect" : "secureConnect";
    socket.on(connected, () => socket.write(encodeRequest(address)));
    socket.on("data", (bytes: Uint8Array) => {
      const result = reader.read(bytes, socket);
      if (result !== undefined) finish(result.error);
    });
    let hint = "";
    if (tls === undefined) socket.on("connect", () => hint = `; ${TLS_HINT}`);
    socket.on("error", () => finish(`connection failed${hint}`));
    socket.on("close", () => finish(`connection closed without a response${hint}`));
  });
}

function encodeRequest(address: Address): Uint8Array {
  return concatBytes([
    HTTP2_PREFACE,
    frame(FRAME.settings, 0, 0, new Uint8Array()),
    frame(FRAME.headers, FLAG.endHeaders, 1, encodeHeaders(address)),
    frame(FRAME.data, FLAG.endStream, 1, EMPTY_MESSAGE),
  ]);
}

/** HPACK (RFC 7541): indexed fields, and literals without indexing and Huffman coding. */
function encodeHeaders(address: Address): Uint8Array {
  const [post, http, path, authority, contentType] = [0x83, 0x86, 0x04, 0x01, [0x0f, 0x10]];
  return concatBytes([
    Uint8Array.of(post, http, path),
    literal(PATH),
    Uint8Array.of(authority),
    literal(address.hostPort.slice(0, CLI_LIMITS.authorityBytes)),
    Uint8Array.from(contentType),
    literal("application/grpc"),
    Uint8Array.of(0),
    literal("te"),
    literal("trailers"),
  ]);
}

/** A string of at most 126 bytes, so that its length takes one byte. */
function literal(value: string): Uint8Array {
  const bytes = encoder.encode(value);
  return concatBytes([Uint8Array.of(bytes.length), bytes]);
}

function frame(type: number, flags: number, stream: number, body: Uint8Array): Uint8Array {
  const head = new Uint8Array(FRAME_HEAD);
  const view = new DataView(head.buffer);
  view.setUint16(1, body.length);
  head.set([type, flags], 3);
  view.setUint32(5, stream);
  return concatBytes([head, body]);
}

type Result = { readonly error: string | undefined };

const UNEXPECTED: Result = { error: "unexpected response; not a node?" };

/** Reads HTTP/2 frames until the response is complete. */
class ResponseReader {
  #pending: Uint8Array = new Uint8Array();
  #message: Uint8Array = new Uint8Array();

  read(bytes: Uint8Array, socket: Pick<Socket, "write">): Result | undefined {
    this.#pending = concatBytes([this.#pending, bytes]);
    for (;;) {
      if (this.#pending.length < FRAME_HEAD) return undefined;
      const view = new DataView(this.#pending.buffer, this.#pending.byteOffset);
      const length = view.getUint32(0) >>> 8;
      if (length > CLI_LIMITS.probeFrameBytes) return UNEXPECTED;
      if (this.#pending.length < FRAME_HEAD + length) return undefined;
      const [type = 0, flags = 0] = this.#pending.subarray(3, 5);
      const body = this.#pending.subarray(FRAME_HEAD, FRAME_HEAD + length);
      this.#pending = this.#pending.subarray(FRAME_HEAD + length);
      const result = this.#handleFrame(type, flags, body, socket);
      if (result !== undefined) return result;
    }
  }

  #handleFrame(
    type: number,
    flags: number,
    body: Uint8Array,
    socket: Pick<Socket, "write">,
  ): Result | undefined {
    if (type === FRAME.settings && (flags & FLAG.ack) === 0) {
      socket.write(frame(FRAME.settings, FLAG.ack, 0, new Uint8Array()));
    }
    if (type === FRAME.goAway) return { error: "node is stopping" };
    if (type === FRAME.reset) return { error: "not serving" };
    if (type === FRAME.data) {
      const padding = (flags & FLAG.padded) === 0 ? 0 : 1 + (body[0] ?? 0);
      const start = padding === 0 ? 0 : 1;
      this.#message = concatBytes([
        this.#message,
        body.subarray(start, body.length - padding + start),
      ]);
      if (this.#message.length > CLI_LIMITS.probeFrameBytes) return UNEXPECTED;
    }
    // The trailers that follow the message are not needed.
    const { length } = this.#message;
    if (length >= EMPTY_MESSAGE.length && length >= EMPTY_MESSAGE.length + this.#messageLength()) {
      return this.#parseMessage();
    }
    const isEndOfStream = (type === FRAME.headers || type === FRAME.data) &&
      (flags & FLAG.endStream) !== 0;
    return isEndOfStream ? { error: "not serving" } : undefined;
  }

  /** Length of the message according to its prefix. */
  #messageLength(): number {
    return new DataView(this.#message.buffer, this.#message.byteOffset).getUint32(1);
  }

  #parseMessage(): Result {
    const [tag, status] = this.#message.subarray(EMPTY_MESSAGE.length);
    const isServing = tag === STATUS_TAG && status === SERVING;
    return { error: isServing ? undefined : "not serving" };
  }
}
