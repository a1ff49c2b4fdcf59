import { freeAddress } from "../../../scripts/ports.ts";
import { NO_FAULT, TcpProxy } from "../network/tcp_proxy.ts";
import { until } from "../until.ts";

/** Returns the program and its arguments. */
type CommandOf = (port: number, folder: string) => readonly string[];

export function freePort(): number {
  return Number(freeAddress().split(":")[1]);
}

export function connectWhenOpen(port: number): Promise<Deno.TcpConn> {
  const connect = () => Deno.connect({ hostname: "127.0.0.1", port }).catch(() => undefined);
  return until(`port ${port} is open`, connect);
}

/** A server with a free port and a folder for its data. */
export class ServerProcess {
  readonly port: number = freePort();
  readonly address: string = `127.0.0.1:${this.port}`;
  #child: Deno.ChildProcess | undefined;

  private constructor(readonly folder: string, private readonly commandOf: CommandOf) {}

  static async start(commandOf: CommandOf): Promise<ServerProcess> {
    const folder = await Deno.makeTempDir({ prefix: "conveyor-server-" });
    const server = new ServerProcess(folder, commandOf);
    await server.start();
    return server;
  }

  async start(): Promise<void> {
    const [program = "", ...args] = this.commandOf(this.port, this.folder);
    this.#child = new Deno.Command(program, { args, stdout: "null", stderr: "null" }).spawn();
    (await connectWhenOpen(this.port)).close();
  }

  async stop(signal: Deno.Signal = "SIGKILL"): Promise<void> {
    const child = this.#child;
    this.#child = undefined;
    child?.kill(signal);
    await child?.status;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
    await Deno.remove(this.folder, { recursive: true });
  }
}

/** A way to a server. Each fault returns the function that ends it. */
export type FaultyRoute = {
  readonly address: string;
  readonly outage: () => Promise<() => Promise<unknown>>;
  readonly hang: () => Promise<() => Promise<unknown>>;
  readonly close: () => Promise<void>;
};

export async function routeTo({ port }: ServerProcess): Promise<FaultyRoute> {
  const at = { host: "127.0.0.1", port: freePort() };
  let proxy = await TcpProxy.listen(at, { ...at, port });
  return {
    address: `${at.host}:${at.port}`,
    async outage() {
      await proxy.close();
      return async () => proxy = await TcpProxy.listen(at, { ...at, port });
    },
    hang() {
      proxy.setFaults(() => ({ ...NO_FAULT, stalled: true }));
      return Promise.resolve(() => Promise.resolve(proxy.setFaults(() => NO_FAULT)));
    },
    close: () => proxy.close(),
  };
}
