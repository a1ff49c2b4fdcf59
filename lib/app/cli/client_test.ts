import assert from "node:assert/strict";
import { status as Code } from "@grpc/grpc-js";
import { systemClock } from "../../base/system.ts";
import { ClusterClient, statusError } from "./client.ts";
import { run, StatusError, withPipeline, withServer } from "./fixtures_test.ts";

Deno.test("servers are tried in order until one is available", () =>
  withServer(async (unavailable) => {
    unavailable.beforeCall = () => {
      throw new StatusError(Code.UNAVAILABLE, "no leader");
    };
    await withServer(async (server) => {
      const unreachable = "127.0.0.1:1";
      const servers = [unreachable, unavailable.address, server.address].join(",");
      assert.equal((await run(["status", "-o", "json", "-s", servers])).code, 0);
      assert.deepEqual([unavailable.calls, server.calls], [["GetClusterStatus"], [
        "GetClusterStatus",
        "ListProblems",
      ]]);
      const { code, err } = await run(["status"], {
        env: { CONVEYOR_SERVER: `${unreachable},${unavailable.address}` },
      });
      assert.equal(code, 1);
      assert.equal(
        err,
        `no node available; set --server to the address of a node:
  ${unreachable}: connection failed
  ${unavailable.address}: no leader
`,
      );
    });
  }));

Deno.test("a write with an unknown outcome is not retried on another node", () =>
  withPipeline(async ({ server, runOnServer }) => {
    server.beforeCall = (method) => {
      if (method !== "DeletePipeline") return;
      throw new StatusError(Code.UNAVAILABLE, "lost", { "x-conveyor-outcome": "unknown" });
    };
    await withServer(async (second) => {
      const { code, err } = await run([
        ...["delete", "pipeline", "clean", "--force"],
        ...["--server", `${server.address},${second.address}`],
      ]);
      assert.equal(code, 1);
      assert.match(err, /UNAVAILABLE: lost; outcome unknown, check the state before you retry\n$/);
      assert.deepEqual(second.calls, []);
    });
    assert.match((await runOnServer("get", "pipelines")).out, /clean/);
  }));

Deno.test("concurrent calls all reach the available server", () =>
  withServer(async ({ address }) => {
    const { code, err } = await run(["get", "groups", "a", "b", "-s", `127.0.0.1:1,${address}`]);
    assert.equal(code, 0, err);
  }));

Deno.test("each error of a connection that a server closes suggests TLS", () =>
  withServer(async ({ address }) => {
    const [host = "", port] = address.split(":");
    for (const reason of ["Failed to connect", "read ECONNRESET", "write EPIPE"]) {
      const client = new ClusterClient(
        [{ host, port: Number(port), hostPort: address }],
        systemClock,
      );
      const details = `No connection established. Last error: ${reason}. Resolution note: `;
      const failed = client.tryNodes(() => Promise.reject(statusError(Code.UNAVAILABLE, details)));
      await assert.rejects(failed, /connection failed; if it uses TLS, set --tls-ca/);
    }
  }));

Deno.test("a server that resets the connection may use TLS", async () => {
  const resetNext = async (listener: Deno.Listener) => {
    // Closing with unread bytes sends a reset.
    using connection = await listener.accept();
    await connection.read(new Uint8Array(1));
  };
  for (const command of ["status", "health"]) {
    using listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
    const server = `127.0.0.1:${listener.addr.port}`;
    const [{ err }] = await Promise.all([run([command, "--server", server]), resetNext(listener)]);
    assert.match(err, /; if it uses TLS, set --tls-ca/, command);
  }
});
