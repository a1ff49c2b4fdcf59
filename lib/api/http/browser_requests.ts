/** Protects browsers that are signed in, or that can reach an open node, from other websites. */
import type { IncomingHttpHeaders, IncomingMessage } from "node:http";
import { isIP } from "node:net";

type Headers = Pick<IncomingHttpHeaders, "host" | "origin"> & {
  readonly "sec-fetch-site"?: string | string[] | undefined;
};

/**
 * Whether a request that changes something may be carried out: false if another website has made a
 * browser send it. Programs send neither header; their token protects them.
 *
 * Source: the algorithm of Go's http.CrossOriginProtection.
 */
export function isSameOrigin(headers: Headers): boolean {
  const site = headers["sec-fetch-site"];
  if (site !== undefined) return site === "same-origin" || site === "none";
  const { origin, host } = headers;
  if (origin === undefined) return true;
  return URL.canParse(origin) && new URL(origin).host === host;
}

/**
 * Whether the host of a request is an IP address, localhost, or one of `hostnames`. Without this check
 * any website could use an open node through a name of its own that resolves to the node's address.
 */
export function isKnownHost({ host = "" }: Headers, hostnames: readonly string[]): boolean {
  const name = host.replace(/:\d*$/, "").replace(/^\[|\]$/g, "").toLowerCase();
  return name === "localhost" || name.endsWith(".localhost") || isIP(name) !== 0 ||
    hostnames.some((hostname) => hostname.toLowerCase() === name);
}

/**
 * Why the page and its API refuse the host that a request names; undefined if they do not. Other
 * websites have no certificate for their name and no valid token, but an open node takes any token.
 */
export function refuseHost(
  { headers, socket }: Pick<IncomingMessage, "headers" | "socket">,
  hostnames: readonly string[],
  checksTokens: boolean,
): string | undefined {
  const isProtected = (checksTokens && headers.authorization !== undefined) ||
    "encrypted" in socket;
  if (isProtected || isKnownHost(headers, hostnames)) return undefined;
  return `the host ${headers.host} is not a name of this node; use its IP address, or add the ` +
    "name to http.hostnames";
}

const CONTENT_SECURITY_POLICY = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self'",
  "img-src 'self'",
  "font-src 'self'",
  "connect-src 'self'",
  "form-action 'self'",
  "base-uri 'none'",
  "frame-ancestors 'none'",
].join("; ");

/** Headers of every page: it runs only its own scripts, and no other site can embed it. */
export const PAGE_HEADERS = {
  "content-security-policy": CONTENT_SECURITY_POLICY,
  "cross-origin-opener-policy": "same-origin",
  "cross-origin-resource-policy": "same-origin",
  "referrer-policy": "no-referrer",
  "x-content-type-options": "nosniff",
  "x-frame-options": "DENY",
} as const;
