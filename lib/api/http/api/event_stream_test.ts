import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, type ServerResponse } from "node:http";
import { type AddressInfo, connect, type Socket } from "node:net";
import { API_LIMITS } from "../../../base/mod.ts";
import { eventually } from "../../../../tests/support/eventually.ts";
import { VirtualTime } from "../../../../tests/support/virtual_time.ts";
import { EventStream } from "./event_stream.ts";
import { ServerEvent } from "./server_event.ts";

/** Runs `body` with a stream and its client, which does not read until the test says so. */
async function withStream(
  body: (stream: EventStream, client: Socket, time: VirtualTime) => Promise<void>,
): Promise<void> {
  const responses: ServerResponse[] = [];
  const server = createServer((_request, response) => void responses.push(response));
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const client = connect((server.address() as AddressInfo).port, "127.0.0.1");
  client.pause();
  client.write("GET / HTTP/1.1\r\nhost: node\r\n\r\n");
  const time = new VirtualTime();
  try {
    await eventually("the request has arrived", () => responses.length === 1);
    await body(new EventStream(responses[0]!, {}, time), client, time);
  } finally {
    client.destroy();
    server.close();
  }
}

Deno.test("a client that is behind gets the newest event of each topic, and costs no memory", () =>
  withStream(async (stream, client) => {
    const filler = JSON.stringify("x".repeat(1_000_000));
    let sent = 0;
    await eventually("the connection is full", () => {
      if (!stream.offer(filler)) return true;
      sent++;
      return false;
    });
    for (let i = 0; i < 1_000; i++) {
      stream.send("a", ServerEvent.withData(`"a ${i}"`));
      stream.send("b", ServerEvent.withData(`"b ${i}"`));
    }
    let text = "";
    client.on("data", (bytes: Uint8Array) => text += new TextDecoder().decode(bytes));
    client.resume();
    await eventually("the newest events have arrived", () => text.includes("b 999"));
    assert.deepEqual(text.match(/"[ab] \d+"/g), ['"a 999"', '"b 999"']);
    assert.equal(text.match(/xxx"/g)?.length, sent);
  }));

Deno.test("a client that does not read for long is disconnected", () =>
  withStream(async (stream, client, time) => {
    const filler = JSON.stringify("x".repeat(1_000_000));
    await eventually("the connection is full", () => !stream.offer(filler));
    await time.advance(API_LIMITS.unreadEventMs + API_LIMITS.keepaliveMs);
    await eventually("the stream is closed", () => stream.closed.aborted);
    client.resume();
  }));
