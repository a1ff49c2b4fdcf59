/** `mysql://user:password@host:3306/database`, with the parameters of the `mysql` client. */
import { foldParameter as fold, splitUrl } from "../../../base/mod.ts";
import { PermanentError } from "../../../steps/step.ts";
import type { ClientTls } from "../../../base/credentials/mod.ts";
import type { LoginOptions } from "../../../steps/login_options.ts";
import { requiredTls } from "../../../steps/tls_option.ts";

const SSL_MODES = ["disabled", "preferred", "required", "verify_ca", "verify_identity"] as const;
const PARAMETERS = [
  ...["ssl-mode", "ssl-ca", "ssl-cert", "ssl-key", "get-server-public-key"],
  ...["socket", "user", "password", "connect-timeout"],
];
const ADDRESS = /^(?:\[([\da-f:.]+)\]|([^:[\]]*))(?::(\d{1,5}))?$/i;

export type SslMode = typeof SSL_MODES[number];

export type Address = { readonly host: string; readonly port: number };

export type Target = {
  readonly addresses: readonly Address[];
  readonly database: string | undefined;
  /** Undefined if neither the URL nor the options state one. The address then decides. */
  readonly sslMode: SslMode | undefined;
  /** The option `tls`, if it is set. */
  readonly tls: ClientTls | undefined;
  /** With `user` and `password`. */
  readonly parameters: ReadonlyMap<string, string>;
};

export const URL_DETAILS: string =
  `The URL is \`mysql://user:password@host:3306/database\`, also for MariaDB. Of several hosts, separated by commas, the first
writable one is used. Its parameters are those of the \`mysql\` client: \`ssl-mode\`,
\`ssl-ca\`, \`ssl-cert\`, \`ssl-key\`, \`socket\`, \`connect-timeout\`, and \`get-server-public-key=true\` to log in to MySQL
without TLS. Without \`ssl-mode\`, \`ssl-ca\` means \`verify_ca\`;
without both, [the address decides](../security.md#without-a-stated-mode).`;

/** The options of `login` replace their parts of the URL. Errors contain no part of the password. */
export function parseUrl(url: string, login: LoginOptions = {}): Target {
  const { user, password, hosts, path: database, query } = splitUrl(url);
  if (database.includes("@")) throw invalid("write / and ? in a password as %2F and %3F");
  const parameters = new Map<string, string>();
  if (user) parameters.set("user", decode(user));
  if (password) parameters.set("password", decode(password));
  for (const pair of query.split("&").filter(Boolean)) {
    const [, written = "", value = ""] = /^([^=]*)=?(.*)$/s.exec(pair) ?? [];
    const name = PARAMETERS.find((it) => fold(it) === fold(written));
    if (name === undefined) {
      const shown = /^[\w-]+$/.test(written) && !query.includes("@") ? ` ${written}` : "";
      throw invalid(`the parameter${shown} is not supported; use ${PARAMETERS.join(", ")}`);
    }
    parameters.set(name, decode(value));
  }
  if (login.username !== undefined) parameters.set("user", login.username);
  if (login.password !== undefined) parameters.set("password", login.password);
  const tls = requiredTls(login.tls);
  const sslMode = readSslMode(parameters);
  if (!parameters.has("user")) {
    throw invalid("it has no user; write mysql://user@host/database, or set username");
  }
  return {
    addresses: hosts.split(",").map(parseAddress),
    database: database ? decode(database) : undefined,
    sslMode: tls === undefined ? sslMode : tls.insecure ? "required" : "verify_identity",
    tls,
    parameters,
  };
}

function readSslMode(parameters: ReadonlyMap<string, string>): SslMode | undefined {
  const written = parameters.get("ssl-mode");
  if (written === undefined) return parameters.has("ssl-ca") ? "verify_ca" : undefined;
  const mode = SSL_MODES.find((it) => fold(it) === fold(written));
  if (mode === undefined) throw invalid(`ssl-mode must be one of ${SSL_MODES.join(", ")}`);
  return mode;
}

function parseAddress(text: string): Address {
  const [all, ip, name, port = "3306"] = ADDRESS.exec(text) ?? [];
  if (all === undefined || Number(port) > 65_535) throw invalid("a host must be name or name:port");
  return { host: ip ?? (name || "localhost"), port: Number(port) };
}

function decode(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    throw invalid("a % starts no escape; write it as %25");
  }
}

function invalid(problem: string): PermanentError {
  return new PermanentError(`the URL is not valid: ${problem}`);
}
