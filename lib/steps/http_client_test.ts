import assert from "node:assert/strict";
import { describeNoConnection } from "./http_client.ts";

Deno.test("a failed connection names the proxy that applies, without its login", () => {
  const env = { https_proxy: "http://ann:p@ss/@gate:3128/", NO_PROXY: "inner" };
  const urls = ["https://shop", "https://inner", "http://shop"];
  assert.deepEqual(urls.map((url) => describeNoConnection(new URL(url), env)), [
    "the proxy gate:3128 (https_proxy) gives no connection to shop",
    "inner does not answer",
    "shop does not answer",
  ]);
});
