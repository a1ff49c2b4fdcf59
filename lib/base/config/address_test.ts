import assert from "node:assert/strict";
import { isUnspecified, parseAddress, publicHostOf } from "./address.ts";

Deno.test("names, IPv4 addresses and IPv6 addresses in brackets are valid", () => {
  assert.deepEqual(parseAddress("127.0.0.1:50051"), {
    host: "127.0.0.1",
    port: 50051,
    hostPort: "127.0.0.1:50051",
  });
  assert.deepEqual(parseAddress("[::1]:1"), { host: "::1", port: 1, hostPort: "[::1]:1" });
  assert.deepEqual(parseAddress("Node-1.Example.COM:65535"), {
    host: "node-1.example.com",
    port: 65535,
    hostPort: "node-1.example.com:65535",
  });
  for (
    const hostPort of ["localhost:0", "a_b:1", "router-0.router.default.svc:1", "example.com.:1"]
  ) {
    assert.ok(parseAddress(hostPort), hostPort);
  }
});

Deno.test("other addresses are invalid", () => {
  const invalid = [
    ...["", ":", ":1", "a", "a:", "a:x", "a:-1", "a:65536", "a:99999999", "a:1:2", "a :1", "a:1 "],
    ...["::1:1", "[::1]", "[::1]:", "[]:1", "[a]:1", "[127.0.0.1]:1", "[::g]:1", "[::1%eth0]:1"],
    ...["256.1.1.1:1", "1.2.3:1", "1.2.3.4.5:1", "12:1", "-a:1", "a-:1", "a..b:1", ".a:1"],
    ...["http://a:1", "a/b:1", "ä:1", "a\n:1", `${"a".repeat(64)}:1`, `${"a.".repeat(127)}a:1`],
  ];
  for (const hostPort of invalid) {
    assert.equal(parseAddress(hostPort), undefined, JSON.stringify(hostPort));
  }
});

Deno.test("the length of a host name is limited", () => {
  const name = (length: number) => "abcdefg.".repeat(32).slice(0, length - 1) + "z";
  assert.ok(parseAddress(`${name(253)}:1`));
  assert.equal(parseAddress(`${name(254)}:1`), undefined);
});

Deno.test("isUnspecified recognizes all notations of 0.0.0.0 and [::]", () => {
  const unspecified = (hostPort: string) => {
    const address = parseAddress(hostPort);
    return address !== undefined && isUnspecified(address);
  };
  for (const hostPort of ["0.0.0.0:1", "[::]:1", "[0:0:0:0:0:0:0:0]:1"]) {
    assert.ok(unspecified(hostPort), hostPort);
  }
  for (const hostPort of ["10.0.0.0:1", "[::1]:1", "a:1"]) {
    assert.ok(!unspecified(hostPort), hostPort);
  }
});

Deno.test("clients on other hosts use the address of the port, or that of the node", () => {
  const hostOf = (port: string, node: string) =>
    publicHostOf(parseAddress(port)!, parseAddress(node)!);
  assert.equal(hostOf("10.0.0.1:9090", "etl-1.internal:50052"), "10.0.0.1");
  assert.equal(hostOf("0.0.0.0:9090", "etl-1.internal:50052"), "etl-1.internal");
  assert.equal(hostOf("[::]:9090", "[fd00::1]:50052"), "[fd00::1]");
  assert.equal(hostOf("127.0.0.1:9090", "10.0.0.1:50052"), undefined);
  assert.equal(hostOf("127.0.0.1:9090", "127.0.0.1:50052"), "127.0.0.1");
});
