import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { DELIVERY_LIMITS } from "../../base/mod.ts";
import { createServer, type IncomingHttpHeaders, type ServerHttp2Stream } from "node:http2";
import type { AddressInfo } from "node:net";
import { GrpcConnection } from "./grpc_connection.ts";
import { Code } from "./status_code.ts";

const TIMEOUT_MS = 500;

/** Calls a server that does not enforce deadlines, since it shares the process that stands still. */
async function call(
  onStream: (stream: ServerHttp2Stream, headers: IncomingHttpHeaders) => void,
): Promise<Buffer> {
  const server = createServer().on("stream", onStream);
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as AddressInfo;
  const connection = new GrpcConnection({ host: "127.0.0.1", port, useTls: false }, {
    limits: { ...DELIVERY_LIMITS, callTimeoutMs: TIMEOUT_MS },
    certificates: undefined,
  });
  try {
    return await connection.call("/a/b", Buffer.alloc(0), new AbortController().signal, []);
  } finally {
    connection.close();
    await new Promise((resolve) => server.close(resolve));
  }
}

Deno.test("a response counts although the process stood still beyond the deadline", async () => {
  const response = await call((stream) => {
    stream.resume();
    stream.respond({ "content-type": "application/grpc" }, { waitForTrailers: true });
    stream.on("wantTrailers", () => stream.sendTrailers({ "grpc-status": "0" }));
    stream.end(Buffer.from([0, 0, 0, 0, 1, 7]));
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, TIMEOUT_MS + 50);
  });
  assert.deepEqual([...response], [7]);
});

Deno.test("a service gets the deadline, at which a call without a response ends", async () => {
  let timeout: unknown;
  const ended = call((stream, headers) => {
    stream.resume();
    timeout = headers["grpc-timeout"];
  });
  await assert.rejects(ended, { code: Code.DEADLINE_EXCEEDED });
  assert.equal(timeout, `${TIMEOUT_MS}m`);
});
