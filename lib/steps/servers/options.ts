/** The options with which a step connects to a server that has a URL and a login. */
import type { ConnectionOptions } from "node:tls";
import * as z from "zod";
import { toConnectionOptions } from "../../base/credentials/mod.ts";
import { percentDecoded, splitUrl } from "../../base/mod.ts";
import { TLS_FIELDS, toClientTls } from "../tls_option.ts";

export const LOGIN_OPTIONS = {
  username: z.string().min(1).optional().meta({ description: "Replaces the user in `url`" }),
  password: z.string().min(1).optional().meta({ description: "Replaces the password in `url`" }),
  tls: z.union([z.boolean(), TLS_FIELDS], {
    error: "must be true, or a map with ca, cert and key",
  }).optional().meta({
    description:
      "`true` for TLS, or [`ca`, `cert`, `key`, `serverName` and `insecure`](../security.md#tls-of-steps)",
  }),
};

export const LOGIN_SECRETS = /^(password|tls\.key)$/;

export const SINCE_OPTION = z.union([z.iso.datetime({ offset: true }), z.literal("latest")], {
  error: "must be latest, or a time such as 2026-12-17T10:00:00Z",
}).optional().meta({
  description: "Time at which the first run starts, or `latest`; the stream's start by default",
});

export type ServerOptions = z.output<z.ZodObject<typeof LOGIN_OPTIONS>> & { readonly url: string };

/** A part that is not set is empty. */
export type Login = { readonly username: string; readonly password: string };

export function loginOf({ url, username, password }: ServerOptions): Login {
  const parts = splitUrl(url);
  return {
    username: username ?? percentDecoded(parts.user),
    password: password ?? percentDecoded(parts.password),
  };
}

/** Returns undefined if neither the option nor the URL asks for TLS. */
export function tlsOf({ tls }: ServerOptions, isInUrl: boolean): ConnectionOptions | undefined {
  if (typeof tls === "object") return toConnectionOptions(toClientTls(tls, "tls"));
  return tls || isInUrl ? toConnectionOptions({}) : undefined;
}
