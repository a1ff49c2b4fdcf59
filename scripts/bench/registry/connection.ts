/**
 * A minimal gRPC client on a TCP socket. h2load has no streaming calls, and grpc-js takes as much CPU
 * as the server under measurement. It decodes no headers: a failed call ends without a response.
 */
import { Buffer } from "node:buffer";
import { connect, type Socket } from "node:net";
import { HTTP2_PREFACE } from "../../../lib/base/mod.ts";
import { encodeFrame, encodeHeaders, FLAG, FRAME, HEADER_BYTES, uint32 } from "./frames.ts";
import { frameMessage, PREFIX_BYTES } from "../support/requests.ts";

const DEFAULT_WINDOW_BYTES = 65_535;
/** More than a connection receives in a run, so it sends no further window updates. */
const RECEIVE_WINDOW_BYTES = 2 ** 31 - 1;
const INITIAL_WINDOW_SETTING = Buffer.of(0, 4);
const EMPTY: Buffer = Buffer.alloc(0);

export interface StreamListener {
  onMessage(message: Buffer): void;
  /** The server has ended the call, or the connection is lost. */
  onEnd(): void;
}

/** Sends a request. The unanswered requests of a stream must fit into half of the default window. */
export type Send = (message: Uint8Array, isLast?: boolean) => void;

type Stream = { readonly listener: StreamListener; unparsed: Buffer };

/** Calls one method. */
export class Connection {
  readonly #socket: Socket;
  readonly #headers: ReturnType<typeof encodeHeaders>;
  readonly #streams = new Map<number, Stream>();
  #nextStreamId = 1;
  #unparsed = EMPTY;
  readonly #unsent: Buffer[] = [];
  #sendWindowBytes = DEFAULT_WINDOW_BYTES;

  constructor(address: string, readonly path: string) {
    const { hostname, port } = new URL(`http://${address}`);
    this.#headers = encodeHeaders(address, path);
    this.#socket = connect(Number(port), hostname).setNoDelay();
    this.#socket.on("data", (bytes: Buffer) => this.#receive(bytes));
    this.#socket.on("error", () => this.#endAll()).on("close", () => this.#endAll());
    const settings = Buffer.concat([INITIAL_WINDOW_SETTING, uint32(RECEIVE_WINDOW_BYTES)]);
    this.#socket.write(Buffer.concat([
      HTTP2_PREFACE,
      encodeFrame(FRAME.settings, 0, 0, settings),
      encodeFrame(FRAME.windowUpdate, 0, 0, uint32(RECEIVE_WINDOW_BYTES - DEFAULT_WINDOW_BYTES)),
    ]));
  }

  open(listener: StreamListener): Send {
    if (this.#socket.destroyed) throw new Error(`the connection for ${this.path} is closed`);
    const id = this.#nextStreamId;
    this.#nextStreamId += 2;
    this.#streams.set(id, { listener, unparsed: EMPTY });
    const headers = id === 1 ? this.#headers.first : this.#headers.repeated;
    this.#send(encodeFrame(FRAME.headers, FLAG.endHeaders, id, headers));
    return (message, isLast = false) =>
      this.#send(encodeFrame(FRAME.data, isLast ? FLAG.endStream : 0, id, frameMessage(message)));
  }

  call(request: Uint8Array): Promise<Buffer> {
    return new Promise((resolve, reject) => {
      let response: Buffer | undefined;
      const send = this.open({
        onMessage: (message) => response = message,
        onEnd: () => response ? resolve(response) : reject(new Error(`${this.path} failed`)),
      });
      send(request, true);
    });
  }

  /** Notifies no listener. */
  [Symbol.dispose](): void {
    this.#streams.clear();
    this.#socket.destroy();
  }

  #send(frame: Buffer): void {
    if (this.#unsent.push(frame) === 1) queueMicrotask(() => this.#flush());
  }

  #flush(): void {
    let count = 0;
    for (const frame of this.#unsent) {
      const bytes = frame[3] === FRAME.data ? frame.length - HEADER_BYTES : 0;
      if (bytes > this.#sendWindowBytes) break;
      this.#sendWindowBytes -= bytes;
      count++;
    }
    if (count > 0) this.#socket.write(Buffer.concat(this.#unsent.splice(0, count)));
  }

  #receive(received: Buffer): void {
    const bytes = append(this.#unparsed, received);
    let at = 0;
    while (at + HEADER_BYTES <= bytes.length) {
      const end = at + HEADER_BYTES + bytes.readUIntBE(at, 3);
      if (end > bytes.length) break;
      const payload = bytes.subarray(at + HEADER_BYTES, end);
      this.#onFrame(bytes[at + 3]!, bytes[at + 4]!, bytes.readUInt32BE(at + 5), payload);
      at = end;
    }
    this.#unparsed = bytes.subarray(at);
  }

  #onFrame(type: number, flags: number, id: number, payload: Buffer): void {
    switch (type) {
      case FRAME.data:
        return this.#onData(id, payload);
      case FRAME.headers:
        if (flags & FLAG.endStream) this.#end(id);
        return;
      case FRAME.reset:
        return this.#end(id);
      case FRAME.settings:
      case FRAME.ping:
        if (flags & FLAG.ack) return;
        return this.#send(encodeFrame(type, FLAG.ack, 0, type === FRAME.ping ? payload : EMPTY));
      case FRAME.windowUpdate:
        if (id !== 0) return;
        this.#sendWindowBytes += payload.readUInt32BE(0);
        return this.#flush();
    }
  }

  #onData(id: number, payload: Buffer): void {
    const stream = this.#streams.get(id);
    if (stream === undefined) return;
    const bytes = append(stream.unparsed, payload);
    let at = 0;
    while (at + PREFIX_BYTES <= bytes.length) {
      const end = at + PREFIX_BYTES + bytes.readUInt32BE(at + 1);
      if (end > bytes.length) break;
      stream.listener.onMessage(bytes.subarray(at + PREFIX_BYTES, end));
      at = end;
    }
    stream.unparsed = at === bytes.length ? EMPTY : bytes.subarray(at);
  }

  #end(id: number): void {
    const stream = this.#streams.get(id);
    this.#streams.delete(id);
    stream?.listener.onEnd();
  }

  #endAll(): void {
    for (const id of this.#streams.keys()) this.#end(id);
  }
}

function append(first: Buffer, second: Buffer): Buffer {
  return first.length === 0 ? second : Buffer.concat([first, second]);
}

/** Spreads calls evenly over several connections. */
export class ConnectionPool {
  readonly #connections: readonly Connection[];
  #takenCount = 0;

  constructor(address: string, path: string, size: number) {
    this.#connections = Array.from({ length: size }, () => new Connection(address, path));
  }

  take(): Connection {
    return this.#connections[this.#takenCount++ % this.#connections.length]!;
  }

  [Symbol.dispose](): void {
    for (const connection of this.#connections) connection[Symbol.dispose]();
  }
}
