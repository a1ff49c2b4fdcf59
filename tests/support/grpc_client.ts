// A gRPC client for tests: calls any method, returns errors as values and reads streams message by
// message.

import type { Buffer } from "node:buffer";
import {
  Client,
  type ClientDuplexStream,
  type ClientReadableStream,
  Metadata,
  type ServiceError,
  type status as Code,
  type StatusObject,
} from "@grpc/grpc-js";
import type { MethodDefinition } from "@grpc/proto-loader";
import { type ChannelSecurity, PLAIN } from "../../lib/base/credentials/channel.ts";

export type ClientMethod<In, Out> = Pick<
  MethodDefinition<In, never, unknown, Out>,
  "path" | "requestSerialize" | "responseDeserialize"
>;

/** Status of a finished stream, with all its messages. */
export type StreamResult<Out> = {
  readonly messages: readonly Out[];
  readonly code: Code;
  readonly details: string;
  readonly trailers: Metadata;
};

export class GrpcClient {
  readonly channel: Client;

  /** `address`: `host:port` */
  constructor(address: string, security?: ChannelSecurity) {
    this.channel = connect(address, security);
  }

  close(): void {
    this.channel.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  /** Returns the response. Throws grpc-js's ServiceError for any status other than OK. */
  call<In, Out>(method: ClientMethod<In, Out>, request: In, metadata?: Metadata): Promise<Out> {
    return new Promise((resolve, reject) => {
      this.channel.makeUnaryRequest(
        method.path,
        method.requestSerialize,
        method.responseDeserialize,
        request,
        metadata ?? new Metadata(),
        (error, response) => {
          if (error !== null) reject(error);
          else if (response !== undefined) resolve(response);
        },
      );
    });
  }

  /** Returns the error of a call. Throws if the call succeeds. */
  async callError<In>(
    method: ClientMethod<In, unknown>,
    request: In,
    metadata?: Metadata,
  ): Promise<ServiceError> {
    try {
      await this.call(method, request, metadata);
    } catch (error) {
      return error as ServiceError;
    }
    throw new Error(`${method.path} succeeded`);
  }

  /** Sends a request with these bytes and returns its error. */
  sendBytes(path: string, bytes: Buffer): Promise<ServiceError> {
    return this.callError({
      path,
      requestSerialize: (value: Buffer) => value,
      responseDeserialize: (value: Buffer) => value,
    }, bytes);
  }

  watch<In, Out>(
    method: ClientMethod<In, Out>,
    request: In,
    metadata?: Metadata,
  ): StreamReader<Out, ClientReadableStream<Out>> {
    return new StreamReader(this.channel.makeServerStreamRequest(
      method.path,
      method.requestSerialize,
      method.responseDeserialize,
      request,
      metadata ?? new Metadata(),
    ));
  }

  bidi<In, Out>(
    method: ClientMethod<In, Out>,
    metadata?: Metadata,
  ): StreamReader<Out, ClientDuplexStream<In, Out>> {
    return new StreamReader(this.channel.makeBidiStreamRequest(
      method.path,
      method.requestSerialize,
      method.responseDeserialize,
      metadata ?? new Metadata(),
    ));
  }
}

/** Opens a channel with its own connection. The caller closes it. */
export function connect(
  address: string,
  { credentials, options }: ChannelSecurity = PLAIN,
): Client {
  return new Client(address, credentials, {
    ...options,
    "grpc.enable_retries": 0,
    "grpc.use_local_subchannel_pool": 1,
    "grpc.max_receive_message_length": -1,
  });
}

export class StreamReader<Out, Stream extends ClientReadableStream<Out>> {
  readonly messages: Out[] = [];
  readonly ended: Promise<StreamResult<Out>>;
  #wake: () => void = () => {};
  #done = false;

  constructor(readonly stream: Stream) {
    stream.on("data", (message: Out) => {
      this.messages.push(message);
      this.#wake();
    });
    stream.on("error", () => {});
    // The status can arrive before the last messages are read.
    const read = new Promise<void>((resolve) => stream.on("end", resolve).on("close", resolve));
    const status = new Promise<StatusObject>((resolve) => stream.on("status", resolve));
    this.ended = Promise.all([status, read]).then(([{ code, details, metadata }]) => {
      this.#done = true;
      this.#wake();
      return { messages: this.messages, code, details, trailers: metadata };
    });
  }

  /** Waits for `count` messages and returns them. Throws if the stream ends earlier. */
  async first(count: number): Promise<Out[]> {
    while (this.messages.length < count) {
      if (this.#done) throw new Error(`the stream ended after ${this.messages.length} messages`);
      await new Promise<void>((resolve) => this.#wake = resolve);
    }
    return this.messages.slice(0, count);
  }
}
