import type { Buffer } from "node:buffer";
import {
  type handleBidiStreamingCall,
  type handleServerStreamingCall,
  type handleUnaryCall,
  type sendUnaryData,
  type Server,
  type ServerDuplexStream,
  type ServerUnaryCall,
  type ServerWritableStream,
  type ServiceDefinition,
  status as Code,
  type UntypedServiceImplementation,
} from "@grpc/grpc-js";
import { ConveyorError, GRPC_LIMITS } from "../../../base/mod.ts";
import { Call } from "../rpc/call.ts";
import type { HandlerContext } from "../rpc/handler_context.ts";
import { runIfAllowed } from "../rpc/method_registrar.ts";
import { type OpenStreams, ResponseStream } from "../rpc/streams.ts";

/**
 * Stands in for the grpc-js server when a library registers its service (health, reflection). The
 * library's handlers then get what other handlers have: reports, limits, and an end at shutdown.
 */
export class LibraryServiceAdapter {
  constructor(
    private readonly server: Server,
    private readonly context: HandlerContext,
    private readonly streams: OpenStreams,
  ) {}

  addService(service: ServiceDefinition, implementation: UntypedServiceImplementation): void {
    const wrapped: UntypedServiceImplementation = {};
    for (
      const [name, { path, originalName, requestStream, responseStream }] of Object.entries(service)
    ) {
      const handler = implementation[name] ?? implementation[originalName ?? name];
      if (handler === undefined) continue;
      const method = path.slice(1);
      wrapped[name] = requestStream
        ? this.#bidi(method, handler as handleBidiStreamingCall<Buffer, Buffer>)
        : responseStream
        ? this.#serverStream(method, handler as handleServerStreamingCall<Buffer, Buffer>)
        : this.#unary(method, handler as handleUnaryCall<Buffer, Buffer>);
    }
    this.server.addService(service, wrapped);
  }

  #unary(method: string, handler: handleUnaryCall<Buffer, Buffer>) {
    return async (raw: ServerUnaryCall<Buffer, Buffer>, reply: sendUnaryData<Buffer>) => {
      const call = new Call(this.context, method, raw);
      raw.on("cancelled", () => call.cancel());
      try {
        await call.access.admit();
        handler(raw, (error, value, trailer, flags) => {
          if (call.finish(error === null ? Code.OK : error.code ?? Code.UNKNOWN)) {
            reply(error, value, trailer, flags);
          }
        });
      } catch (error) {
        const status = call.fail(error);
        if (status !== undefined) reply(status);
      }
    };
  }

  #serverStream(method: string, handler: handleServerStreamingCall<Buffer, Buffer>) {
    return (raw: ServerWritableStream<Buffer, Buffer>): void => {
      const stream = new ResponseStream(this.context, method, raw, this.streams);
      raw.once("finish", () => stream.end());
      runIfAllowed(stream, () => handler(raw));
    };
  }

  #bidi(method: string, handler: handleBidiStreamingCall<Buffer, Buffer>) {
    return (raw: ServerDuplexStream<Buffer, Buffer>): void => {
      const stream = new ResponseStream(this.context, method, raw, this.streams);
      raw.once("finish", () => stream.end());
      runIfAllowed(stream, () => {
        handler(raw);
        // The library would keep responding, and a write after the end would suppress the status.
        stream.onEnd(() => raw.removeAllListeners("data"));
        let requestCount = 0;
        raw.on("data", () => {
          if (++requestCount < GRPC_LIMITS.ecosystemStreamRequests) return;
          const message = `limit of ${GRPC_LIMITS.ecosystemStreamRequests} requests per stream ` +
            "reached; open a new stream";
          stream.end(new ConveyorError("resource_exhausted", message));
        });
      });
    };
  }
}
