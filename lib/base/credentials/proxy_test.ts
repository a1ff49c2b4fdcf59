import assert from "node:assert/strict";
import { bypassesProxy, describeProxyFailure } from "./proxy.ts";

Deno.test("both spellings of NO_PROXY exempt hosts", () => {
  for (
    const [list, host, expected] of [
      ["localhost, 127.0.0.1", "127.0.0.1", true],
      ["*", "a.test", true],
      [".svc", "mask.etl.svc", true],
      ["*.SVC", "mask.svc", true],
      ["a.test:80", "a.test", true],
      ["10.0.0.0/8", "10.1.2.3", true],
      ["::1", "[::1]", true],
      ["fd00::/8", "fd12::1", true],
      ["a.test:81", "a.test", false],
      ["a.test,", "data.test", false],
      ["10.0.0.0/8,11.0.0.0/99,1.2.3", "11.1.2.3", false],
      ["", "a.test", false],
    ] as const
  ) {
    for (const env of [{ no_proxy: list }, { NO_PROXY: list, no_proxy: "other" }]) {
      assert.equal(bypassesProxy(host, 80, env), expected, `${host} in ${list}`);
    }
  }
});

Deno.test("a failure names the proxy without its password", () => {
  const message = describeProxyFailure({ https_proxy: "http://me:secret@proxy.test:3128" });
  assert.match(message ?? "", /^the proxy proxy\.test:3128 \(https_proxy\) /);
});
