import type { Buffer } from "node:buffer";
import type { Socket } from "node:net";
import { type Channel, type ChannelModel, connect } from "amqplib";
import { messageOf, splitUrl, STEP_LIMITS } from "../../base/mod.ts";
import { loginOf, type ServerOptions } from "../../steps/login_options.ts";
import { tlsOf } from "../../steps/servers/options.ts";
import { ServerLink } from "../../steps/servers/server_link.ts";
import type { WaitContext } from "../../steps/time_limit.ts";
import { decodeProperties } from "./properties.ts";
import { type Endpoint, parseAddress } from "./url.ts";

/** The reply codes of AMQP. */
export const CODES = { accessRefused: 403, notFound: 404, preconditionFailed: 406 } as const;

/** After two silent intervals, the server returns the messages of a node that has vanished. */
const HEARTBEAT_SECS = 15;
/** A frame has a type, a channel, the size of its payload, the payload and an end mark. */
const FRAME_SIZE_OFFSET = 3;
const FRAME_OVERHEAD = 8;

/** A connection, and what the server has said about it. */
export class Client {
  /** Why the connection has ended. */
  failure: Error | undefined;
  /** Set while the server takes no messages, as for lack of memory. */
  blockage: string | undefined;

  readonly #socket: Socket;

  constructor(readonly model: ChannelModel) {
    this.#socket = Reflect.get(model.connection, "stream");
    joinWrites(this.#socket);
    decodeExactly(model.connection as unknown as FrameSource);
    model.on("error", (error: Error) => this.failure ??= error);
    model.on("close", (error?: Error) => this.failure ??= error ?? new Error("connection closed"));
    model.on("blocked", (reason: string) => this.blockage = reason);
    model.on("unblocked", () => this.blockage = undefined);
  }

  isAtLeast(major: number, minor: number): boolean {
    const { version } = this.model.connection.serverProperties;
    const [itsMajor = 0, itsMinor = 0] = String(version).split(".").map(Number);
    return itsMajor > major || (itsMajor === major && itsMinor >= minor);
  }

  /** Calls `listener` with the reason when the channel has ended. */
  watch(channel: Channel, listener: (error: Error) => void): void {
    let reason: Error | undefined;
    channel.on("error", (error: Error) => reason = error);
    // A connection closes its channels before it gives its reason.
    channel.on(
      "close",
      () => queueMicrotask(() => listener(reason ?? this.failure ?? new Error("channel closed"))),
    );
  }

  /** Does not wait for the server, which may not answer. */
  close(): void {
    this.model.close().catch(() => {});
    const socket = this.#socket;
    // The error makes the client stop its heartbeats.
    socket.end(() => socket.destroy(new Error("connection closed")));
    if (socket.writableLength > 1_024) socket.destroy(new Error("connection closed"));
  }
}

/** The client writes each message by itself, which costs both sides a system call. */
function joinWrites(socket: Socket): void {
  const write = socket.write.bind(socket);
  socket.write = (chunk: Uint8Array): boolean => {
    if (socket.writableCorked === 0) {
      socket.cork();
      queueMicrotask(() => socket.uncork());
    }
    return write(chunk);
  };
}

/** The part of the client's connection that reads frames. Only a content header has a `size`. */
type FrameSource = {
  readonly unparsed: { readonly bytes: Buffer };
  recvFrame(): false | { readonly size?: number; readonly fields: object };
};

function decodeExactly(connection: FrameSource): void {
  const receive = connection.recvFrame.bind(connection);
  connection.recvFrame = () => {
    const { bytes } = connection.unparsed;
    const frame = receive();
    // For an incomplete frame, the client reads more and calls this function again.
    const wasComplete = bytes.length > FRAME_OVERHEAD &&
      bytes.length >= FRAME_OVERHEAD + bytes.readUInt32BE(FRAME_SIZE_OFFSET);
    if (frame && frame.size !== undefined && wasComplete) {
      Object.assign(frame.fields, decodeProperties(bytes));
    }
    return frame;
  };
}

export function codeOf(error: unknown): unknown {
  return error instanceof Error ? Reflect.get(error, "code") : undefined;
}

export function linkTo(options: ServerOptions, context: WaitContext): ServerLink<Client> {
  return new ServerLink<Client>({
    name: `RabbitMQ at ${splitUrl(options.url).hosts}`,
    connect: (closed) => open(options, closed),
    isOpen: ({ failure }) => failure === undefined,
    findRemedy,
  }, context);
}

async function open(options: ServerOptions, closed: AbortSignal): Promise<Client> {
  let failure: unknown;
  for (const endpoint of parseAddress(options.url, Boolean(options.tls)).endpoints) {
    const client = await connectTo(endpoint, options).catch((error) => void (failure = error));
    if (closed.aborted) client?.close();
    closed.throwIfAborted();
    if (client === undefined) continue;
    closed.addEventListener("abort", () => client.close());
    return client;
  }
  throw explainFailure(failure);
}

async function connectTo(endpoint: Endpoint, options: ServerOptions): Promise<Client> {
  const { hasTls, vhost, heartbeatSecs } = parseAddress(options.url, Boolean(options.tls));
  const { username, password } = loginOf(options);
  const model = await connect({
    ...endpoint,
    protocol: hasTls ? "amqps" : "amqp",
    vhost,
    heartbeat: heartbeatSecs ?? HEARTBEAT_SECS,
    ...username + password !== "" && { username, password },
  }, {
    ...tlsOf(options, hasTls),
    noDelay: true,
    timeout: STEP_LIMITS.connectTimeoutMs,
    clientProperties: { connection_name: "conveyor-etl-router" },
  });
  return new Client(model);
}

/** The client drops the reason for a refusal of the virtual host. */
function explainFailure(error: unknown): unknown {
  if (!/^Expected ConnectionOpenOk; got <ConnectionClose/.test(messageOf(error))) return error;
  return new Error("the virtual host is refused");
}

function findRemedy(error: unknown): string | undefined {
  const message = messageOf(error);
  if (/^Handshake terminated.*ACCESS.REFUSED/.test(message)) return "check username and password";
  if (/^the virtual host/.test(message)) {
    return "correct the path of url, or give the user permissions for it";
  }
  // A job would get the same messages again, and be too slow again.
  if (/delivery acknowledgement .* timed out/.test(message)) {
    return "lower maxBufferedRecords, or raise the queue's consumer-timeout";
  }
  // A queue whose node is down has the same code, and another text.
  if (/NOT_FOUND - no (queue|exchange)/.test(message)) return "create it, or correct its name";
  if (/RESOURCE_LOCKED - cannot obtain exclusive access/.test(message)) {
    return "use a queue that is not exclusive to another connection";
  }
  const isDenied = codeOf(error) === CODES.accessRefused && !/exclusive use/.test(message);
  return isDenied ? "allow that for the user" : undefined;
}
