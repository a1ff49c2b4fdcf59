import assert from "node:assert/strict";
import { status as Code } from "@grpc/grpc-js";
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
