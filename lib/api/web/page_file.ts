import { createHash } from "node:crypto";
import { gzipSync } from "node:zlib";

export const HTML = "text/html; charset=utf-8";

export type PageFile = {
  readonly type: string;
  readonly bytes: Uint8Array;
  readonly gzip: Uint8Array;
  /** Changes with the content. */
  readonly etag: string;
};

export function toPageFile(type: string, bytes: Uint8Array): PageFile {
  const hash = createHash("sha256").update(bytes).digest("base64url").slice(0, 16);
  return { type, bytes, gzip: gzipSync(bytes), etag: `"${hash}"` };
}
