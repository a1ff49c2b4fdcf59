import { Agent, type RequestOptions } from "node:https";
import { env } from "node:process";
import type { Duplex } from "node:stream";
import type { ClientTls } from "../credentials/mod.ts";
import { messageOf, TLS_LIMITS } from "../mod.ts";
import { connectVerified } from "./connect.ts";
import { findProxy } from "./tunnel.ts";

/** No byte of the request was sent. */
export class ConnectError extends Error {
  /** The error code of the system call, by which libraries decide on a retry. */
  readonly code: unknown;

  constructor(cause: unknown) {
    super(messageOf(cause));
    this.code = Object(cause).code;
  }
}

export type AgentSettings = {
  /** Called for each new connection. */
  readonly tlsFor: (host: string, port: number) => ClientTls;
  readonly usesProxy: boolean;
  readonly keepAlive: boolean;
  readonly maxSockets?: number;
};

/** A request does not pass its `signal` on to its agent. */
export type AgentRequest = RequestOptions & { readonly connectSignal?: AbortSignal | undefined };

/** Gives a request its connection only after the server is verified. */
export class VerifyingAgent extends Agent {
  readonly #settings: AgentSettings;

  constructor(settings: AgentSettings) {
    const { keepAlive, maxSockets = Infinity } = settings;
    super({ keepAlive, maxSockets, timeout: TLS_LIMITS.idleMs });
    this.#settings = settings;
  }

  override createConnection(
    request: AgentRequest,
    onDone?: (error: Error | null, socket: Duplex) => void,
  ): undefined {
    this.#connect(request).then(
      (socket) => onDone?.(null, socket),
      (error: unknown) => onDone?.(new ConnectError(error), undefined as never),
    );
  }

  async #connect(request: AgentRequest): Promise<Duplex> {
    const { tlsFor, usesProxy } = this.#settings;
    const host = request.host ?? "";
    const port = Number(request.port);
    const proxy = usesProxy ? findProxy(host, port, env) : undefined;
    const timeout = AbortSignal.timeout(TLS_LIMITS.connectMs);
    const signal = AbortSignal.any([timeout, request.connectSignal ?? timeout]);
    return await connectVerified({ host, port, proxy }, tlsFor(host, port), signal);
  }
}
