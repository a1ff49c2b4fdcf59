import assert from "node:assert/strict";
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { runProgram, withNode } from "../support/nodes.ts";

Deno.test("commands name a proxy that refuses them, and NO_PROXY avoids it", () =>
  withNode(async ({ address }) => {
    const proxy = createServer((socket) => {
      socket.on("error", () => {}).once("data", () => socket.end("HTTP/1.1 403 Forbidden\r\n\r\n"));
    });
    await once(proxy.listen(0, "127.0.0.1"), "listening");
    const https_proxy = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
    const run = (NO_PROXY: string, ...args: string[]) =>
      runProgram([...args, "--server", address], { env: { https_proxy, no_proxy: "", NO_PROXY } });
    try {
      assert.match(
        (await run("", "get", "cluster")).stderr,
        /the proxy 127\.0\.0\.1:\d+ \(https_proxy\)/,
      );
      const direct = await run(
        "localhost, 127.0.0.1",
        "token",
        "create",
        "ci",
        "--role",
        "viewer",
        "--expires",
        "30s",
      );
      assert.equal(direct.code, 0, direct.stderr);
    } finally {
      proxy.close();
    }
  }));
