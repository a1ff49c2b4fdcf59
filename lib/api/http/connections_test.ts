import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { Connections } from "./connections.ts";

Deno.test("a slow request makes room for another, and a running response does not", async () => {
  const server = createServer((_request, response) => response.write("event"));
  const connections = new Connections(server, 2);
  await once(server.listen(0, "127.0.0.1"), "listening");
  const send = async (head: string) => {
    const socket = connect((server.address() as AddressInfo).port, "127.0.0.1");
    const closed = new Promise((resolve) => socket.on("close", resolve));
    socket.on("error", () => {}).write(`${head}\r\nhost: x\r\n\r\n`);
    await Promise.race([closed, new Promise((resolve) => socket.on("data", resolve))]);
    return { socket, closed };
  };
  const first = await send("GET / HTTP/1.1");
  const slow = await send("POST / HTTP/1.1\r\ncontent-length: 9");
  const second = await send("GET / HTTP/1.1");
  await slow.closed;
  const refused = await send("GET / HTTP/1.1");
  const isClosed = [first, second, refused].map(({ socket }) => socket.destroyed);
  connections.closeAll();
  await Promise.all([first.closed, second.closed, once(server.close(), "close")]);
  assert.deepEqual(isClosed, [false, false, true]);
});
