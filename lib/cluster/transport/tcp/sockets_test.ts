import assert from "node:assert/strict";
import net from "node:net";
import { freeAddress } from "../../../../scripts/ports.ts";
import { formatAddress, parseAddress, plainSockets } from "./sockets.ts";

Deno.test("addresses are parsed and formatted", () => {
  for (
    const [address, host, port] of [
      ["127.0.0.1:50052", "127.0.0.1", 50_052],
      ["node-1.example:1", "node-1.example", 1],
      ["[::1]:65535", "::1", 65_535],
    ] as const
  ) {
    assert.deepEqual(parseAddress(address), { host, port });
    assert.equal(formatAddress({ host, port }), address);
  }
  for (const bad of ["", "host", "host:", ":1", "::1:5", "a:65536", "a:-1", "a:1x"]) {
    assert.throws(() => parseAddress(bad), { code: "invalid_argument" }, bad);
  }
});

Deno.test("listening on a port in use fails with a clear error", async () => {
  const ignore = () => {};
  const taken = await plainSockets.listen({ host: "127.0.0.1", port: 0 }, ignore, ignore);
  const { port } = taken;
  await assert.rejects(plainSockets.listen({ host: "127.0.0.1", port }, ignore, ignore), {
    code: "unavailable",
    message:
      `cannot listen on 127.0.0.1:${port}: the port is in use; stop the other process, or set another --raft-addr`,
  });
  await taken.close();
});

Deno.test("a socket that connects to itself is closed without being used", async () => {
  const at = parseAddress(freeAddress());
  const { connect } = net;
  // The system selects this local port once in thousands of dials.
  const options = { ...at, localAddress: at.host, localPort: at.port };
  Reflect.set(net, "connect", (_: unknown, ready: () => void) => connect(options, ready));
  const outcome = Promise.withResolvers<string>();
  const socket = plainSockets.dial(at, () => outcome.resolve("ready"));
  net.connect = connect;
  socket.on("error", () => {}).on("close", () => outcome.resolve("closed"));
  assert.equal(await outcome.promise.finally(() => socket.destroy()), "closed");
});
