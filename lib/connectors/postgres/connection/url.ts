/** Connection URLs, read as libpq reads them. No error contains the password. */
import { splitUrl } from "../../../base/mod.ts";
import { PermanentError } from "../../../steps/step.ts";
import type { ClientTls } from "../../../base/credentials/mod.ts";
import type { LoginOptions } from "../../../steps/login_options.ts";
import { requiredTls } from "../../../steps/tls_option.ts";

const SSL_MODES = ["disable", "allow", "prefer", "require", "verify-ca", "verify-full"] as const;
const SESSION_KINDS = [
  "any",
  "read-write",
  "read-only",
  "primary",
  "standby",
  "prefer-standby",
] as const;

export type SslMode = typeof SSL_MODES[number];
export type SessionKind = typeof SESSION_KINDS[number];

/** `host` is a name, an address or the folder of a socket. `address` replaces its lookup. */
export type Server = { readonly host: string; readonly address: string; readonly port: number };

export type Target = {
  readonly servers: readonly Server[];
  /** The option `tls`, if it is set. */
  readonly tls: ClientTls | undefined;
  /** Undefined if neither the URL, the options nor `PGSSLMODE` state one. The address then decides. */
  readonly sslMode: SslMode | undefined;
  readonly sessionKind: SessionKind;
  /** Options of libpq, by their names. */
  readonly options: ReadonlyMap<string, string>;
  /** Other parameters are settings of the server, such as `search_path`. */
  readonly settings: ReadonlyMap<string, string>;
};

/** The supported options, each with the environment variable for its default. */
const OPTIONS = new Map([
  ["host", "PGHOST"],
  ["hostaddr", "PGHOSTADDR"],
  ["port", "PGPORT"],
  ["user", "PGUSER"],
  ["password", "PGPASSWORD"],
  ["dbname", "PGDATABASE"],
  ["options", "PGOPTIONS"],
  ["application_name", undefined],
  ["connect_timeout", "PGCONNECT_TIMEOUT"],
  ["target_session_attrs", "PGTARGETSESSIONATTRS"],
  ["channel_binding", "PGCHANNELBINDING"],
  ["gssencmode", undefined],
  ["sslmode", "PGSSLMODE"],
  ["sslrootcert", "PGSSLROOTCERT"],
  ["sslcert", "PGSSLCERT"],
  ["sslkey", "PGSSLKEY"],
  ["sslnegotiation", undefined],
  ["ssl_min_protocol_version", undefined],
]);

/** Parameters of a URL that only tune libpq, and have no effect here. */
const IGNORED = new Set(
  `keepalives keepalives_idle keepalives_interval keepalives_count tcp_user_timeout client_encoding
  fallback_application_name sslcompression sslsni sslcertmode ssl_max_protocol_version krbsrvname
  gsslib gssdelegation load_balance_hosts min_protocol_version max_protocol_version`.split(/\s+/),
);

const UNSUPPORTED =
  /^(service|passfile|sslpassword|sslcrl(dir)?|requirepeer|require_auth|replication|oauth_\w+)$/;

/** Throws PermanentError for a URL that libpq refuses or that needs what is not supported. */
export function parseUrl(
  url: string,
  env: (name: string) => string | undefined,
  login: LoginOptions = {},
): Target {
  const options = new Map<string, string>();
  const settings = new Map<string, string>();
  for (const [name, value] of readParts(url).map(translate)) {
    if (UNSUPPORTED.test(name)) throw invalid(`the parameter ${name} is not supported; remove it`);
    if (OPTIONS.has(name)) options.set(name, value);
    else if (!IGNORED.has(name)) settings.set(name, value);
  }
  if (login.username !== undefined) options.set("user", login.username);
  if (login.password !== undefined) options.set("password", login.password);
  const tls = requiredTls(login.tls);
  const zone = findZone(options.get("options") ?? "");
  const hasZone = settings.keys().some((name) => name.toLowerCase() === "timezone");
  if (zone !== undefined && !hasZone) settings.set("TimeZone", zone);
  for (const [name, variable] of OPTIONS) {
    const value = options.get(name) || (variable && env(variable));
    if (value) options.set(name, value);
    else options.delete(name);
  }
  choose(options, "gssencmode", ["disable", "prefer"]);
  choose(options, "channel_binding", ["disable", "prefer", "require"]);
  choose(options, "sslnegotiation", ["postgres", "direct"]);
  if (!/^-?\d+$/.test(options.get("connect_timeout") ?? "0")) {
    throw invalid("connect_timeout must be a number of seconds");
  }
  const sslMode = choose(options, "sslmode", SSL_MODES);
  return {
    servers: listServers(options),
    tls,
    sslMode: tls || options.get("sslrootcert") === "system" ? "verify-full" : sslMode,
    sessionKind: choose(options, "target_session_attrs", SESSION_KINDS) ?? "any",
    options,
    settings,
  };
}

export function isUnixSocket({ address }: Server): boolean {
  return address.startsWith("/");
}

/** Finds the time zone among the server's arguments. Each transaction sets a zone, which would otherwise replace it. */
function findZone(args: string): string | undefined {
  const last = [...args.matchAll(/(?:^|\s)(?:-c\s*|--)timezone=((?:\\.|[^\s\\])+)/gi)].at(-1);
  return last?.[1]?.replaceAll(/\\(.)/g, "$1");
}

type Parameter = readonly [name: string, value: string];

function readParts(url: string): Parameter[] {
  const { user, password, hosts: servers, path: database, query } = splitUrl(url);
  const addresses = servers.split(",").map((server) => {
    const [, ipv6, host, port = ""] = /^(?:\[(.+)\]|([^:[\]]*))(?::(.*))?$/.exec(server) ?? [];
    if ((ipv6 ?? host) !== undefined) return { host: ipv6 ?? host, port };
    throw invalid("a host is malformed; write an IPv6 address as [::1]:5432");
  });
  const parts: Parameter[] = [
    ["user", user],
    ["password", password],
    ["host", addresses.map(({ host }) => host).join()],
    ["port", addresses.map(({ port }) => port).join()],
    ["dbname", database],
    ...query.split("&").filter(Boolean).map(readParameter),
  ];
  return parts.map(([name, value]) => [name, decode(value, name)]);
}

function readParameter(text: string): Parameter {
  const at = text.indexOf("=");
  if (at < 1) throw invalid("a parameter has no value; write name=value, and & in a value as %26");
  return [decode(text.slice(0, at), "name of a parameter"), text.slice(at + 1)];
}

function decode(text: string, what: string): string {
  try {
    if (!text.includes("%00")) return decodeURIComponent(text);
  } catch {
    // Reported below.
  }
  throw invalid(`the ${what} has an invalid percent-encoding; write % as %25`);
}

/** Other spellings that libpq or earlier releases accept. */
function translate([name, value]: Parameter): Parameter {
  if (name === "database") return ["dbname", value];
  if (name === "requiressl") return ["sslmode", value === "1" ? "require" : "prefer"];
  // For libpq `ssl=true` is `require`, but stored pipelines rely on its check of the certificate.
  if (name === "ssl" || name === "sslmode") {
    return ["sslmode", value === "false" ? "disable" : value === "true" ? "verify-full" : value];
  }
  if (name === "options" && !value.includes(" ")) return [name, value.replaceAll("+", " ")];
  return [name, value];
}

function listServers(options: ReadonlyMap<string, string>): Server[] {
  const list = (name: string) => options.get(name)?.split(",") ?? [];
  const [hosts, addresses, ports] = [list("host"), list("hostaddr"), list("port")];
  const length = Math.max(1, hosts.length, addresses.length);
  if (ports.length > 1 && ports.length !== length) {
    throw invalid(`it has ${ports.length} ports for ${length} hosts; give one, or one for each`);
  }
  return Array.from({ length }, (_, i) => {
    const port = ports[ports.length === 1 ? 0 : i] || "5432";
    if (!/^\d+$/.test(port) || Number(port) < 1 || Number(port) > 65_535) {
      throw invalid("a port is not a number from 1 to 65535; write / in a password as %2F");
    }
    const host = hosts[i] || addresses[i] || "localhost";
    return { host, address: addresses[i] || host, port: Number(port) };
  });
}

function choose<Value extends string>(
  options: ReadonlyMap<string, string>,
  name: string,
  values: readonly Value[],
): Value | undefined {
  const written = options.get(name);
  const value = values.find((it) => it === written);
  if (written === undefined || value !== undefined) return value;
  throw invalid(`${name}=${written} is not supported; use one of ${values.join(", ")}`);
}

function invalid(message: string): PermanentError {
  return new PermanentError(`invalid PostgreSQL URL: ${message}`);
}
