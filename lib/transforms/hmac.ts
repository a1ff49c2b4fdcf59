import { Buffer } from "node:buffer";
import { createHash, type Hash, hash } from "node:crypto";

const BLOCK_BYTES = 64;

/**
 * HMAC-SHA256 in hex (RFC 2104). In Deno, `createHmac` takes 20 µs per value, which is more than a
 * transform may cost.
 */
export function hmacSha256(secret: string): (value: string) => string {
  const bytes = Buffer.from(secret);
  const key = Buffer.alloc(BLOCK_BYTES);
  key.set(bytes.length > BLOCK_BYTES ? hash("sha256", bytes, "buffer") : bytes);
  const startHash = (pad: number): Hash =>
    createHash("sha256").update(key.map((byte) => byte ^ pad));
  const [inner, outer] = [startHash(0x36), startHash(0x5c)];
  return (value) => {
    const digest = inner.copy().update(value).digest("hex");
    return outer.copy().update(digest, "hex").digest("hex");
  };
}
