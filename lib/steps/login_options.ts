/** The options `username`, `password` and `tls`, which every client has. */
import * as z from "zod";
import { percentDecoded, splitUrl } from "../base/mod.ts";
import { type TlsOption, tlsOption } from "./tls_option.ts";

/** The first feature version in which every client has these options. */
export const LOGINS_SINCE = 8;

export const LOGIN_SECRETS = /^(password|tls\.key)$/;

export type LoginOptions = {
  readonly username?: string | undefined;
  readonly password?: string | undefined;
  readonly tls?: TlsOption | undefined;
};

export type ServerOptions = LoginOptions & { readonly url: string };

type LoginShape = {
  readonly username: z.ZodOptional<z.ZodString>;
  readonly password: z.ZodOptional<z.ZodString>;
  readonly tls: ReturnType<typeof tlsOption>;
};

/** `since` is the feature version from which the step has them, if the step itself is older. */
export function loginOptions(since?: number): LoginShape {
  const text = z.string().min(1, { error: "must not be empty" }).optional();
  return {
    username: text.meta({ since, description: "User for the [login](README.md#logins)" }),
    password: text.meta({ since, description: "Password of that user, as a reference" }),
    tls: tlsOption({ since }),
  };
}

/** A part that is not set is empty. */
export type Login = { readonly username: string; readonly password: string };

/** Each option replaces its part of the URL. */
export function loginOf({ url, username, password }: ServerOptions): Login {
  const parts = splitUrl(url);
  return {
    username: username ?? percentDecoded(parts.user),
    password: password ?? percentDecoded(parts.password),
  };
}
