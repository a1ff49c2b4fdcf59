/** The URLs of Redis, with the parameters that vendors print for other clients. */
import { splitUrl } from "../../base/mod.ts";

const FORM = "must be a URL such as redis://cache:6379 or rediss://cache:6379/0";
/** These concern only how another client talks to the server. */
const WITHOUT_EFFECT = /^(protocol=[23]|decode_responses=(true|false))$/i;
/** `rediss:` always verifies the certificate. */
const VERIFIES = /^(ssl_cert_reqs=(cert_)?required|ssl_check_hostname=true)$/i;

const REMEDIES: ReadonlyMap<string, string> = new Map([
  ["ssl_cert_reqs", "remove it, and use rediss:// with tls.ca or tls.insecure"],
  ["ssl_check_hostname", "remove it, and use rediss:// with tls.serverName"],
  ["ssl_ca_certs", "set tls.ca instead"],
  ["ssl", "use rediss:// for TLS instead"],
  ["db", "write the number as the path, as in redis://cache:6379/1"],
  ["username", "set username instead"],
  ["password", "set password instead"],
]);

/** The error has no value of the URL, which can be a secret. */
export function findUrlError(url: string): string | undefined {
  const { hosts, path, query } = splitUrl(url);
  const isValid = /^rediss?:\/\//.test(url) && /^\d*$/.test(path) && !hosts.includes(",") &&
    URL.canParse(`http://${hosts}`);
  if (!isValid) return FORM;
  const refused = query.split("&").find((it) =>
    it !== "" && !WITHOUT_EFFECT.test(it) && !(url.startsWith("rediss:") && VERIFIES.test(it))
  );
  if (refused === undefined) return undefined;
  // With a later `@`, the `?` is part of a password.
  const name = query.includes("@") ? undefined : /^(\w+)=/.exec(refused)?.[1];
  if (name === undefined) return FORM;
  return `has an unsupported parameter ${name}; ${REMEDIES.get(name) ?? "remove it"}`;
}
