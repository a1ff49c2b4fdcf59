import assert from "node:assert/strict";
import { describeNoConnection, HttpClient } from "./http_client.ts";

Deno.test("a failed connection names the proxy that applies, without its login", () => {
  const env = { https_proxy: "http://ann:p@ss/@gate:3128/", NO_PROXY: "inner" };
  const urls = ["https://shop", "https://inner", "http://shop"];
  assert.deepEqual(urls.map((url) => describeNoConnection(new URL(url), env)), [
    "the proxy gate:3128 (https_proxy) gives no connection to shop",
    "inner does not answer",
    "shop does not answer",
  ]);
});

Deno.test("no request is sent in the clear beside settings for TLS", () => {
  const tls = { serverName: "shop" };
  assert.throws(() => new HttpClient({ tls, url: "http://shop" }), /tls has no effect/);
  assert.doesNotThrow(() => new HttpClient({ tls, url: "https://shop" }));
});

Deno.test("with tls, a redirect or next page with http: gets no request", async () => {
  let requestCount = 0;
  await using server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, () => {
    requestCount++;
    return new Response(null);
  });
  const next = new URL(`http://127.0.0.1:${server.addr.port}/`);
  const url = "https://127.0.0.1";
  for (const tls of [true, { serverName: "shop" }]) {
    await assert.rejects(new HttpClient({ url, tls }).fetch(next, {}), /tls requires TLS/);
  }
  assert.equal(requestCount, 0);
  await new HttpClient({ url }).fetch(next, {});
  assert.equal(requestCount, 1);
});
