import { Buffer } from "node:buffer";
import { subscribe } from "node:diagnostics_channel";
import { createServer, type Socket } from "node:net";
import { Client, credentials, status } from "@grpc/grpc-js";
import { finish, isPatched, listen } from "./program.ts";

if (isPatched) await import("../../../lib/base/runtime/patch_http2.ts");
// A socket fails as it does on Windows if a reset waits when it starts to read.
subscribe("net.client.socket", (message) => {
  const { socket } = message as { readonly socket: Socket };
  socket.once("connect", () => socket.destroy(new Error("read ECONNRESET")));
});
const { host, port } = await listen(createServer((it) => it.on("error", () => {})));
const client = new Client(`${host}:${port}`, credentials.createInsecure(), {
  "grpc.enable_http_proxy": 0,
});
const same = (bytes: Buffer): Buffer => bytes;
client.makeUnaryRequest(
  "/a/b",
  same,
  same,
  Buffer.alloc(0),
  (error) => finish(status[error?.code ?? status.OK]),
);
