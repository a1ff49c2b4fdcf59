import type { Buffer } from "node:buffer";
import { createClient } from "@redis/client";
import { needs, toolPath } from "../needs/mod.ts";
import { ServerProcess } from "./server_process.ts";

type Client = { sendCommand<T>(args: (string | Buffer)[]): Promise<T>; destroy(): void };

/** A server that saves only when it is asked to, and its own client. */
export class TestRedis {
  readonly url: string;

  private constructor(readonly server: ServerProcess, private readonly client: Client) {
    this.url = `redis://${server.address}`;
  }

  static async start(settings: Readonly<Record<string, string>> = {}): Promise<TestRedis> {
    await needs("queues");
    const server = await ServerProcess.start((port, dir) => [
      toolPath("queues", "redis-server"),
      ...Object.entries({ bind: "127.0.0.1", port, dir, save: "", ...settings })
        .flatMap(([name, value]) => [`--${name}`, `${value}`]),
    ]);
    const url = `redis://${server.address}`;
    const client = createClient({ url, RESP: 2, commandOptions: { timeout: 0 } });
    return new TestRedis(server, await client.on("error", () => {}).connect());
  }

  run<T = string>(...args: (string | Buffer)[]): Promise<T> {
    return this.client.sendCommand<T>(args);
  }

  /** Adds entries with the one field `data`, and returns their ids. */
  add(stream: string, payloads: readonly string[]): Promise<string[]> {
    return Promise.all(payloads.map((it) => this.run("XADD", stream, "*", "data", it)));
  }

  /** Returns the names and values of each entry. */
  async readFields(stream: string): Promise<string[][]> {
    const entries = await this.run<[string, string[]][]>("XRANGE", stream, "-", "+");
    return entries.map(([, fields]) => fields);
  }

  /** Returns the first value of each entry. */
  async read(stream: string): Promise<string[]> {
    return (await this.readFields(stream)).map(([, value = ""]) => value);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.client.destroy();
    await this.server[Symbol.asyncDispose]();
  }
}
