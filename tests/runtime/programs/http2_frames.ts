// Sends a server a request that ends in the way that the argument names, and prints what has become of its stream.

import { once } from "node:events";
import http2, { type ServerHttp2Stream } from "node:http2";
import { type AddressInfo, connect } from "node:net";
import { concatBytes, HTTP2_PREFACE } from "../../../lib/base/mod.ts";

function frame(type: number, flags: number, stream: number, ...body: number[]): Uint8Array {
  return Uint8Array.of(0, 0, body.length, type, flags, 0, 0, 0, stream, ...body);
}

const SETTINGS = frame(4, 0, 0);
/** GET http://a/, without a body. */
const REQUEST = frame(1, 5, 1, 0x82, 0x86, 0x84, 0x01, 1, 0x61);
const RESET_WITHOUT_ERROR = frame(3, 0, 1, 0, 0, 0, 0);
const GOAWAY_WITH_ERROR = frame(7, 0, 0, 0, 0, 0, 0, 0, 0, 0, 2);

let response: ServerHttp2Stream | undefined;
const server = http2.createServer().on("stream", (stream: ServerHttp2Stream) => {
  response = stream.resume();
  stream.respond();
  stream.write(new Uint8Array(1_000_000));
});
// The native session is never freed here, so that reading freed memory cannot hide these defects.
server.on("session", (session) => {
  const key = Object.getOwnPropertySymbols(session).find((it) => it.description === "kHandle")!;
  const handle = Reflect.get(session, key);
  handle.destroy = () => setTimeout(() => handle.ondone?.());
});
await once(server.listen(0, "127.0.0.1"), "listening");
const client = connect((server.address() as AddressInfo).port, "127.0.0.1");
client.on("error", () => {}).resume();
if (Deno.args[0] === "goaway") {
  client.end(concatBytes([HTTP2_PREFACE, SETTINGS, REQUEST, GOAWAY_WITH_ERROR]));
  await once(server, "session");
} else {
  client.write(concatBytes([HTTP2_PREFACE, SETTINGS, REQUEST]));
  await once(server, "stream");
  client.end(RESET_WITHOUT_ERROR);
}
client.on("close", () => server.close());
addEventListener("unload", () => console.log(response?.destroyed === false ? "kept" : "gone"));
