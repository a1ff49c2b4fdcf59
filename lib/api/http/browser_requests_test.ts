import assert from "node:assert/strict";
import { isKnownHost, isSameOrigin } from "./browser_requests.ts";

Deno.test("a request that another website has caused is not of the same origin", () => {
  const host = "conveyor:9090";
  for (
    const [headers, expected] of [
      [{ host }, true],
      [{ host, "sec-fetch-site": "same-origin" }, true],
      [{ host, "sec-fetch-site": "none" }, true],
      [{ host, "sec-fetch-site": "cross-site" }, false],
      [{ host, "sec-fetch-site": "same-site" }, false],
      [{ host, "sec-fetch-site": "cross-site", origin: "https://conveyor:9090" }, false],
      [{ host, origin: "https://conveyor:9090" }, true],
      [{ host, origin: "https://conveyor:9091" }, false],
      [{ host, origin: "https://evil.example" }, false],
      [{ host, origin: "null" }, false],
      [{ origin: "https://evil.example" }, false],
    ] as const
  ) {
    assert.equal(isSameOrigin(headers), expected, JSON.stringify(headers));
  }
});

Deno.test("a host name has to be configured, unless it means this machine", () => {
  const names = ["etl.example.com"];
  for (
    const host of [
      "127.0.0.1:9090",
      "localhost:9090",
      "LOCALHOST",
      "[::1]:9090",
      "a.localhost",
      "ETL.example.com:9090",
    ]
  ) {
    assert.ok(isKnownHost({ host }, names), host);
  }
  for (
    const host of ["evil.example:9090", "localhost.evil.example", "127.0.0.1.evil.example", ""]
  ) {
    assert.ok(!isKnownHost({ host }, names), host);
  }
  assert.ok(!isKnownHost({}, names));
});
