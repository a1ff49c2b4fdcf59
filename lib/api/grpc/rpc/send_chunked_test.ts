import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { EventEmitter } from "node:events";
import { Client, credentials, type sendUnaryData, Server, ServerCredentials } from "@grpc/grpc-js";
import { settled, VirtualTime } from "../../../../tests/support/virtual_time.ts";
import { withGrpcServer } from "../../../../tests/support/grpc_server.ts";
import { spec } from "../../../cluster/state/fixtures_test.ts";
import { http2StreamOf } from "./raw_call.ts";
import { sendChunked } from "./send_chunked.ts";

/** A call that records what is written to its HTTP/2 stream. */
function recordingCall(complete = (onWritten: () => void): unknown => onWritten()) {
  const written: string[] = [];
  const stream = Object.assign(new EventEmitter(), {
    write(bytes: Uint8Array, onWritten?: () => void) {
      written.push(Buffer.from(bytes).toString("hex"));
      if (onWritten !== undefined) complete(onWritten);
    },
  });
  return { written, raw: { call: { stream }, sendMetadata: () => void written.push("headers") } };
}

const response = () => ({ byteLength: 3, chunks: [Buffer.from([1, 2]), Buffer.from([3])] });

function* generated() {
  yield Buffer.from([9]);
}

Deno.test("chunks are written in separate turns, after one message prefix", async () => {
  const { written, raw } = recordingCall();
  const time = new VirtualTime();
  const sent = sendChunked(raw, response(), time, () => false);
  assert.deepEqual(written, ["headers", "0000000003", "0102"]);
  await settled();
  assert.equal(written.length, 3, "the next chunk is written in a later turn");
  await time.advance(1);
  assert.deepEqual(written.slice(3), ["03"]);
  assert.equal(await sent, true);
});

Deno.test("writing stops once the call has ended", async () => {
  const { written, raw } = recordingCall();
  const time = new VirtualTime();
  let hasEnded = false;
  const sent = sendChunked(raw, response(), time, () => hasEnded);
  hasEnded = true;
  await time.advance(1);
  assert.equal(await sent, true);
  assert.deepEqual(written, ["headers", "0000000003", "0102"]);
});

/** Sends three chunks to a client whose flow-control window is closed. */
function sendToSlowClient(hasEnded: () => boolean) {
  const waitingWrites: (() => void)[] = [];
  const { written, raw } = recordingCall((onWritten) => waitingWrites.push(onWritten));
  const socket = Object.assign(new EventEmitter(), { writableNeedDrain: false });
  const stream = Object.assign(raw.call.stream, { session: { socket } });
  const time = new VirtualTime();
  const chunks = ["01", "02", "03"].map((hex) => Buffer.from(hex, "hex"));
  const sent = sendChunked(raw, { byteLength: 3, chunks }, time, hasEnded);
  return { written, stream, socket, time, sent, openWindow: () => waitingWrites.shift()!() };
}

Deno.test("writing waits for a slow client", async () => {
  const { written, socket, time, sent, openWindow } = sendToSlowClient(() => false);
  await time.advance(1_000);
  assert.deepEqual(written, ["headers", "0000000003", "01"], "the window is closed");
  socket.writableNeedDrain = true;
  openWindow();
  await time.advance(1_000);
  assert.equal(written.length, 3, "the socket is full");
  socket.writableNeedDrain = false;
  socket.emit("drain");
  for (const chunk of ["02", "03"]) {
    await time.advance(1);
    assert.equal(written.at(-1), chunk);
    openWindow();
  }
  await time.advance(1);
  assert.equal(await sent, true);
});

Deno.test("writing does not wait for a client that has disconnected", async () => {
  let hasEnded = false;
  const { written, stream, time, sent } = sendToSlowClient(() => hasEnded);
  await time.advance(1_000);
  hasEnded = true;
  stream.emit("close");
  await time.advance(1);
  assert.equal(await sent, true);
  assert.equal(written.length, 3);
});

Deno.test("sendChunked returns false if grpc-js hides its HTTP/2 stream", async () => {
  const untouched = { byteLength: 1, chunks: generated() };
  const raw = { call: {}, sendMetadata: () => assert.fail("headers were sent") };
  assert.equal(await sendChunked(raw, untouched, new VirtualTime(), () => false), false);
  assert.deepEqual([...untouched.chunks], [Buffer.from([9])]);
});

Deno.test("grpc-js exposes its HTTP/2 stream", async () => {
  const server = new Server();
  let found: unknown;
  const passThrough = (bytes: Buffer) => bytes;
  const handler = (raw: object, reply: sendUnaryData<Buffer>) => {
    found = http2StreamOf(raw)?.session?.socket.writableNeedDrain;
    reply(null, Buffer.alloc(0));
  };
  server.register("/a/b", handler, passThrough, passThrough, "unary");
  const port = await new Promise<number>((resolve, reject) =>
    server.bindAsync(
      "127.0.0.1:0",
      ServerCredentials.createInsecure(),
      (error, bound) => error === null ? resolve(bound) : reject(error),
    )
  );
  const client = new Client(`127.0.0.1:${port}`, credentials.createInsecure());
  await new Promise<void>((resolve, reject) =>
    client.makeUnaryRequest(
      "/a/b",
      passThrough,
      passThrough,
      Buffer.alloc(0),
      (error) => error === null ? resolve() : reject(error),
    )
  );
  client.close();
  server.forceShutdown();
  assert.equal(found, false);
});

Deno.test("a response larger than the cache arrives complete and with a status", () =>
  withGrpcServer(async (grpc) => {
    const { ListServices } = grpc.protos.registry;
    const ids = Array.from({ length: 900 }, (_, i) => `s${String(i).padStart(4, "0")}`);
    for (const serviceId of ids) {
      const service = spec(serviceId, { labels: new Map([["text", "x".repeat(3_000)]]) });
      await grpc.plane.propose({ type: "register", service });
    }
    const { services } = await grpc.call(ListServices, {});
    assert.deepEqual(services.map((one) => one.identity?.service_id), ids);
    assert.deepEqual(grpc.finishedCalls(), [
      "conveyor_etl.registry.ServiceRegistry/ListServices OK",
    ]);
  }));
