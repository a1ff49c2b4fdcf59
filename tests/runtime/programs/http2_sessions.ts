// Ends HTTP/2 sessions in the way that its argument names, and prints "alive".

import { once } from "node:events";
import http2, {
  type ClientHttp2Session,
  type Http2Stream,
  type ServerHttp2Stream,
} from "node:http2";
import type { AddressInfo } from "node:net";

type Pair = {
  readonly client: ClientHttp2Session;
  readonly request: Http2Stream;
  readonly response: ServerHttp2Stream;
};

const ENDINGS: Record<string, (pair: Pair) => void> = {
  "the client says GOAWAY": ({ client, request, response }) => {
    response.end();
    request.end().on("close", () => client.close());
  },
  "the server says GOAWAY": ({ request, response, response: { session } }) => {
    response.end();
    request.end().on("close", () => session!.close());
  },
  "a listener destroys its session": ({ client, request, response }) => {
    request.on("data", () => client.destroy());
    response.write(new Uint8Array(1_000_000));
  },
};

const ignore = () => {};
const server = http2.createServer().on("sessionError", ignore);
await once(server.listen(0, "127.0.0.1"), "listening");
const streams: Http2Stream[] = [];
for (let i = 0; i < 20; i++) {
  const client = http2.connect(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  const request = client.on("error", ignore).request({ ":method": "POST" });
  const [response] = await once(server, "stream");
  for (const stream of [request, response]) streams.push(stream.on("error", ignore).resume());
  response.respond();
  ENDINGS[Deno.args[0]!]!({ client, request, response });
  await Promise.all(
    [client, response.session].map((it) => new Promise((resolve) => it.on("close", resolve))),
  );
}

// The native part of a stream points to that of its session, which is collected now.
Reflect.get(globalThis, "gc")();
for (const stream of streams) {
  stream.pause().resume().write(JSON.stringify(stream.state));
  stream.close(http2.constants.NGHTTP2_CANCEL);
}
server.close(() => console.log("alive"));
