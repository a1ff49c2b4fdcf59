// GetClusterStatus shows the same state on every node.

import assert from "node:assert/strict";
import {
  type ClusterNode,
  PROTOS,
  type Status,
  type TestCluster,
  withCluster,
} from "../support/cluster.ts";
import { GrpcClient } from "../support/grpc_client.ts";
import { registerRequest } from "../support/requests.ts";
import { until } from "../support/until.ts";

type Member = Status["nodes"][number];

/** Messages of a crashed node can be read this long after the crash. */
const MAX_READ_DELAY_MS = 10_000;

/** Time between two statuses; more than the inaccuracy of `last_contact`. */
const STATUS_GAP_MS = 3_000;

function memberOf(status: Status | undefined, { id }: ClusterNode): Member | undefined {
  return status?.nodes.find(({ node_id }) => Number(node_id) === id);
}

function lastContactMs({ last_contact }: Pick<Member, "last_contact">): number {
  return Number(last_contact?.seconds ?? 0) * 1_000 + (last_contact?.nanos ?? 0) / 1e6;
}

/** Whether the last contacts of all running nodes are clearly later than in the status `before`. */
function hasNewContacts(status: Status, before: Status, alive: readonly ClusterNode[]): boolean {
  return alive.every((one) =>
    lastContactMs(memberOf(status, one)!) >= lastContactMs(memberOf(before, one)!) + STATUS_GAP_MS
  );
}

/** Waits until the status of `node` is as expected, and returns it. */
function waitForStatus(node: ClusterNode, expected: (status: Status) => boolean): Promise<Status> {
  let last: Status | undefined;
  return until(`the status by node ${node.id}`, async () => {
    last = await node.status();
    return last !== undefined && expected(last) ? last : undefined;
  }, { state: () => JSON.stringify(last) });
}

/** Whether all nodes are healthy and have all entries. */
function isHealthy({ nodes, commit_index, applied_index, health }: Status): boolean {
  return health === "CLUSTER_HEALTH_HEALTHY" && applied_index === commit_index &&
    nodes.every(({ healthy, match_index }) => healthy && match_index === commit_index);
}

/** Waits until all nodes show the same healthy cluster. */
async function waitForHealthyCluster(cluster: TestCluster): Promise<void> {
  let seen: (Status | undefined)[] = [];
  await until("all nodes show the same status", async () => {
    seen = await Promise.all(cluster.nodes.map((node) => node.status()));
    const known = seen.filter((status) => status !== undefined);
    return known.length === seen.length && agree(known) ? true : undefined;
  }, { state: () => JSON.stringify(seen) });
  for (const [i, status] of seen.entries()) {
    assert.equal(Number(status?.node_id), i + 1);
    assert.deepEqual(
      status?.nodes.map(({ address }) => address).toSorted(),
      cluster.nodes.map(({ addresses }) => addresses.raft).toSorted(),
    );
  }
}

function agree(statuses: readonly Status[]): boolean {
  const views = statuses.map(({ leader_id, term, cluster_id, nodes }) => {
    const roles = nodes.map(({ node_id, role }) => `${node_id} ${role}`);
    return JSON.stringify([leader_id, term, cluster_id, roles]);
  });
  const [first] = statuses;
  const hasCorrectRoles = first?.nodes.every(({ node_id, role }) =>
    role === (node_id === first.leader_id ? "NODE_ROLE_LEADER" : "NODE_ROLE_FOLLOWER")
  );
  return new Set(views).size === 1 && hasCorrectRoles === true && statuses.every(isHealthy);
}

Deno.test("every node shows the leader, the health and the progress of all nodes", () =>
  withCluster({}, async (cluster) => {
    await waitForHealthyCluster(cluster);
    const [one] = cluster.nodes;
    const before = Number((await one!.status())?.commit_index);
    for (let i = 0; i < 10; i++) {
      await one!.client.call(PROTOS.registry.Register, registerRequest(`s-${i}`));
    }
    await waitForHealthyCluster(cluster);
    assert.ok(Number((await one!.status())?.commit_index) >= before + 10);
  }));

/** Returns the last heartbeat of a service as JSON from every node; undefined if a node lacks it. */
async function lastHeartbeats(cluster: TestCluster, id: string): Promise<string[] | undefined> {
  const lists = await Promise.all(
    cluster.nodes.map(({ client }) =>
      client.call(PROTOS.registry.ListServices, {}).catch(() => undefined)
    ),
  );
  const times = lists.flatMap((list) =>
    list?.services.find(({ identity }) => identity?.service_id === id)?.last_heartbeat ?? []
  );
  return times.length === lists.length ? times.map((at) => JSON.stringify(at)) : undefined;
}

Deno.test("every node shows the last heartbeat that the leader has received", () =>
  withCluster({}, async (cluster) => {
    const follower = await cluster.follower();
    const { Heartbeat, Register } = PROTOS.registry;
    const registration_id = await until("the service is registered", async () => {
      const request = { ...registerRequest("a"), heartbeat_interval: { seconds: 600 } };
      const answer = await follower.client.tryCall(Register, request);
      return answer.type === "done" ? answer.value.registration_id : undefined;
    });
    const client = new GrpcClient(follower.addresses.grpc);
    try {
      // A new leader does not know earlier heartbeats, so each attempt sends one.
      await until("all nodes show the same time", async () => {
        const heartbeats = client.bidi(Heartbeat);
        heartbeats.stream.write({ service_id: "a", registration_id });
        const isAcknowledged = await heartbeats.first(1).then(() => true, () => false);
        heartbeats.stream.cancel();
        const times = isAcknowledged ? await lastHeartbeats(cluster, "a") : undefined;
        return times !== undefined && new Set(times).size === 1 ? true : undefined;
      });
    } finally {
      client.close();
    }
  }));

Deno.test("all nodes show a crashed node as unhealthy until it has restarted", () =>
  withCluster({}, async (cluster) => {
    await waitForHealthyCluster(cluster);
    const crashed = await cluster.follower();
    const term = (await crashed.status())?.term;
    const others = cluster.others(crashed);
    await crashed.kill();
    const crashedAt = Date.now();
    const showsFailure = (status: Status) =>
      status.health === "CLUSTER_HEALTH_DEGRADED" && memberOf(status, crashed)?.healthy === false &&
      others.every((other) => memberOf(status, other)?.healthy === true);
    for (const other of others) {
      const [first, second] = await until("two statuses of one term", async () => {
        const earlier = await waitForStatus(other, showsFailure);
        const later = await waitForStatus(
          other,
          (status) => showsFailure(status) && hasNewContacts(status, earlier, others),
        );
        return earlier.term === later.term ? [earlier, later] : undefined;
      });
      const contact = lastContactMs(memberOf(first!, crashed)!);
      // A new leader may never have had contact.
      assert.ok(contact > 0 || first!.term !== term, "the last contact is unknown");
      assert.ok(contact < crashedAt + MAX_READ_DELAY_MS, "the last contact is after the crash");
      const change = Math.abs(contact - lastContactMs(memberOf(second!, crashed)!));
      assert.ok(change < STATUS_GAP_MS / 2, `the last contact changes by ${change} ms`);
      for (const one of others) {
        assert.ok(
          lastContactMs(memberOf(second!, one)!) > contact,
          "a running node has no contact",
        );
      }
    }
    await others[0]!.client.call(PROTOS.registry.Register, registerRequest("meanwhile"));
    const behind = await waitForStatus(others[0]!, showsFailure);
    assert.ok(Number(memberOf(behind, crashed)?.match_index) < Number(behind.commit_index));
    await crashed.restart();
    await waitForHealthyCluster(cluster);
  }));

Deno.test("the last running node of three shows no leader and an unhealthy cluster", () =>
  withCluster({}, async (cluster) => {
    await waitForHealthyCluster(cluster);
    const leader = await cluster.leader();
    await Promise.all(cluster.others(leader).map((node) => node.kill()));
    const crashedAt = Date.now();
    const others = cluster.others(leader);
    const last = await waitForStatus(
      leader,
      (status) =>
        status.leader_id === "0" && status.health === "CLUSTER_HEALTH_UNHEALTHY" &&
        others.every((other) => memberOf(status, other)?.healthy === false),
    );
    assert.notEqual(memberOf(last, leader)?.role, "NODE_ROLE_LEADER");
    for (const other of others) {
      const { role, last_contact } = memberOf(last, other)!;
      assert.equal(role, "NODE_ROLE_UNSPECIFIED");
      assert.ok(
        last_contact !== null && lastContactMs({ last_contact }) < crashedAt + MAX_READ_DELAY_MS,
      );
    }
    await Promise.all(cluster.others(leader).map((node) => node.restart()));
    await waitForHealthyCluster(cluster);
  }));
