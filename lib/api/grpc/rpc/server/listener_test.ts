import assert from "node:assert/strict";
import { connect, type Socket } from "node:net";
import { needs } from "../../../../../tests/support/needs/mod.ts";
import { systemTimers } from "../../../../base/system.ts";
import { ConveyorError } from "../../../../base/mod.ts";
import { withTimeout } from "../../../../../tests/support/until.ts";
import { ConnectionListener } from "./listener.ts";

/** Runs `body` with a listener and a client that never closes its side of the connection. */
async function withConnection(
  body: (listener: ConnectionListener, accepted: Socket, client: Socket) => Promise<void>,
): Promise<void> {
  const accepted = Promise.withResolvers<Socket>();
  const listener = await ConnectionListener.listen(
    "127.0.0.1:0",
    systemTimers,
    (socket) => accepted.resolve(socket),
    (error) => accepted.reject(error),
  );
  const client = connect({ host: "127.0.0.1", port: listener.port, allowHalfOpen: true });
  try {
    await body(listener, await accepted.promise, client);
  } finally {
    client.destroy();
    listener.destroyAll();
    await listener.close();
  }
}

function firstChunk(socket: Socket): Promise<string> {
  return new Promise((resolve) => socket.once("data", (bytes) => resolve(bytes.toString())));
}

Deno.test("writes of one event-loop turn are sent together", () =>
  withConnection(async (_listener, accepted, client) => {
    for (const round of ["first", "second"]) {
      const arrived = firstChunk(client);
      accepted.write(`${round}: headers, `);
      queueMicrotask(() => accepted.write("trailers"));
      accepted.write("message, ");
      assert.equal(await arrived, `${round}: headers, message, trailers`);
    }
  }));

Deno.test("data written before the end is sent", () =>
  withConnection(async (_listener, accepted, client) => {
    const arrived = firstChunk(client);
    accepted.write("last ");
    accepted.end("words");
    assert.equal(await arrived, "last words");
  }));

Deno.test("a client that does not close its side is disconnected", () =>
  withConnection(async (listener, accepted) => {
    const startedAt = performance.now();
    const closed = listener.close();
    accepted.end();
    await withTimeout("the close", closed);
    const seconds = (performance.now() - startedAt) / 1_000;
    assert.ok(seconds > 0.5, `it took ${seconds} s`);
    assert.ok(accepted.destroyed);
  }));

Deno.test("closing the listener waits for open connections and refuses new ones", () =>
  withConnection(async (listener, accepted) => {
    let isClosed = false;
    const { port } = listener;
    const closing = listener.close().then(() => isClosed = true);
    const late = connect({ host: "127.0.0.1", port });
    await new Promise<void>((resolve) => late.once("error", () => resolve()));
    assert.equal(isClosed, false);
    accepted.destroy();
    await closing;
  }));

Deno.test("a listen error names the address", async () => {
  const listen = (address: string) =>
    ConnectionListener.listen(address, systemTimers, () => {}, () => {});
  const first = await listen("127.0.0.1:0");
  const address = `127.0.0.1:${first.port}`;
  await assert.rejects(listen(address), (error) => {
    assert.ok(error instanceof ConveyorError);
    return error.message ===
      `cannot listen on ${address}: the port is in use; stop the other process, or set another --listen-addr`;
  });
  await first.close();
  await assert.rejects(listen("192.0.2.1:0"), /cannot listen on 192\.0\.2\.1:0: /);
});

Deno.test("the listener accepts IPv6 addresses", async () => {
  await needs("ipv6");
  const ipv6 = await ConnectionListener.listen("[::1]:0", systemTimers, () => {}, () => {});
  assert.ok(ipv6.port > 0);
  await ipv6.close();
});
