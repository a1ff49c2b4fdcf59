// DNS on a follower that has fallen behind, and for a client outside the allowed networks.

import assert from "node:assert/strict";
import { PROTOS, withCluster, withNodes } from "../support/cluster.ts";
import { dig, instance, splitAddress } from "../support/dns.ts";
import { needs } from "../support/needs/mod.ts";
import { NetLab } from "../support/network/net_lab.ts";

Deno.test("a follower that has missed a change never answers without it", async () => {
  await needs("dig");
  await withCluster({ env: { CONVEYOR_DNS__LISTEN_ADDR: "127.0.0.1:0" } }, async (cluster) => {
    const statuses = new Set<string>();
    for (let round = 1; round <= 10; round++) {
      const follower = await cluster.follower();
      const address = String((await follower.process.event("serving")).dns);
      const { client } = cluster.others(follower)[0]!;
      follower.pause();
      await Promise.all(Array.from({ length: 200 }, (_, i) => {
        return client.call(PROTOS.registry.Register, instance(`r${round}`, `10.0.${round}.${i}`));
      }));
      const asked = dig(address, `+tcp r${round}.service.conveyor`);
      follower.resume();
      const { status, data } = await asked;
      statuses.add(status);
      if (status !== "SERVFAIL") assert.equal(data.length, 200);
    }
    assert.ok(statuses.has("NOERROR"));
  });
});

Deno.test("a client outside the allowed networks is refused and counted", async () => {
  await needs("dig", "network-faults");
  const lab = await NetLab.make(1);
  try {
    await withNodes({ addresses: lab.addresses }, async (cluster) => {
      const node = cluster.node(1);
      const ip = lab.ips[0];
      // The socket sees IPv4 clients as IPv4-mapped.
      const ports = ["--dns-addr=[::]:8600", `--http-addr=${ip}:9090`];
      await node.start({ flags: [...ports, `--dns-allow=${ip},::/0`] });
      const { status, answer } = await dig(`${ip}:8600`, "conveyor SOA");
      assert.deepEqual([status, answer], ["REFUSED", []]);
      using connection = await Deno.connect(splitAddress(`${ip}:8600`));
      assert.equal(await connection.read(new Uint8Array(1)), null);
      const metrics = await (await fetch(`http://${ip}:9090/metrics`)).text();
      assert.deepEqual(metrics.match(/(?<=^conveyor_dns_denied_total).*/gm), [
        '{transport="udp"} 1',
        '{transport="tcp"} 1',
      ]);
      await node.stop();
      await node.start({ flags: [...ports, `--dns-allow=${lab.hostIp}`] });
      assert.equal((await dig(`${ip}:8600`, "+tcp conveyor SOA")).status, "NOERROR");
    });
  } finally {
    await lab.close();
  }
});

Deno.test("an election causes no SERVFAIL", async () => {
  await needs("dig");
  const env = {
    CONVEYOR_DNS__LISTEN_ADDR: "127.0.0.1:0",
    CONVEYOR_CLUSTER__ELECTION_TIMEOUT_MS: "1000",
  };
  await withCluster({ env }, async (cluster) => {
    await (await cluster.leader()).client.call(PROTOS.registry.Register, instance("a", "10.0.0.1"));
    for (let round = 0; round < 3; round++) {
      const leader = await cluster.leader();
      await leader.kill();
      await Promise.all(
        cluster.others(leader).map(async ({ process }) => {
          const { status, data } = await dig(
            String((await process.event("serving")).dns),
            "a.service.conveyor",
          );
          assert.deepEqual([status, data], ["NOERROR", ["10.0.0.1"]]);
        }),
      );
      await leader.start();
    }
  });
});

Deno.test("a node that restarts without a majority lists what it knows, and denies no name", async () => {
  await needs("dig");
  const env = { CONVEYOR_DNS__LISTEN_ADDR: "127.0.0.1:0", CONVEYOR_DNS__ALLOW_STALE: "true" };
  await withCluster({ env }, async (cluster) => {
    const node = await cluster.leader();
    for (const i of [1, 2, 3]) {
      await node.client.call(PROTOS.registry.Register, instance(`s${i}`, `10.0.0.${i}`));
    }
    for (const it of cluster.nodes) await it.kill();
    await node.start();
    const address = String((await node.process.event("serving")).dns);
    assert.deepEqual((await dig(address, "s1.service.conveyor")).data, ["10.0.0.1"]);
    assert.equal((await dig(address, "absent.service.conveyor")).status, "SERVFAIL");
  });
});
