import {
  type Db,
  MongoClient,
  type MongoClientOptions,
  MongoError,
  MongoParseError,
} from "mongodb";
import { splitUrl, STEP_LIMITS } from "../../base/mod.ts";
import { tlsOf } from "../../steps/servers/options.ts";
import { ServerLink } from "../../steps/servers/server_link.ts";
import type { WaitContext } from "../../steps/time_limit.ts";
import { loginOf, type ServerOptions } from "../../steps/login_options.ts";

export const CODES = {
  unauthorized: 13,
  wrongLogin: 18,
  noCollection: 26,
  invalidName: 73,
  view: 166,
} as const;

/** An election takes about 12 s. The driver repeats a write without a duplicate only while it still waits. */
const SELECTION_MS = 25_000;

export function codeOf(error: unknown): number | undefined {
  return error instanceof MongoError && typeof error.code === "number" ? error.code : undefined;
}

export function linkTo(options: ServerOptions, context: WaitContext): ServerLink<Db> {
  let isReachable = true;
  return new ServerLink({
    name: `MongoDB at ${splitUrl(options.url).hosts}`,
    connect: (closed) => open(options, closed, (error) => isReachable = error === undefined),
    isOpen: () => isReachable,
    findRemedy(error) {
      if (codeOf(error) === CODES.wrongLogin) return "check username, password and authSource";
      return error instanceof MongoParseError ? "correct url" : undefined;
    },
  }, context);
}

/** `onChange` gets an error while no server answers. The driver would name it only after its wait for a primary. */
async function open(
  options: ServerOptions,
  closed: AbortSignal,
  onChange: (error: Error | undefined) => void,
): Promise<Db> {
  const { hosts, path, query } = splitUrl(options.url);
  const [scheme] = options.url.split(":");
  const inUrl = /(?:^|&)(?:tls|ssl)=(\w+)/i.exec(query)?.[1];
  const tls = tlsOf(options, inUrl === undefined ? scheme === "mongodb+srv" : inUrl === "true");
  const login = loginOf(options);
  const client = new MongoClient(`${scheme}://${hosts}/${path}${query && `?${query}`}`, {
    ...login.username !== "" && { auth: login },
    ...tls && { ...tls as MongoClientOptions, tls: true },
    writeConcern: { w: "majority" },
    // The driver cannot add an `_id` to a Map.
    forceServerObjectId: true,
    connectTimeoutMS: STEP_LIMITS.connectTimeoutMs,
    serverSelectionTimeoutMS: SELECTION_MS,
  });
  closed.addEventListener("abort", () => void client.close().catch(() => {}));
  const unreachable = Promise.withResolvers<never>();
  client.on("topologyDescriptionChanged", ({ newDescription: { servers } }) => {
    if (closed.aborted) return;
    const errors = Array.from(servers.values(), ({ error }) => error ?? undefined);
    const error = errors.every(Boolean) ? errors[0] : undefined;
    onChange(error);
    if (error !== undefined) unreachable.reject(error);
  });
  await Promise.race([client.connect(), unreachable.promise]);
  return client.db();
}
