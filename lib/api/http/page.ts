import type { IncomingHttpHeaders } from "node:http";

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

/** The script with which the page finds out which other nodes respond. */
export const PROBE_PATH = "/probe.js";

/**
 * The probe runs as a worker, which has a policy of its own: it may request the icons of the nodes that exist when
 * it starts. Browsers don't keep it, since its headers change with the cluster.
 */
export function serveProbe(
  file: PageFile,
  request: IncomingHttpHeaders,
  nodeUrls: readonly string[],
): PageResponse {
  const icons = nodeUrls.map((url) => `${url}/icon.svg`);
  return respond(file, request, {
    "cache-control": "no-store",
    "content-security-policy": `default-src 'none'; connect-src ${icons.join(" ")}`.trim(),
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
