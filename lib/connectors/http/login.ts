/** Basic authentication (RFC 7617), with the options `username` and `password` or the login of the URL. */
import { Buffer } from "node:buffer";
import type { ServerOptions } from "../../steps/login_options.ts";
import type { Finding, Written } from "../../steps/step.ts";

/** Returns the header for the login; none without one. Each option replaces its part of the URL. */
export function loginHeader({ url, username, password }: ServerOptions): Record<string, string> {
  const inUrl = new URL(url);
  const pair = `${toBytes(username, inUrl.username)}:${toBytes(password, inUrl.password)}`;
  return pair === ":" ? {} : { authorization: `Basic ${btoa(pair)}` };
}

/** Returns one character per byte. The escapes of a URL need not be UTF-8. */
function toBytes(option: string | undefined, inUrl: string): string {
  if (option !== undefined) return Buffer.from(option).toString("latin1");
  return inUrl.replaceAll(/%([\da-f]{2})/gi, (_, hex) => String.fromCharCode(parseInt(hex, 16)));
}

export function checkLogin({ username, password, headers, oauth2 }: Written): Finding[] {
  if (username === undefined && password === undefined) return [];
  const path = username === undefined ? "password" : "username";
  const refuse = (message: string): Finding[] => [{ severity: "error", path, message }];
  if (oauth2 !== undefined) return refuse("cannot be combined with oauth2; remove one");
  if (Object.keys(Object(headers)).some((name) => /^authorization$/i.test(name))) {
    return refuse("cannot be combined with the header Authorization; remove one");
  }
  if (typeof username !== "string" || !username.includes(":")) return [];
  return refuse("has a colon, which ends the name in HTTP; put the password into password");
}

/** `fetch` would send these as credentials. */
export function withoutUser(url: URL | string): URL {
  return Object.assign(new URL(url), { username: "", password: "", hash: "" });
}
