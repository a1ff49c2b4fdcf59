/** Calls the nodes of the router. */
import { type Client, type ClientDuplexStream, Metadata } from "@grpc/grpc-js";
import process from "node:process";
import { isDeepStrictEqual } from "node:util";
import { log, orExit } from "./failures.ts";
import { findMethod, type Message } from "./messages.ts";
import { connect, readFile, readTlsFiles, type TlsFiles } from "./tls.ts";

/** The lease of three heartbeats leaves time to try the other nodes. */
const CALL_MS = 3_000;
const CHANNEL_OPTIONS = {
  // Pings end the connection to a node that hangs.
  "grpc.keepalive_time_ms": 5_000,
  "grpc.keepalive_timeout_ms": 5_000,
  "grpc.max_reconnect_backoff_ms": 2_000,
  // A failed call is repeated at the next node instead.
  "grpc.enable_retries": 0,
};

export type Stream = ClientDuplexStream<Message, Message>;

function readToken(): string | undefined {
  const token = readFile("CONVEYOR_TOKEN_FILE")?.toString().trim();
  if (token === undefined) return process.env.CONVEYOR_TOKEN;
  if (!/^[!-~]+$/.test(token)) throw new Error("CONVEYOR_TOKEN_FILE: the file must have one token");
  return token;
}

function connectAll(files: TlsFiles): Client[] {
  return (process.env.CONVEYOR_SERVER || "127.0.0.1:50051").split(",")
    .map((address) => connect(address.trim(), files, CHANNEL_OPTIONS));
}

/** After a failed call, all calls go to the next node. */
export class Router {
  #files = orExit(() => readTlsFiles("CONVEYOR_TLS__"));
  #clients = connectAll(this.#files);
  #token = orExit(readToken);
  #turn = 0;
  #stream: Stream | undefined;

  get #metadata(): Metadata {
    try {
      this.#token = readToken();
    } catch (error) {
      log(`${(error as Error).message}; using the previous token`);
    }
    const metadata = new Metadata();
    if (this.#token) metadata.set("authorization", `Bearer ${this.#token}`);
    return metadata;
  }

  get size(): number {
    return this.#clients.length;
  }

  get #client(): Client {
    return this.#clients[this.#turn % this.size]!;
  }

  /** Sends one request and returns its response. On the wire, this is also a valid stream. */
  call(method: string, request: Message): Promise<Message> {
    const { path, requestSerialize, responseDeserialize } = findMethod(method);
    const turn = this.#turn;
    return new Promise((resolve, reject) => {
      this.#client.makeUnaryRequest(
        path,
        requestSerialize,
        responseDeserialize,
        request,
        this.#metadata,
        { deadline: Date.now() + CALL_MS },
        (error, response) => {
          if (!error) return resolve(response);
          this.#skip(turn);
          reject(error);
        },
      );
    });
  }

  open(method: string): Stream {
    const { path, requestSerialize, responseDeserialize } = findMethod(method);
    const turn = this.#turn;
    this.#stream = this.#client.makeBidiStreamRequest(
      path,
      requestSerialize,
      responseDeserialize,
      this.#metadata,
    );
    return this.#stream.on("error", () => this.#skip(turn));
  }

  /**
   * Several calls can fail in one turn, and must not skip the next node too. The stream must not stay
   * with a node that hangs or has no majority.
   */
  #skip(turn: number): void {
    if (this.#turn !== turn) return;
    this.#turn += 1;
    this.#stream?.cancel();
    this.#renewCertificates();
  }

  /** A client reconnects with the certificates that it was created with. */
  #renewCertificates(): void {
    try {
      const files = readTlsFiles("CONVEYOR_TLS__");
      if (isDeepStrictEqual(files, this.#files)) return;
      const previous = this.#clients;
      this.#clients = connectAll(files);
      this.#files = files;
      for (const client of previous) client.close();
    } catch (error) {
      log(`${(error as Error).message}; using the previous certificates`);
    }
  }
}
