// The service behind an `http` sink, as it goes down, refuses records and comes back.

import { withTimeout } from "../support/until.ts";
import { freePort } from "../support/free_port.ts";

export class HttpSink {
  readonly received: string[] = [];
  #server: Deno.HttpServer<Deno.NetAddr> | undefined;
  readonly #port = freePort();

  /** `problemOf` returns why it refuses a record. */
  constructor(private readonly problemOf: (payload: string) => string | undefined) {}

  get url(): string {
    return `http://127.0.0.1:${this.#port}/orders`;
  }

  start(): void {
    const options = { hostname: "127.0.0.1", port: this.#port, onListen: () => {} };
    this.#server = Deno.serve(options, async (request) => {
      const payload = await request.text();
      const problem = this.problemOf(payload);
      if (problem !== undefined) return new Response(problem, { status: 422 });
      this.received.push(payload);
      return new Response();
    });
  }

  async stop(): Promise<void> {
    const server = this.#server;
    this.#server = undefined;
    await withTimeout("the sink stops", Promise.resolve(server?.shutdown()));
  }
}
