/** Decides which parameters of a URL are accepted. None may weaken the acks, or read files and credentials of the node. */
import { percentDecoded, splitUrl } from "../../base/mod.ts";

type Parameter = {
  /** In lower case, since the driver ignores the case. */
  readonly name: string;
  readonly value: string;
  /** The parameter as the URL has it. */
  readonly text: string;
};

const WITH_ANY_VALUE = toLowerCaseSet(`
  appName authSource connectTimeoutMS directConnection heartbeatFrequencyMS loadBalanced localThresholdMS
  maxConnecting maxIdleTimeMS maxPoolSize minPoolSize replicaSet retryReads retryWrites serverMonitoringMode
  serverSelectionTimeoutMS socketTimeoutMS srvMaxHosts srvServiceName ssl tls waitQueueTimeoutMS
  wtimeoutMS zlibCompressionLevel`);

const ALLOWED_VALUES: ReadonlyMap<string, readonly string[]> = new Map([
  ["w", ["majority"]],
  ["journal", ["true"]],
  ["authmechanism", ["DEFAULT", "SCRAM-SHA-1", "SCRAM-SHA-256", "PLAIN", "MONGODB-X509"]],
  // The other compressors are native modules, which the program does not have.
  ["compressors", ["zlib", "none"]],
]);

/** The sink reads only to check its writes, so it must ask the primary. It has its own time limit and type for a UUID. */
const IGNORED = toLowerCaseSet(
  "maxStalenessSeconds readConcernLevel readPreference readPreferenceTags timeoutMS uuidRepresentation",
);

/** DocumentDB prints one of these. The option `tls.ca` replaces it, so the driver reads no file. */
const CA_FILES = toLowerCaseSet("tlsCAFile ssl_ca_certs");

/** Returns an error for each refused parameter. It never has the value, which can be a secret. */
export function findRefusedParameters(url: string, hasCa: boolean): string[] {
  return parametersOf(url).flatMap((parameter) => {
    const problem = findProblem(parameter, hasCa);
    return problem === undefined ? [] : `has the parameter ${nameOf(parameter)}, ${problem}`;
  });
}

export function findParameter(url: string, name: string): string | undefined {
  const value = parametersOf(url).find((it) => it.name === name.toLowerCase())?.value;
  return value && percentDecoded(value);
}

/** Returns the query for the driver, with each of `defaults` that the URL does not set. */
export function toDriverQuery(url: string, defaults: Readonly<Record<string, number>>): string {
  const kept = parametersOf(url).filter(({ name }) => !IGNORED.has(name) && !CA_FILES.has(name));
  const added = Object.entries(defaults)
    .filter(([name]) => !kept.some((it) => it.name === name.toLowerCase()))
    .map(([name, value]) => `${name}=${value}`);
  // Cosmos DB prints `appName=@name@`, and the driver would take that `@` for the end of a login.
  return [...kept.map(({ text }) => text.replaceAll("@", "%40")), ...added].join("&");
}

function findProblem({ name, value }: Parameter, hasCa: boolean): string | undefined {
  if (IGNORED.has(name)) return undefined;
  if (WITH_ANY_VALUE.has(name)) return value === "" ? "which needs a value" : undefined;
  if (CA_FILES.has(name)) {
    return hasCa ? undefined : "whose file is not read; set tls: { ca: { file: PATH } }";
  }
  const allowed = ALLOWED_VALUES.get(name);
  if (allowed === undefined) {
    const remedy = /^(tls|ssl)/.test(name) ? "use the option tls instead" : "remove it";
    return `which is not supported; ${remedy}`;
  }
  const isAllowed = allowed.some((it) => it.toLowerCase() === value.toLowerCase());
  return isAllowed ? undefined : `which must be ${allowed.join(" or ")}; change or remove it`;
}

function parametersOf(url: string): Parameter[] {
  return splitUrl(url).query.split("&").filter((text) => text !== "").map((text) => {
    const [name = "", ...value] = text.split("=");
    return { name: name.toLowerCase(), value: value.join("="), text };
  });
}

function nameOf({ text }: Parameter): string {
  return text.replace(/=.*/s, "");
}

function toLowerCaseSet(names: string): ReadonlySet<string> {
  return new Set(names.trim().toLowerCase().split(/\s+/));
}
