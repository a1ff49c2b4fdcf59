import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:net";
import { needs } from "../../../tests/support/needs/mod.ts";
import { until } from "../../../tests/support/until.ts";
import { silentLogger } from "../telemetry/mod.ts";
import { SupervisedPort } from "./supervised_port.ts";

Deno.test("the probe of a port on another loopback address does not count as a client", async () => {
  await needs("linux");
  for (let round = 0; round < 20; round++) {
    let clientCount = 0;
    const server = createServer((socket) => {
      clientCount++;
      socket.destroy();
    });
    await once(server.listen(0, "127.0.1.1"), "listening");
    const port = new SupervisedPort({ name: "test", server, backlog: 1, logger: silentLogger() });
    const [probe] = await once(server, "connection");
    await until("the probe is closed", () => probe.destroyed || undefined);
    port.stop();
    await once(server.close(), "close");
    assert.equal(clientCount, 0);
  }
});
