import type { IncomingHttpHeaders } from "node:http";
import { contentSecurityPolicy } from "./browser_requests.ts";

export type PageFile = {
  readonly type: string;
  readonly bytes: Uint8Array;
  readonly gzip: Uint8Array;
  /** Changes with the content. */
  readonly etag: string;
};

/** Files of the web page. */
export interface PageSource {
  /** Undefined if the page has no such path. */
  find(path: string): PageFile | undefined;
  /** The same for a path of the manual. */
  findInManual(path: string, parameters: URLSearchParams): Promise<PageFile | undefined>;
}

export function isManualPath(path: string): boolean {
  return path === "/manual" || path.startsWith("/manual/");
}

type PageResponse = {
  readonly status: number;
  readonly type: string;
  readonly body: string | Uint8Array;
  readonly headers: Readonly<Record<string, string>>;
};

export function isDocument({ type }: Pick<PageFile, "type">): boolean {
  return type.startsWith("text/html");
}

/**
 * The document, which may load the icons of the other nodes: this is how the page finds out which of them
 * respond. Browsers don't keep it, since its headers change with the cluster.
 */
export function serveDocument(
  file: PageFile,
  request: IncomingHttpHeaders,
  nodeUrls: readonly string[],
): PageResponse {
  const icons = nodeUrls.map((url) => `${url}/icon.svg`);
  return respond(file, request, {
    "cache-control": "no-store",
    "content-security-policy": contentSecurityPolicy(icons),
  });
}

/** Browsers keep the files, and ask whether they have changed. */
export function serveFile(file: PageFile, request: IncomingHttpHeaders): PageResponse {
  const { type, etag } = file;
  const headers = {
    "cache-control": "no-cache",
    etag,
    ...(type.startsWith("image/") && { "cross-origin-resource-policy": "cross-origin" }),
  };
  if (request["if-none-match"] !== etag) return respond(file, request, headers);
  return { status: 304, type, body: "", headers: { ...headers, ...VARY } };
}

const VARY = { vary: "accept-encoding" };

function respond(
  { type, bytes, gzip }: PageFile,
  request: IncomingHttpHeaders,
  ownHeaders: Readonly<Record<string, string>>,
): PageResponse {
  const headers = { ...ownHeaders, ...VARY };
  const acceptsGzip = /\bgzip\b/.test(String(request["accept-encoding"] ?? ""));
  return acceptsGzip
    ? { status: 200, type, body: gzip, headers: { ...headers, "content-encoding": "gzip" } }
    : { status: 200, type, body: bytes, headers };
}
