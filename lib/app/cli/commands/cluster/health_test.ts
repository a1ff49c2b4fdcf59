import assert from "node:assert/strict";
import { Server, ServerCredentials } from "@grpc/grpc-js";
import { HealthImplementation } from "grpc-health-check";
import type { Timers } from "../../../../base/mod.ts";
import { systemTimers } from "../../../../base/system.ts";
import { run } from "../../fixtures_test.ts";

/** Checks the health of a server that sends `bytes` and closes the connection. Returns the error. */
async function errorFor(bytes: readonly number[]): Promise<string> {
  using listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  const served = listener.accept().then(async (connection) => {
    await connection.read(new Uint8Array(1_024));
    await connection.write(Uint8Array.from(bytes));
    await connection.closeWrite();
    await connection.readable.pipeTo(new WritableStream()).catch(() => {});
  });
  const { code, err } = await run(["health", "--server", `127.0.0.1:${listener.addr.port}`]);
  assert.equal(code, 1);
  await served;
  return err.replace(/^127\.0\.0\.1:\d+: /, "").trimEnd();
}

/** HTTP/2 frames: empty settings, and headers with the status 200. */
const SETTINGS: readonly number[] = [0, 0, 0, 4, 0, 0, 0, 0, 0];
const HEADERS: readonly number[] = [0, 0, 1, 1, 4, 0, 0, 0, 1, 0x88];
const GOAWAY: readonly number[] = [0, 0, 8, 7, 0, 0, 0, 0, 0, ...Array(8).fill(0)];

const response = (...message: number[]) => [
  ...SETTINGS,
  ...HEADERS,
  ...[0, 0, 5 + message.length, 0, 1, 0, 0, 0, 1],
  ...[0, 0, 0, 0, message.length, ...message],
];

Deno.test("health succeeds if all nodes are serving", async () => {
  const server = new Server();
  const state = new HealthImplementation({ "": "SERVING" });
  state.addToServer(server);
  const port = await new Promise<number>((resolve, reject) =>
    server.bindAsync(
      "127.0.0.1:0",
      ServerCredentials.createInsecure(),
      (error, taken) => error === null ? resolve(taken) : reject(error),
    )
  );
  const at = `127.0.0.1:${port}`;
  try {
    const serving = await run(["health", "--server", at]);
    assert.deepEqual(serving, { code: 0, out: `${at}: serving\n`, err: "" });
    const both = await run(["health"], { env: { CONVEYOR_SERVER: `${at},127.0.0.1:1` } });
    assert.deepEqual(both, {
      code: 1,
      out: `${at}: serving\n`,
      err: "127.0.0.1:1: connection failed\n",
    });
    state.setStatus("", "NOT_SERVING");
    const notServing = await run(["health", "--server", at]);
    assert.deepEqual([notServing.code, notServing.out], [1, ""]);
    assert.equal(notServing.err, `${at}: not serving\n`);
  } finally {
    server.forceShutdown();
  }
});

Deno.test("a server without the health service is not serving", async () => {
  const server = new Server();
  const port = await new Promise<number>((resolve) =>
    server.bindAsync(
      "127.0.0.1:0",
      ServerCredentials.createInsecure(),
      (_, taken) => resolve(taken),
    )
  );
  try {
    const { code, err } = await run(["health", "--server", `127.0.0.1:${port}`]);
    assert.deepEqual([code, err], [1, `127.0.0.1:${port}: not serving\n`]);
  } finally {
    server.forceShutdown();
  }
});

Deno.test("health fails after a timeout", async () => {
  using listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  const address = `127.0.0.1:${listener.addr.port}`;
  const delays: number[] = [];
  const after: Timers["after"] = (delay, work) => {
    delays.push(delay);
    return systemTimers.after(20, work);
  };
  const { code, err } = await run(["health", "--server", address], { timers: { after } });
  assert.deepEqual([code, err], [1, `${address}: no response within 3 s\n`]);
  assert.deepEqual(delays, [3_000]);
});

Deno.test("other responses are errors", async () => {
  const http1 = [...new TextEncoder().encode("HTTP/1.1 400 Bad Request\r\n\r\n")];
  assert.equal(await errorFor(http1), "unexpected response; not a node?");
  assert.equal(
    await errorFor([]),
    "connection closed without a response; if it uses TLS, set --tls-ca",
  );
  assert.equal(await errorFor([...SETTINGS, ...GOAWAY]), "node is stopping");
  assert.equal(await errorFor(response(0x08, 2)), "not serving");
  assert.equal(await errorFor(response()), "not serving");
  assert.equal(await errorFor(response(0x10, 1)), "not serving");
});
