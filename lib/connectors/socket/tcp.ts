import type { Address } from "../../base/config/mod.ts";
import { messageOf, STEP_LIMITS } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import { descriptorLimit } from "../../formats/files/descriptor_limit.ts";
import { Slices } from "../../steps/in_slices.ts";
import type { SourceContext } from "../../steps/step.ts";
import { toClientTls } from "../../steps/tls_option.ts";
import { Framer } from "./frames.ts";
import type { Inbox } from "./inbox.ts";
import { SOCKET_LIMITS } from "./limits.ts";
import { type Connection, type Handlers, listenPlain, listenTls } from "./listeners.ts";
import type { Options } from "./options.ts";

const RETRY_MS = 200;

/** Counts the connections of all sources, which share the descriptors of the process. */
let totalCount = 0;

export class TcpReceiver {
  /** The open connections, each with the end of its reading. */
  readonly #connections = new Map<Connection, Promise<void>>();
  readonly #problemCounts = new Map<string, number>();
  readonly #slices: Slices;

  constructor(
    private readonly options: Options,
    private readonly context: SourceContext,
    private readonly inbox: Inbox,
  ) {
    this.#slices = new Slices(context);
  }

  /** Returns when `signal` is aborted and all connections are closed. */
  async run(address: Address, signal: AbortSignal): Promise<void> {
    const { tls } = this.options;
    const { cert = "", key = "" } = tls ? toClientTls(tls, "tls") : {};
    const handlers: Handlers = {
      admit: (connection) => this.#admit(connection),
      fail: (error) => {
        this.#warn("could not be accepted", messageOf(error));
        return sleep(this.context.timers, RETRY_MS, signal).catch(() => {});
      },
    };
    if (tls) await listenTls(address, { cert, key }, handlers, signal);
    else await listenPlain(address, handlers, signal);
    for (const connection of this.#connections.keys()) connection.close();
    await Promise.all(this.#connections.values());
  }

  #admit(connection: Connection): void {
    const { maxConnections } = this.options;
    if (this.#connections.size >= maxConnections) {
      this.#warn("were refused", `${maxConnections} are open; raise maxConnections`);
      return connection.close();
    }
    if (totalCount >= descriptorLimit() * SOCKET_LIMITS.descriptorShare) {
      this.#warn("were refused", `${totalCount} are open; raise the node's limit of open files`);
      return connection.close();
    }
    totalCount++;
    const reading = this.#read(connection).finally(() => {
      totalCount--;
      this.#connections.delete(connection);
      connection.close();
    });
    this.#connections.set(connection, reading);
  }

  async #read(connection: Connection): Promise<void> {
    const { options: { maxLineBytes, format }, inbox } = this;
    const metadata = new Map([["peer", connection.peer]]);
    const framer = new Framer(maxLineBytes, format === "syslog");
    let isOrderly = true;
    try {
      if (connection.shakeHands) await this.#shakeHands(connection);
      for await (const chunk of connection.chunks()) {
        for (const frame of framer.add(chunk)) {
          while (inbox.isFull) await inbox.freed;
          inbox.add(frame, metadata);
        }
        if (this.#slices.isOver()) await this.#slices.pause();
      }
    } catch {
      isOrderly = false;
    }
    for (const frame of framer.end(isOrderly)) {
      while (inbox.isFull) await inbox.freed;
      inbox.add(frame, metadata);
    }
  }

  async #shakeHands(connection: Connection): Promise<void> {
    const cancel = this.context.timers.after(
      STEP_LIMITS.connectTimeoutMs,
      () => connection.close(),
    );
    try {
      await connection.shakeHands?.();
    } catch (error) {
      // A health check connects and sends nothing.
      const isSilent = error instanceof Deno.errors.UnexpectedEof;
      if (!isSilent) this.#warn("have failed in the TLS handshake", messageOf(error));
      throw error;
    } finally {
      cancel();
    }
  }

  #warn(problem: string, reason: string): void {
    const count = (this.#problemCounts.get(problem) ?? 0) + 1;
    this.#problemCounts.set(problem, count);
    const text = `connections ${problem} (${count} so far): ${reason}`;
    this.context.status.report({ kind: "warning", key: problem, text });
  }
}
