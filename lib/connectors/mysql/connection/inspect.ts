import type { ServerOptions } from "../../../steps/login_options.ts";
import { connect, type Context } from "./connect.ts";
import { parseUrl } from "./url.ts";

/** Logs in and disconnects. Throws what a running step would throw. */
export async function inspectConnection(
  server: ServerOptions,
  context: Context,
  signal: AbortSignal,
): Promise<void> {
  using _link = await connect(parseUrl(server.url, server), context, signal);
}
