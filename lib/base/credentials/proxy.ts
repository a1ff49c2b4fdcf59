/** Which gRPC connections use a proxy. grpc-js knows only the lower-case `no_proxy`. */
import { BlockList, isIP } from "node:net";

type Env = Readonly<Record<string, string | undefined>>;

/** In the order in which grpc-js reads them. */
const PROXY_VARIABLES = ["grpc_proxy", "https_proxy", "http_proxy"];

/** Whether `no_proxy` or `NO_PROXY` lists the host: by name, domain, address, CIDR range or `*`. */
export function bypassesProxy(host: string, port: number, env: Env): boolean {
  const name = host.replace(/^\[|\]$/g, "").toLowerCase();
  const entries = `${env.no_proxy ?? ""},${env.NO_PROXY ?? ""}`.toLowerCase().split(/[\s,]+/);
  return entries.some((entry) => {
    const withoutPort = isIP(entry) === 0 ? entry.replace(new RegExp(`:${port}$`), "") : entry;
    const domain = withoutPort.replace(/^\*?\.|^\[|\]$/g, "");
    if (domain === "*" || domain === name) return true;
    return isIP(name) === 0 ? domain !== "" && name.endsWith(`.${domain}`) : isInRange(name, entry);
  });
}

/** grpc-js gives no reason when a proxy fails. Leaves out the password in the proxy's URL. */
export function describeProxyFailure(env: Env): string | undefined {
  const variable = PROXY_VARIABLES.find((name) => env[name]);
  if (variable === undefined) return undefined;
  return `the proxy ${URL.parse(env[variable] ?? "")?.host} (${variable}) is unreachable or has ` +
    "refused the connection; to connect directly, add the host to NO_PROXY";
}

function isInRange(address: string, range: string): boolean {
  const [, network = "", bits] = /^(.+)\/(\d{1,3})$/.exec(range) ?? [];
  const version = isIP(address);
  if (isIP(network) !== version || Number(bits) > (version === 4 ? 32 : 128)) return false;
  const family = version === 4 ? "ipv4" : "ipv6";
  const list = new BlockList();
  list.addSubnet(network, Number(bits), family);
  return list.check(address, family);
}
