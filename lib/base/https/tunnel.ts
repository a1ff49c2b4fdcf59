/** Connections through the proxy of `HTTPS_PROXY`. */
import { Buffer } from "node:buffer";
import { on } from "node:events";
import type { Duplex } from "node:stream";
import { bypassesProxy } from "../credentials/mod.ts";
import { percentDecoded } from "../mod.ts";

/** In the order in which `fetch` reads them. */
const PROXY_VARIABLES: readonly string[] = ["HTTPS_PROXY", "https_proxy", "ALL_PROXY", "all_proxy"];
const MAX_HEAD_LENGTH = 16_384;

/** Throws for a proxy that does not speak HTTP. */
export function findProxy(
  host: string,
  port: number,
  env: Readonly<Record<string, string | undefined>>,
): URL | undefined {
  const variable = PROXY_VARIABLES.find((name) => env[name]);
  if (variable === undefined || bypassesProxy(host, port, env)) return undefined;
  const value = env[variable] ?? "";
  const url = URL.parse(value.includes("://") ? value : `http://${value}`);
  if (url !== null && /^https?:$/.test(url.protocol)) return url;
  throw new Error(
    `${variable} must be an http or https proxy for the option tls; ` +
      "change it, or add the host to NO_PROXY",
  );
}

/** Turns a connection to the proxy into one to the server (RFC 9110, 9.3.6). */
export async function openTunnel(
  socket: Duplex,
  proxy: URL,
  { host, port }: { readonly host: string; readonly port: number },
  signal: AbortSignal,
): Promise<void> {
  const target = `${host.includes(":") ? `[${host}]` : host}:${port}`;
  const lines = [`CONNECT ${target} HTTP/1.1`, `Host: ${target}`];
  const login = basicLoginOf(proxy);
  if (login !== undefined) lines.push(`Proxy-Authorization: ${login}`);
  socket.write(`${lines.join("\r\n")}\r\n\r\n`);
  let head = "";
  for await (const [bytes] of on(socket, "data", { signal, close: ["close"] })) {
    head += bytes;
    if (head.includes("\r\n\r\n") || head.length > MAX_HEAD_LENGTH) break;
  }
  const [, status = "no status"] = /^HTTP\/1\.[01] (\d{3})/.exec(head) ?? [];
  if (status.startsWith("2")) return;
  throw new Error(
    `the proxy ${proxy.host} responded with ${status}; check its login, or add the host to NO_PROXY`,
  );
}

export function basicLoginOf({ username, password }: URL): string | undefined {
  if (username === "" && password === "") return undefined;
  const pair = `${percentDecoded(username)}:${percentDecoded(password)}`;
  return `Basic ${Buffer.from(pair).toString("base64")}`;
}

/** Returns the host without the brackets of an IPv6 address. */
export function addressOf(url: URL): { readonly host: string; readonly port: number } {
  const port = Number(url.port || (url.protocol === "https:" ? 443 : 80));
  return { host: url.hostname.replace(/^\[|\]$/g, ""), port };
}
