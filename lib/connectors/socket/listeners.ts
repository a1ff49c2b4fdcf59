/** Plain TCP uses `node:net`, since Deno 2.8.3 does not close a `Deno.TcpConn` while a read waits. */
import type { Buffer } from "node:buffer";
import { once } from "node:events";
import { createServer, type Socket } from "node:net";
import type { Address } from "../../base/config/mod.ts";

const CHUNK_BYTES = 16_384;

export type Connection = {
  readonly peer: string;
  readonly shakeHands?: () => Promise<unknown>;
  /** A chunk is valid until the next one. It throws unless the sender closes the stream. */
  chunks(): AsyncIterable<Uint8Array>;
  /** It ends a read that waits, and can be called twice. */
  close(): void;
};

export type Handlers = {
  admit(connection: Connection): void;
  /** It gets the error of an accept, and resolves when the next one may be tried. */
  fail(error: unknown): Promise<void>;
};

/** Returns when `signal` is aborted. */
export async function listenPlain(
  { host, port }: Address,
  { admit, fail }: Handlers,
  signal: AbortSignal,
): Promise<void> {
  const server = createServer({ highWaterMark: CHUNK_BYTES }, (socket) => {
    socket.on("error", () => {}).setKeepAlive(true, 60_000);
    admit({
      peer: socket.remoteAddress ?? "",
      chunks: () => readSocket(socket),
      // After a reset, the sender's next write fails. After an orderly end, it would succeed and be lost.
      close: () =>
        socket.destroyed || socket.readableEnded ? socket.destroy() : socket.resetAndDestroy(),
    });
  });
  try {
    await once(server.listen({ host, port }), "listening");
    server.on("error", fail);
    if (!signal.aborted) await once(signal, "abort");
  } finally {
    server.close();
  }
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

/** Returns when `signal` is aborted. */
export async function listenTls(
  { host: hostname, port }: Address,
  identity: Deno.TlsCertifiedKeyPem,
  { admit, fail }: Handlers,
  signal: AbortSignal,
): Promise<void> {
  const listener = Deno.listenTls({ hostname, port, ...identity });
  signal.addEventListener("abort", () => listener.close());
  while (!signal.aborted) {
    try {
      const connection = await listener.accept();
      admit({
        peer: connection.remoteAddr.hostname,
        shakeHands: () => connection.handshake(),
        chunks: () => readTls(connection),
        close: () => connection[Symbol.dispose](),
      });
    } catch (error) {
      if (!signal.aborted) await fail(error);
    }
  }
}

async function* readTls(connection: Deno.TlsConn): AsyncGenerator<Uint8Array> {
  const chunk = new Uint8Array(CHUNK_BYTES);
  for (let count; (count = await connection.read(chunk)) !== null;) yield chunk.subarray(0, count);
}
