import type { ConnectionOptions } from "node:tls";
import {
  type Db,
  MongoClient,
  type MongoClientOptions,
  MongoError,
  MongoParseError,
} from "mongodb";
import { toConnectionOptions } from "../../base/credentials/mod.ts";
import { splitUrl, STEP_LIMITS } from "../../base/mod.ts";
import { tlsOf } from "../../steps/servers/options.ts";
import { ServerLink } from "../../steps/servers/server_link.ts";
import type { WaitContext } from "../../steps/time_limit.ts";
import { loginOf } from "../../steps/login_options.ts";
import type { Options } from "./options.ts";
import { PlainTextGuard } from "./plain_text_guard.ts";
import { findParameter, toDriverQuery } from "./url_parameters.ts";

/** Gets an error while no server answers. The driver would name it only after its wait for a primary. */
type OnChange = (error: Error | undefined) => void;

export const CODES = {
  unauthorized: 13,
  wrongLogin: 18,
  noCollection: 26,
  invalidOptions: 72,
  invalidName: 73,
  view: 166,
  duplicateKey: 11_000,
} as const;

/** An election takes about 12 s. The driver repeats a write at the new primary only while it still waits. */
const SELECTION_MS = 25_000;

export function codeOf(error: unknown): number | undefined {
  return error instanceof MongoError && typeof error.code === "number" ? error.code : undefined;
}

export function linkTo(options: Options, context: WaitContext): ServerLink<Db> {
  let isReachable = true;
  return new ServerLink({
    name: nameOf(options),
    connect: (closed) => open(options, closed, (error) => isReachable = error === undefined),
    isOpen: () => isReachable,
    findRemedy(error) {
      if (codeOf(error) === CODES.wrongLogin) return "check username, password and authSource";
      return error instanceof MongoParseError ? "correct url" : undefined;
    },
  }, context);
}

/** Logs in and disconnects. Throws what a running step would throw. */
export async function inspectConnection(
  options: Options,
  context: WaitContext,
  signal: AbortSignal,
): Promise<void> {
  const link = linkTo(options, context);
  await link.call(signal, () => Promise.resolve()).finally(() => link.close());
}

function nameOf({ url }: Options): string {
  return `MongoDB at ${splitUrl(url).hosts}`;
}

/** Without a stated mode, a server that may not get plain text is tried with verified TLS. */
async function open(options: Options, closed: AbortSignal, onChange: OnChange): Promise<Db> {
  const { url } = options;
  const inUrl = findParameter(url, "tls") ?? findParameter(url, "ssl");
  const tls = tlsOf(
    options,
    inUrl === undefined ? url.startsWith("mongodb+srv:") : inUrl === "true",
  );
  if (tls !== undefined) return await openWith(options, withTls(tls), closed, onChange);
  if (inUrl !== undefined) return await openWith(options, {}, closed, onChange);
  const guard = new PlainTextGuard(findParameter(url, "authMechanism")?.toUpperCase() === "PLAIN");
  const givenUp = new AbortController();
  try {
    const signal = AbortSignal.any([closed, givenUp.signal]);
    return await openWith(options, guard.clientOptions, signal, onChange);
  } catch (error) {
    givenUp.abort();
    if (guard.reason === undefined || closed.aborted) throw error;
  }
  return await openWith(options, withTls(toConnectionOptions({})), closed, onChange)
    .catch((error) => Promise.reject(guard.explainTlsError(error, nameOf(options))));
}

function withTls(tls: ConnectionOptions): MongoClientOptions {
  return { ...tls as MongoClientOptions, tls: true };
}

async function openWith(
  options: Options,
  transport: MongoClientOptions,
  closed: AbortSignal,
  onChange: OnChange,
): Promise<Db> {
  const { hosts, path } = splitUrl(options.url);
  const [scheme] = options.url.split(":");
  const login = loginOf(options);
  const driverQuery = toDriverQuery(options.url, {
    connectTimeoutMS: STEP_LIMITS.connectTimeoutMs,
    serverSelectionTimeoutMS: SELECTION_MS,
  });
  const client = new MongoClient(`${scheme}://${hosts}/${path}?${driverQuery}`, {
    ...login.username !== "" && { auth: login },
    ...transport,
    writeConcern: { w: "majority" },
    // Each insert has its `_id`. The driver does not see that in a Map, and would generate one in vain.
    forceServerObjectId: true,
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
  return client.db(options.database);
}
