// The steps of docs/security.md that protect a running cluster, and how long writes pause.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { clientSecurity, TestAuthority, tlsFlags } from "../support/certificates.ts";
import { withCluster } from "../support/cluster.ts";
import { GrpcClient } from "../support/grpc_client.ts";
import { PROTOS } from "../support/nodes.ts";
import { registerRequest } from "../support/requests.ts";
import { bearer } from "../support/secure_node.ts";
import { until } from "../support/until.ts";

/** What the page promises, with room for slow machines. */
const MAX_PAUSE_MS = 30_000;

Deno.test("an open cluster becomes a secure one with its state, after one restart of all nodes", () =>
  withCluster({}, async (cluster) => {
    const leader = await cluster.leader();
    await leader.client.call(PROTOS.registry.Register, registerRequest("before"));
    const { token } = await leader.client.call(PROTOS.access.CreateToken, {
      name: "worker",
      role: "ROLE_WORKER",
    });
    const authority = await TestAuthority.create(join(cluster.dir, "certs"));
    const adminTokenFile = join(cluster.dir, "admin.token");
    await Deno.writeTextFile(adminTokenFile, "the-admin-token-of-this-test");
    const flags = await Promise.all(cluster.nodes.map(async ({ id }) => [
      ...tlsFlags(await authority.node(`node-${id}`)),
      `--admin-token-file=${adminTokenFile}`,
    ]));
    const security = clientSecurity("127.0.0.1", await authority.client("worker"));

    const stoppedAt = performance.now();
    await Promise.all(cluster.nodes.map((node) => node.stop()));
    await Promise.all(
      cluster.nodes.map((node, i) => node.start({ peers: null, flags: flags[i]! })),
    );
    using client = new GrpcClient(cluster.node(1).addresses.grpc, security);
    await until("a write succeeds", async () => {
      const written = client.call(
        PROTOS.registry.Register,
        registerRequest("after"),
        bearer(token),
      );
      return await written.then(() => true, () => undefined);
    });
    const pauseMs = performance.now() - stoppedAt;
    console.log(`writes paused for ${Math.round(pauseMs)} ms`);
    assert.ok(pauseMs < MAX_PAUSE_MS, `${pauseMs} ms`);

    const { services } = await client.call(
      PROTOS.registry.ListServices,
      { include_unhealthy: true },
      bearer(token),
    );
    assert.deepEqual(services.map(({ identity }) => identity?.service_id), ["after", "before"]);
    const plain = await cluster.node(2).client.tryCall(PROTOS.registry.ListServices, {}, {
      deadlineMs: 2_000,
    });
    assert.notEqual(plain.type, "done");
  }));
