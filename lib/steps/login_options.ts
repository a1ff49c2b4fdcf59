/** The options `username`, `password` and `tls`, which every client has. */
import * as z from "zod";
import { percentDecoded, splitUrl } from "../base/mod.ts";
import { TLS_OPTION, type TlsOption } from "./tls_option.ts";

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
  readonly tls: typeof TLS_OPTION;
};

const TEXT = z.string().min(1, { error: "must not be empty" }).optional();

export const LOGIN_OPTIONS: LoginShape = {
  username: TEXT.meta({ description: "User for the [login](README.md#logins)" }),
  password: TEXT.meta({ description: "Password of that user, as a reference" }),
  tls: TLS_OPTION,
};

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
