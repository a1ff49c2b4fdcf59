import "../../lib/base/runtime/patch_http2.ts";
import { Buffer } from "node:buffer";
import type { ClientHttp2Session, ClientHttp2Stream, IncomingHttpHeaders } from "node:http2";
import type { ClientMethod } from "./grpc_client.ts";

const PREFIX_BYTES = 5;

/** A gRPC call whose reader can stop at an exact point. grpc-js reads ahead by a number of messages. */
export class PausableCall<In, Out> {
  readonly messages: Out[] = [];
  readonly stream: ClientHttp2Stream;
  trailers: IncomingHttpHeaders | undefined;
  #received = Buffer.alloc(0);

  constructor(session: ClientHttp2Session, private readonly method: ClientMethod<In, Out>) {
    this.stream = session.request({
      ":method": "POST",
      ":path": method.path,
      "content-type": "application/grpc",
    });
    this.stream.on("error", () => {});
    this.stream.on("trailers", (trailers) => this.trailers = trailers);
    this.stream.on("data", (bytes: Buffer) => this.#receive(bytes));
  }

  send(request: In): void {
    const message = this.method.requestSerialize(request);
    const prefix = Buffer.alloc(PREFIX_BYTES);
    prefix.writeUInt32BE(message.length, 1);
    this.stream.write(Buffer.concat([prefix, message]));
  }

  /** Sends the last request. */
  end(request: In): this {
    this.send(request);
    this.stream.end();
    return this;
  }

  #receive(bytes: Buffer): void {
    this.#received = Buffer.concat([this.#received, bytes]);
    while (this.#received.length >= PREFIX_BYTES) {
      const end = PREFIX_BYTES + this.#received.readUInt32BE(1);
      if (this.#received.length < end) return;
      this.messages.push(
        this.method.responseDeserialize(this.#received.subarray(PREFIX_BYTES, end)),
      );
      this.#received = this.#received.subarray(end);
    }
  }
}
