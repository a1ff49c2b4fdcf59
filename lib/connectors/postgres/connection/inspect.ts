import type { ServerOptions } from "../../../steps/login_options.ts";
import type { StepContext } from "../../../steps/step.ts";
import { withTimeLimit } from "../../../steps/time_limit.ts";
import { connect, destroy } from "./connect.ts";
import { parseUrl } from "./url.ts";

/** Logs in and disconnects. Throws what a running step would throw. */
export async function inspectConnection(
  server: ServerOptions,
  context: StepContext,
  signal: AbortSignal,
): Promise<void> {
  const target = parseUrl(server.url, context.env, server);
  const { client, name } = await connect(target, context, signal);
  await withTimeLimit(context, { waitsFor: name, signal }, () => client.end())
    .finally(() => destroy(client));
}
