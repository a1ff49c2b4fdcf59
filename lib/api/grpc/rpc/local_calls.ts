import { Buffer } from "node:buffer";
import { EventEmitter } from "node:events";
import { Metadata, type Server, status as Code } from "@grpc/grpc-js";
import type { MethodDefinition } from "@grpc/proto-loader";
import type { Identity } from "../../../base/auth/mod.ts";
import { ConveyorError, type ErrorCode } from "../../../base/mod.ts";
import type { RawCall } from "./raw_call.ts";
import { codeName, type Status, TRAILERS } from "./status.ts";

/** A method as a client sees it. */
export type ClientMethod<Request, Response> = Pick<
  MethodDefinition<Request, never, unknown, Response>,
  "path" | "requestSerialize" | "responseDeserialize"
>;

export type LocalCallOptions = {
  /** Who makes the call. The caller has authenticated it. */
  readonly identity: Identity;
  /** Network address of the client, for the audit log. */
  readonly address: string;
  /** Cancels the call. */
  readonly signal?: AbortSignal | undefined;
  /** Answers reads from the state of this node, also without a leader. */
  readonly isStale?: boolean | undefined;
};

/** Calls methods of the gRPC interface. */
export interface GrpcCaller {
  /** Fails with an error that describes the status, unless it is OK. */
  call<Request, Response>(
    method: ClientMethod<Request, Response>,
    request: Request,
  ): Promise<Response>;
}

/**
 * A call from within the process, in place of grpc-js's call objects. Permissions, validation and the
 * audit log apply to it as to any other call.
 */
export class LocalCall extends EventEmitter implements RawCall {
  readonly metadata = new Metadata();
  readonly request: Buffer;
  readonly identity: Identity;
  readonly #address: string;

  constructor(request: Buffer, { identity, address, isStale = false }: LocalCallOptions) {
    super();
    this.request = request;
    this.identity = identity;
    this.#address = address;
    if (isStale) this.metadata.set("x-conveyor-read", "stale");
  }

  getDeadline(): number {
    return Infinity;
  }

  getPeer(): string {
    return `${this.#address}:0`;
  }
}

/** A call whose responses arrive as a stream. */
class LocalStreamCall extends LocalCall {
  readonly #onMessage: (bytes: Buffer) => void;

  constructor(request: Buffer, options: LocalCallOptions, onMessage: (bytes: Buffer) => void) {
    super(request, options);
    this.#onMessage = onMessage;
  }

  /** Like grpc-js, copies the message behind a prefix; a batch of messages then has its own ones. */
  write(message: Buffer, onWritten: () => void): void {
    const framed = Buffer.alloc(PREFIX_BYTES + message.length);
    framed.writeUInt32BE(message.length, 1);
    message.copy(framed, PREFIX_BYTES);
    for (let start = 0; start < framed.length;) {
      const end = start + PREFIX_BYTES + framed.readUInt32BE(start + 1);
      this.#onMessage(framed.subarray(start + PREFIX_BYTES, end));
      start = end;
    }
    onWritten();
  }

  end(): void {
    this.emit("ended");
  }
}

/** Compression flag and length. */
const PREFIX_BYTES = 5;

type UnaryHandler = (
  call: LocalCall,
  reply: (status: Status | null, bytes?: Buffer) => void,
) => void;
type StreamHandler = (call: LocalStreamCall) => void;

/** Registers methods on a grpc-js server, and calls them without a connection. */
export class LocalCalls implements Pick<Server, "register"> {
  readonly #handlers = new Map<string, UnaryHandler | StreamHandler>();

  constructor(private readonly server: Pick<Server, "register">) {}

  readonly register: Server["register"] = (path, handler, serialize, deserialize, type) => {
    // Handlers only use what local calls have, too.
    this.#handlers.set(path, handler as unknown as UnaryHandler);
    return this.server.register(path, handler, serialize, deserialize, type);
  };

  /** Calls a unary method. Fails with ConveyorError. */
  call<Request, Response>(
    method: ClientMethod<Request, Response>,
    request: Request,
    options: LocalCallOptions,
  ): Promise<Response> {
    const handler = this.#handlerOf(method.path) as UnaryHandler;
    const call = new LocalCall(method.requestSerialize(request), options);
    return new Promise((resolve, reject) => {
      const release = cancelOnAbort(call, options.signal, reject);
      handler(call, (status, bytes) => {
        release();
        if (bytes === undefined) reject(errorOf(status));
        else resolve(method.responseDeserialize(bytes));
      });
    });
  }

  /** Calls a server-streaming method. Resolves when the stream has ended; fails with ConveyorError. */
  stream<Request, Response>(
    method: ClientMethod<Request, Response>,
    request: Request,
    options: LocalCallOptions,
    onMessage: (message: Response) => void,
  ): Promise<void> {
    const handler = this.#handlerOf(method.path) as StreamHandler;
    const bytes = method.requestSerialize(request);
    return new Promise((resolve, reject) => {
      const call = new LocalStreamCall(bytes, options, (message) => {
        onMessage(method.responseDeserialize(message));
      });
      const release = cancelOnAbort(call, options.signal, reject);
      call.on("ended", () => {
        release();
        resolve();
      });
      call.on("error", (status) => {
        release();
        reject(errorOf(status as unknown as Status));
      });
      handler(call);
    });
  }

  #handlerOf(path: string): UnaryHandler | StreamHandler {
    const handler = this.#handlers.get(path);
    if (handler !== undefined) return handler;
    throw new ConveyorError("unimplemented", `this node does not serve ${path}`);
  }
}

/** Returns a function that stops waiting for the signal. */
function cancelOnAbort(
  call: LocalCall,
  signal: AbortSignal | undefined,
  reject: (error: ConveyorError) => void,
): () => void {
  const cancel = () => {
    call.emit("cancelled");
    reject(new ConveyorError("cancelled", "call cancelled by the client"));
  };
  if (signal?.aborted) queueMicrotask(cancel);
  else signal?.addEventListener("abort", cancel, { once: true });
  return () => signal?.removeEventListener("abort", cancel);
}

/** The error that a handler has failed with, as far as a client may know it. */
function errorOf(status: Status | null): ConveyorError {
  const { code = Code.INTERNAL, details = "internal error", metadata } = status ?? {};
  const isOutcomeUnknown = (metadata?.get(TRAILERS.outcome).length ?? 0) > 0;
  const name = codeName(code).toLowerCase() as ErrorCode;
  const [retryAfter] = metadata?.get(TRAILERS.retryAfter) ?? [];
  const retryAfterMs = retryAfter === undefined ? undefined : Number(retryAfter);
  return new ConveyorError(isOutcomeUnknown ? "outcome_unknown" : name, details, retryAfterMs);
}
