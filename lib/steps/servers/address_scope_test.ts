import assert from "node:assert/strict";
import { scopeOf } from "./address_scope.ts";

Deno.test("an address has the scope of its network, up to the edges", () => {
  const addresses = {
    local: "127.0.0.1 127.255.255.255 ::1 ::ffff:127.0.0.1",
    private: `10.0.0.0 10.255.255.255 172.16.0.0 172.31.255.255 192.168.0.1 100.64.0.0
      100.127.255.255 169.254.1.1 fc00::1 fdff::1 fe80::1 fe80::1%eth0 ::ffff:10.0.0.1 ::ffff:a00:1`,
    public: `9.255.255.255 11.0.0.0 172.15.255.255 172.32.0.0 192.169.0.0 100.63.255.255 100.128.0.0
      198.18.0.1 203.0.113.1 2001:db8::1 fe00::1 ::ffff:203.0.113.1 64:ff9b::a00:1 ::a00:1 localhost`,
  };
  for (const [scope, list] of Object.entries(addresses)) {
    for (const address of list.split(/\s+/)) assert.equal(scopeOf(address), scope, address);
  }
  assert.equal(scopeOf(undefined), "public");
});
