import { Buffer } from "node:buffer";
import {
  type sendUnaryData,
  type Server,
  type ServerDuplexStream,
  type ServerUnaryCall,
  type ServerWritableStream,
  status as Code,
} from "@grpc/grpc-js";
import { ConveyorError, GRPC_LIMITS } from "../../../base/mod.ts";
import { Call } from "./call.ts";
import { decodeRequest, encodeResponse, type Method } from "./encoding/codec.ts";
import type { HandlerContext } from "./handler_context.ts";
import { sendChunked } from "./send_chunked.ts";
import type { ChunkedResponse } from "./chunked_response.ts";
import { type OpenStreams, ResponseStream } from "./streams.ts";
import { permissionOf } from "../../table/mod.ts";

/** Handles a unary call. `requestBytes` is the size of the encoded request. */
export type UnaryHandler<In, Out> = (request: In, call: Call, requestBytes: number) => Promise<Out>;

/** Handles a server-streaming call: sends responses and ends the stream. */
export type StreamHandler<In> = (request: In, stream: ResponseStream) => void;

/** Receives the requests of a bidirectional stream. */
export interface RequestListener<In> {
  /** An error that it throws is passed to `fail`. */
  next(request: In): void;
  /** The client has sent its last request. */
  complete(): void;
  /** A request was invalid, or the client does not read; no more requests are delivered. */
  fail(error: unknown): void;
}

/** Flow control for the requests of a bidirectional stream. */
export interface RequestFlow {
  pause(): void;
  resume(): void;
}

/** Handles a bidirectional call. */
export type BidiHandler<In> = (stream: ResponseStream, flow: RequestFlow) => RequestListener<In>;

/** grpc-js gets no real decoder: it would report an invalid message as INTERNAL. */
const passThrough = (bytes: Buffer): Buffer => bytes;

/**
 * Registers handlers on a grpc-js server. Every handler runs in a wrapper that decodes, encodes,
 * and converts errors to a status: what a handler throws neither reaches grpc-js nor ends the
 * process.
 */
export class MethodRegistrar {
  constructor(
    private readonly server: Pick<Server, "register">,
    private readonly context: HandlerContext,
    private readonly streams: OpenStreams,
  ) {}

  unary<In, Out>(method: Method<In, Out>, handler: UnaryHandler<In, Out>): void {
    this.unaryChunked(method, async (request, call, requestBytes) => {
      return singleChunk(encodeResponse(method, await handler(request, call, requestBytes)));
    });
  }

  /** Like `unary`, for a handler that encodes its response itself, in chunks of one message. */
  unaryChunked<In>(method: Method<In, never>, handler: UnaryHandler<In, ChunkedResponse>): void {
    const name = registeredName(method.path);
    const run = async (raw: ServerUnaryCall<Buffer, Buffer>, reply: sendUnaryData<Buffer>) => {
      const call = new Call(this.context, name, raw);
      raw.on("cancelled", () => call.cancel());
      try {
        const admitted = call.access.admit();
        if (admitted !== undefined) await admitted;
        this.context.admission.admit(method.path);
        const request = decodeRequest(method, raw.request);
        call.access.checkRequest(request);
        const confirmed = call.access.confirmInstance() ?? call.access.confirmChange(request);
        if (confirmed !== undefined) await confirmed;
        const response = await handler(request, call, raw.request.length);
        await this.#respond(raw, call, response, reply);
      } catch (error) {
        const status = call.fail(error);
        if (status !== undefined) reply(status);
      }
    };
    this.server.register(method.path, run, passThrough, passThrough, "unary");
  }

  async #respond(
    raw: ServerUnaryCall<Buffer, Buffer>,
    call: Call,
    response: ChunkedResponse,
    reply: sendUnaryData<Buffer>,
  ): Promise<void> {
    // Handlers stop early once the call has ended, so the response may be incomplete.
    if (call.hasEnded) return;
    const { timers } = this.context;
    const isLarge = response.byteLength > GRPC_LIMITS.sliceBytes;
    const isSent = isLarge && await sendChunked(raw, response, timers, () => call.hasEnded);
    if (!call.finish(Code.OK)) return;
    if (isSent) return reply({ code: Code.OK, details: "OK" });
    const chunks = [...response.chunks];
    reply(null, chunks.length === 1 ? chunks[0] : Buffer.concat(chunks));
  }

  serverStream<In>(method: Method<In, never>, handler: StreamHandler<In>): void {
    const name = registeredName(method.path);
    const run = (raw: ServerWritableStream<Buffer, Buffer>) => {
      const stream = new ResponseStream(this.context, name, raw, this.streams);
      this.#admit(method.path, stream, () => {
        const request = decodeRequest(method, raw.request);
        stream.access.checkRequest(request);
        handler(request, stream);
      });
    };
    this.server.register(method.path, run, passThrough, passThrough, "serverStream");
  }

  bidi<In>(method: Method<In, never>, handler: BidiHandler<In>): void {
    const decode = (bytes: Buffer) => decodeRequest(method, bytes);
    const check = (request: In, { access }: ResponseStream) => access.checkRequest(request);
    this.bidiWithDecoder(method.path, decode, check, handler);
  }

  /**
   * Like `bidi`, with a decoder of its own. `check` throws if the client may not send the request.
   */
  bidiWithDecoder<In>(
    path: string,
    decode: (bytes: Buffer) => In,
    check: (request: In, stream: ResponseStream) => void,
    handler: BidiHandler<In>,
  ): void {
    const name = registeredName(path);
    const run = (raw: ServerDuplexStream<Buffer, Buffer>) => {
      const stream = new ResponseStream(this.context, name, raw, this.streams);
      this.#admit(path, stream, () => {
        const listener = handler(stream, raw);
        let hasFailed = false;
        this.context.unreadResponses.add(stream, () => {
          hasFailed = true;
          const message =
            "too many responses are unread; open a new stream, and read its responses";
          listener.fail(new ConveyorError("unavailable", message));
        });
        raw.on("data", (bytes: Buffer) => {
          if (hasFailed || stream.hasEnded) return;
          try {
            const request = decode(bytes);
            check(request, stream);
            listener.next(request);
          } catch (error) {
            hasFailed = true;
            listener.fail(error);
          }
        });
        raw.on("end", () => {
          if (!hasFailed && !stream.hasEnded) listener.complete();
        });
      });
    };
    this.server.register(path, run, passThrough, passThrough, "bidi");
  }

  #admit(path: string, stream: ResponseStream, work: () => void): void {
    runIfAllowed(stream, () => {
      this.context.admission.admitStream(path, (listener) => stream.onEnd(listener));
      work();
    });
  }
}

/** Throws if the method has no permission, so that a missing one shows at the start. */
function registeredName(path: string): string {
  const name = path.slice(1);
  permissionOf(name);
  return name;
}

export function singleChunk(message: Buffer): ChunkedResponse {
  return { byteLength: message.length, chunks: [message] };
}

/**
 * Runs `work` if the client may call the method; in the same turn, unless the client has to be looked
 * up first. Ends the stream with any error.
 */
export function runIfAllowed(stream: ResponseStream, work: () => void): void {
  endOnError(stream, () => {
    const admitted = stream.access.admit();
    if (admitted === undefined) return work();
    const start = () => {
      if (!stream.hasEnded) endOnError(stream, work);
    };
    admitted.then(start, (error) => stream.end(error));
  });
}

/** Runs `work` and ends the stream with the error that it throws, if any. */
function endOnError(stream: ResponseStream, work: () => void): void {
  try {
    work();
  } catch (error) {
    stream.end(error);
  }
}
