import { Semaphore } from "../../../base/concurrency.ts";
import { connect, type Context } from "./connect.ts";
import type { Link, Server, Wait } from "./link.ts";
import { parseUrl, type Target } from "./url.ts";
import type { ServerOptions } from "../../../steps/login_options.ts";

const IDLE_MS = 60_000;

/** A link, and how long its statements may take. */
export class Client {
  constructor(readonly link: Link, readonly wait: Wait) {}

  get server(): Server {
    return this.link.server;
  }

  readonly query = <Row = unknown>(sql: string): Promise<readonly Row[]> =>
    this.link.query<Row>(sql, this.wait);
  readonly rows = (sql: string): ReturnType<Link["rows"]> => this.link.rows(sql, this.wait);
  readonly execute = (sql: string): ReturnType<Link["execute"]> =>
    this.link.execute(sql, this.wait);
}

const CANCEL_MS = 2_000;

/** The connections of one step. */
export class Database implements Disposable {
  /** Can refuse the server of a new connection. */
  checkServer: (server: Server) => void = () => {};
  readonly #target: Target;
  readonly #slots: Semaphore;
  /** With the function that cancels the end of each. */
  readonly #idle = new Map<Link, () => void>();
  #isClosed = false;

  constructor(server: ServerOptions, connections: number, private readonly context: Context) {
    this.#target = parseUrl(server.url, server);
    this.#slots = new Semaphore(connections);
  }

  /** `task` leaves no transaction open, or closes the link. */
  use<T>(wait: Wait, task: (client: Client) => Promise<T>): Promise<T> {
    return this.#slots.run(async () => {
      const link = this.#takeIdle() ?? await this.connect(wait.signal);
      try {
        return await task(new Client(link, wait));
      } finally {
        if (this.#isClosed || !link.isOpen) this.#end(link);
        else this.#idle.set(link, this.context.timers.after(IDLE_MS, () => this.#end(link)));
      }
    });
  }

  /** One that is not shared. */
  async connect(signal: AbortSignal): Promise<Link> {
    const link = await connect(this.#target, this.context, signal);
    try {
      this.checkServer(link.server);
      return link;
    } catch (error) {
      link[Symbol.dispose]();
      throw error;
    }
  }

  /** Ends the statement of a link, which the server continues after a disconnect. It gives up quickly, and never throws. */
  async cancel({ server, threadId }: Link): Promise<void> {
    const stop = new AbortController();
    const { signal } = stop;
    const cancelStop = this.context.timers.after(CANCEL_MS, () => stop.abort());
    try {
      using other = await this.connect(signal);
      // Behind a load balancer, that number can be the connection of someone else.
      if (other.server.id === server.id) await other.execute(`kill query ${threadId}`, { signal });
    } catch {
      // The statement has ended, or the server is unreachable.
    } finally {
      cancelStop();
    }
  }

  /** Open transactions finish, so that their outcome is known. */
  [Symbol.dispose](): void {
    this.#isClosed = true;
    for (const link of this.#idle.keys()) this.#end(link);
  }

  #takeIdle(): Link | undefined {
    for (const [link, cancelEnd] of [...this.#idle].reverse()) {
      cancelEnd();
      this.#idle.delete(link);
      if (link.isOpen) return link;
    }
    return undefined;
  }

  #end(link: Link): void {
    this.#idle.get(link)?.();
    this.#idle.delete(link);
    link[Symbol.dispose]();
  }
}
