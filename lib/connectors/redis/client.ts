import type { Buffer } from "node:buffer";
import { isIP } from "node:net";
import { ErrorReply, RedisClient, type TypeMapping } from "@redis/client";
import { splitUrl, STEP_LIMITS } from "../../base/mod.ts";
import { tlsOf } from "../../steps/servers/options.ts";
import { ServerLink } from "../../steps/servers/server_link.ts";
import type { WaitContext } from "../../steps/time_limit.ts";
import { loginOf, type ServerOptions } from "../../steps/login_options.ts";

export type Argument = string | Buffer;

/** The part of the library's client that the steps use. */
export type Client = {
  readonly isReady: boolean;
  sendCommand<T>(args: readonly Argument[], options?: { typeMapping: TypeMapping }): Promise<T>;
};

const PROTOCOL = { RESP: 2 } as const;
/** The library's own `createClient` builds a class with all commands for each new set of options, which takes 90 ms. */
const createClient = RedisClient.factory(PROTOCOL);

/** The remedies for lasting errors, by their first word. */
const REMEDIES: Readonly<Record<string, string>> = {
  NOAUTH: "set password",
  WRONGPASS: "check username and password",
  NOPERM: "allow that for the user",
  WRONGTYPE: "set stream to the key of a stream",
  MOVED: "Redis Cluster is not supported: set url to the server that has the stream",
};

export function linkTo(options: ServerOptions, context: WaitContext): ServerLink<Client> {
  return new ServerLink<Client>({
    name: `Redis at ${splitUrl(options.url).hosts}`,
    connect: (closed) => open(options, closed),
    isOpen: ({ isReady }) => isReady,
    findRemedy: (error) => REMEDIES[codeOf(error) ?? ""],
  }, context);
}

/** Returns undefined unless the error is an answer of the server. */
export function codeOf(error: unknown): string | undefined {
  return error instanceof ErrorReply ? error.message.split(" ")[0] : undefined;
}

async function open(options: ServerOptions, closed: AbortSignal): Promise<Client> {
  const { hosts, path } = splitUrl(options.url);
  const { hostname, port } = new URL(`redis://${hosts}`);
  const host = hostname.replace(/^\[|\]$/g, "");
  const { username, password } = loginOf(options);
  const tls = tlsOf(options, options.url.startsWith("rediss:"));
  const socket = {
    host,
    port: Number(port || 6379),
    connectTimeout: STEP_LIMITS.connectTimeoutMs,
    // After a silent reconnect, later entries would pass those that were lost.
    reconnectStrategy: false,
  } as const;
  const client = createClient({
    ...PROTOCOL,
    socket: tls === undefined
      ? socket
      : { ...isIP(host) === 0 && { servername: host }, ...tls, ...socket, tls: true },
    ...username !== "" && { username },
    ...password !== "" && { password },
    database: Number(path),
    disableClientInfo: true,
    disableOfflineQueue: true,
    // The link limits each call. The client would start a timer for each command.
    commandOptions: { timeout: 0 },
  });
  // The open commands fail with the same error.
  client.on("error", () => {});
  closed.addEventListener("abort", () => client.isOpen && client.destroy());
  return await client.connect();
}
