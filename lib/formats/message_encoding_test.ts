import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import * as zlib from "node:zlib";
import { STEP_LIMITS } from "../base/mod.ts";
import { unpackMessage } from "./message_encoding.ts";

const BODY = '{"n":2}';

function unpack(name: string, value: string, payload: Uint8Array): string {
  const content: Parameters<typeof unpackMessage>[0] = {
    payload,
    metadata: new Map([[name, value]]),
  };
  const result = unpackMessage(content);
  return result.error ??
    `${Buffer.from(result.payload)} ${[...result.metadata?.keys() ?? []]}`.trim();
}

Deno.test("a message that declares its compression is unpacked, and loses the declaration", () => {
  assert.equal(unpack("amqp.contentEncoding", "gzip", zlib.gzipSync(BODY)), BODY);
  assert.equal(unpack("amqp.contentEncoding", "gzip:UTF-8", zlib.gzipSync(BODY)), BODY);
  assert.equal(unpack("amqp.contentEncoding", "deflate", zlib.deflateSync(BODY)), BODY);
  assert.equal(unpack("Content-Encoding", "br", zlib.brotliCompressSync(BODY)), BODY);
  assert.equal(unpack("content-encoding", "zstd", zlib.zstdCompressSync(BODY)), BODY);
  assert.equal(unpack("compression", "application/x-gzip", zlib.deflateSync(BODY)), BODY);
  assert.equal(
    unpack("amqp.contentEncoding", "utf-8", Buffer.from(BODY)),
    `${BODY} amqp.contentEncoding`,
  );
});

Deno.test("a message that cannot be unpacked within the limit of a record is a dead letter", () => {
  const large = Buffer.alloc(STEP_LIMITS.sourceRecordBytes + 1);
  assert.match(unpack("content-encoding", "gzip", zlib.gzipSync(large)), /the limit of a record/);
  assert.match(
    unpack("content-encoding", "zstd", zlib.zstdCompressSync(large)),
    /the limit of a record/,
  );
  assert.match(
    unpack(
      "content-encoding",
      "br",
      zlib.brotliCompressSync(large, { params: { [zlib.constants.BROTLI_PARAM_QUALITY]: 1 } }),
    ),
    /the limit of a record/,
  );
  assert.match(unpack("content-encoding", "gzip", Buffer.from(BODY)), /cannot be unpacked/);
  assert.match(unpack("content-encoding", "lz4", Buffer.from(BODY)), /not supported/);
});
