import type { Buffer } from "node:buffer";
import { type Endpoint, messageOf, type Millis, type Timers } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import { connectionFailure } from "../../base/credentials/mod.ts";
import { CallBackoff, type CallBackoffOptions } from "./call_backoff.ts";
import type { Connect, ServiceConnection } from "./connection.ts";
import { ConnectionPool } from "./connection_pool.ts";
import { ServiceCallError } from "./service_call_error.ts";
import { Code } from "./status_code.ts";

export type ChannelOptions = CallBackoffOptions & {
  readonly connect: Connect;
  readonly timers: Timers;
};

/** Returns the encoded response. Fails with ServiceCallError. */
export type Call = (path: string, request: Buffer) => Promise<Buffer>;

/** Calls the service at one address. After a failure it backs off before the next call. */
export class Channel {
  /** By service: the records that the process at the address has taken since this node connected. */
  readonly takenCounts = new Map<string, number>();
  readonly #connections: ConnectionPool;
  #lastUsedAt: Millis;
  readonly #backoff: CallBackoff;
  #consecutiveTimeouts = 0;
  #openCalls = 0;
  #lastError: ServiceCallError | undefined;
  #mayHaveNewListener = false;

  constructor(endpoint: Endpoint, private readonly options: ChannelOptions) {
    this.#connections = new ConnectionPool(() => options.connect(endpoint), options);
    this.#backoff = new CallBackoff(options);
    this.#lastUsedAt = options.clock.monotonic();
  }

  get openCalls(): number {
    return this.#openCalls;
  }

  /** On the monotonic clock. */
  get backoffUntil(): Millis {
    return this.#backoff.until;
  }

  /** The last call failed: only one call at a time until one succeeds. */
  get hasFailed(): boolean {
    return this.#backoff.hasFailed;
  }

  /** Set if the last call could not reach the service. */
  get outage(): ServiceCallError | undefined {
    return this.hasFailed && this.#lastError?.isUnavailable ? this.#lastError : undefined;
  }

  get isConnected(): boolean {
    return this.#connections.isConnected;
  }

  /** Whether the process at the address may have ended, and no service has registered there since. */
  get mayHaveNewListener(): boolean {
    return this.#mayHaveNewListener || this.#connections.hasLostConnection;
  }

  /** Gives a new process at the address the time to register. */
  async awaitRegistration(signal: AbortSignal): Promise<void> {
    const { timers, limits } = this.options;
    await sleep(timers, limits.registrationGraceMs, signal);
    this.#trustListener();
  }

  get isIdle(): boolean {
    const { clock, limits } = this.options;
    return this.#openCalls === 0 && clock.monotonic() - this.#lastUsedAt > limits.idleConnectionMs;
  }

  /**
   * All calls of a session use one connection. Behind a load balancer another one can lead to another
   * server, whose flush says nothing about a batch that this one has buffered.
   */
  openSession(signal: AbortSignal, serviceIds: readonly string[] = []): Call {
    let connection: ServiceConnection | undefined;
    // A call connects again, which would hide the loss.
    this.#mayHaveNewListener = this.mayHaveNewListener;
    if (this.takenCounts.size > 0 && !this.isConnected) this.takenCounts.clear();
    return async (path, request) => {
      this.#openCalls++;
      try {
        connection ??= this.#connections.choose();
        const response = await connection.call(path, request, signal, serviceIds);
        this.#backoff.reset();
        this.#consecutiveTimeouts = 0;
        return response;
      } catch (error) {
        const callError = toCallError(error);
        if (!signal.aborted) this.#handleFailure(callError, connection);
        throw callError;
      } finally {
        this.#openCalls--;
        this.#lastUsedAt = this.options.clock.monotonic();
      }
    };
  }

  /** Forgets earlier failures, and connects again for the next call. */
  reset(): void {
    this.#trustListener();
    if (!this.hasFailed) return;
    this.#backoff.reset();
    this.#consecutiveTimeouts = 0;
    this.close();
  }

  close(): void {
    this.#connections.close();
  }

  #trustListener(): void {
    this.#mayHaveNewListener = false;
    this.#connections.closeLost();
  }

  #handleFailure(error: ServiceCallError, connection: ServiceConnection | undefined): void {
    const { code, isDeadConnection } = this.#lastError = error;
    this.#backoff.onFailure();
    const isDisconnected = code === Code.UNAVAILABLE && !connection?.isConnected;
    this.#mayHaveNewListener ||= isDisconnected;
    // grpc-js has a backoff of its own before it reconnects, which would add to this one.
    const isUnused = isDisconnected && this.#openCalls === 1;
    if (isDeadConnection || isUnused) this.close();
    if (code !== Code.DEADLINE_EXCEEDED) return;
    // A connection whose packets were dropped takes seconds to recover; a new one works at once.
    if (++this.#consecutiveTimeouts < this.options.limits.timeoutsPerConnection) return;
    this.#consecutiveTimeouts = 0;
    this.close();
  }
}

function toCallError(error: unknown): ServiceCallError {
  if (error instanceof ServiceCallError) return error;
  if (error instanceof Error && "code" in error && typeof error.code === "number") {
    const details = "details" in error ? String(error.details) : error.message;
    return new ServiceCallError(error.code as Code, connectionFailure(details)?.reason ?? details);
  }
  return new ServiceCallError(
    Code.INTERNAL,
    messageOf(error),
  );
}
