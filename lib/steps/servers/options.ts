/** The options that the clients of brokers and stores share, beside their login. */
import type { ConnectionOptions } from "node:tls";
import * as z from "zod";
import { toConnectionOptions } from "../../base/credentials/mod.ts";
import type { LoginOptions } from "../login_options.ts";
import { requiredTls } from "../tls_option.ts";

export const SINCE_OPTION = z.union([z.iso.datetime({ offset: true }), z.literal("latest")], {
  error: "must be latest, or a time such as 2026-12-17T10:00:00Z",
}).optional().meta({
  description: "Time at which the first run starts, or `latest`; the stream's start by default",
});

/** Returns undefined if neither the option nor the URL asks for TLS. */
export function tlsOf({ tls }: LoginOptions, isInUrl: boolean): ConnectionOptions | undefined {
  const required = requiredTls(tls || isInUrl);
  return required && toConnectionOptions(required);
}
