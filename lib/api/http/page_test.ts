import assert from "node:assert/strict";
import { serveFile, serveProbe } from "./page.ts";

const FILE = {
  type: "text/javascript",
  bytes: new Uint8Array(9),
  gzip: new Uint8Array(3),
  etag: '"1"',
};

Deno.test("a file of the page is compressed for browsers that accept it", () => {
  const plain = serveFile(FILE, {});
  assert.deepEqual([plain.status, plain.body], [200, FILE.bytes]);
  const compressed = serveFile(FILE, { "accept-encoding": "br, gzip" });
  assert.deepEqual([compressed.status, compressed.body], [200, FILE.gzip]);
  assert.equal(compressed.headers["content-encoding"], "gzip");
});

Deno.test("a browser that has the current file gets no body", () => {
  assert.equal(serveFile(FILE, { "if-none-match": '"0"' }).status, 200);
  const { status, body } = serveFile(FILE, { "if-none-match": '"1"' });
  assert.deepEqual([status, body], [304, ""]);
});

Deno.test("the probe may request only the icons of the other nodes", () => {
  const { headers } = serveProbe(FILE, {}, ["http://10.0.0.2:9090", "http://10.0.0.3:9090"]);
  const policy = headers["content-security-policy"] ?? "";
  const icons = "http://10.0.0.2:9090/icon.svg http://10.0.0.3:9090/icon.svg";
  assert.equal(policy, `default-src 'none'; connect-src ${icons}`);
});
