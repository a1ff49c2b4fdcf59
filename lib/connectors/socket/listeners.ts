/** Connections use `node:net` and `node:tls`. Deno does not close a `Deno.TlsConn` during its handshake. */
import type { Buffer } from "node:buffer";
import { once } from "node:events";
import { createServer, type Socket } from "node:net";
import { createSecureContext, type SecureContext, TLSSocket } from "node:tls";
import type { Address } from "../../base/config/mod.ts";
import { setTlsReading } from "../../base/credentials/mod.ts";

const CHUNK_BYTES = 16_384;

export type Connection = {
  readonly peer: string;
  /** Resolves with false if the sender leaves first, as a health check does. */
  readonly shakeHands?: () => Promise<boolean>;
  /** Yields the received bytes. Throws unless the sender closes the stream. */
  chunks(): AsyncIterable<Uint8Array>;
  /** Ends the node's side, which asks the sender to close. */
  end(): void;
  /** Closes the connection, and cancels a pending read. A second call does nothing. */
  close(): void;
};

export type Handlers = {
  admit(connection: Connection): void;
  /** Reports that a connection could not be accepted. */
  fail(error: unknown): void;
};

/** Returns when `signal` is aborted. With `identity`, connections need TLS. */
export async function listen(
  { host, port }: Address,
  identity: { readonly cert: string; readonly key: string } | undefined,
  { admit, fail }: Handlers,
  signal: AbortSignal,
): Promise<void> {
  const context = identity && createSecureContext({ ...identity, minVersion: "TLSv1.2" });
  const server = createServer({ highWaterMark: CHUNK_BYTES }, (socket) => {
    socket.on("error", () => {}).setKeepAlive(true, 60_000);
    admit(context ? toTlsConnection(socket, context) : toConnection(socket));
  });
  try {
    await once(server.listen({ host, port }), "listening");
    server.on("error", fail);
    if (!signal.aborted) await once(signal, "abort");
  } finally {
    server.close();
  }
}

function toConnection(socket: Socket): Connection {
  return {
    peer: socket.remoteAddress ?? "",
    chunks: () => readSocket(socket),
    end: () => socket.end(),
    // After a reset, the sender's next write fails. After an orderly end, it would succeed and be lost.
    close: () =>
      socket.destroyed || socket.readableEnded ? socket.destroy() : socket.resetAndDestroy(),
  };
}

/** Unlike the socket's own iterator, this keeps what was received before a reset. */
async function* readSocket(socket: Socket): AsyncGenerator<Uint8Array> {
  let wake = (): void => {};
  for (const event of ["readable", "end", "close"]) socket.on(event, () => wake());
  while (!socket.readableEnded) {
    const chunk: Buffer | null = socket.read(
      Math.min(socket.readableLength, CHUNK_BYTES) || undefined,
    );
    if (chunk !== null) yield chunk;
    else if (socket.destroyed) throw new Error("the connection is broken");
    else await new Promise<void>((resolve) => wake = resolve);
  }
}

function toTlsConnection(tcp: Socket, secureContext: SecureContext): Connection {
  const peer = tcp.remoteAddress ?? "";
  const socket = new TLSSocket(tcp, { isServer: true, secureContext });
  const chunks = readTls(socket);
  // Deno does not close the connection after an error.
  socket.on("error", () => socket.destroy());
  return {
    peer,
    shakeHands: () =>
      new Promise((resolve, reject) => {
        socket.on("secure", () => resolve(true)).on("error", reject);
        for (const event of ["end", "close"]) socket.on(event, () => resolve(false));
      }),
    chunks: () => chunks,
    end: () => socket.end(),
    close() {
      if (!socket.destroyed && !socket.readableEnded && !tcp.destroyed) tcp.resetAndDestroy();
      socket.destroy();
    },
  };
}

/** The TLS socket always flows, and its TCP connection is paused instead: see `setTlsReading`. */
function readTls(socket: TLSSocket): AsyncGenerator<Uint8Array> {
  const chunks: Buffer[] = [];
  let wake = (): void => {};
  let isPaused = false;
  const setPaused = (value: boolean): void => {
    if (isPaused !== value) setTlsReading(socket, !value);
    isPaused = value;
  };
  socket.on("data", (chunk: Buffer) => setPaused(chunks.push(chunk) > 1 || isPaused));
  for (const event of ["data", "end", "close"]) socket.on(event, () => wake());
  async function* read(): AsyncGenerator<Uint8Array> {
    while (chunks.length > 0 || !socket.readableEnded) {
      const chunk = chunks.shift();
      if (chunk !== undefined) yield chunk;
      else if (socket.destroyed) throw new Error("the connection is broken");
      else {
        await new Promise<void>((resolve) => {
          wake = resolve;
          setPaused(false);
        });
      }
    }
  }
  return read();
}
