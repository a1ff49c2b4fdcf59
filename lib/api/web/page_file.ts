import { createHash } from "node:crypto";
import { gzipSync } from "node:zlib";
import type { PageFile } from "../http/mod.ts";

export const HTML = "text/html; charset=utf-8";

export function toPageFile(type: string, bytes: Uint8Array): PageFile {
  const hash = createHash("sha256").update(bytes).digest("base64url").slice(0, 16);
  return { type, bytes, gzip: gzipSync(bytes), etag: `"${hash}"` };
}
